import assert from "node:assert/strict";
import { test } from "node:test";
import { compileFilter } from "#core/events/filter/event-filter.ts";
import { rejection } from "#test/policies/policy-requests.ts";

const event: Readonly<Record<string, string>> = {
  event_type: "kv-v2/data-write",
  operation: "data-write",
  data_path: "secret/data/prod/db",
  namespace: "",
};

const cases: readonly (readonly [filter: string, isSelected: boolean])[] = [
  ['operation == "data-write"', true],
  ["data_path == secret/data/prod/db", true],
  ["operation != `data-write`", false],
  ["prod in data_path", true],
  ['"stage" not in data_path', true],
  ["data_path contains prod", true],
  ["data_path not contains prod", false],
  ["namespace is empty and operation is not empty", true],
  ["data_path matches `^secret/data/(prod|stage)/`", true],
  ["data_path not matches db$", false],
  ["operation == x or operation == data-write and namespace == y", false],
  ["(operation == x or operation == data-write) and not namespace == y", true],
  ["not (not (operation == data-write))", true],
  ["unknown == ''", false],
  ["unknown is empty", true],
];

test("filters select events as go-bexpr would", async () => {
  for (const [filter, isSelected] of cases) {
    const { selects } = await compileFilter(filter);
    assert.equal(
      selects((name) => event[name]),
      isSelected,
      filter,
    );
  }
});

test("a filter that is no expression is rejected with the place or the word", async () => {
  for (const [filter, message] of [
    ["a ==", /a field or value is missing/],
    ["a = b", /character at position 3: write == to compare/],
    ["a", /expected an operator after "a"/],
    ["a == b c", /unexpected "c"/],
    ["(a == b", /missing closing parenthesis/],
    ['a == "b', /unexpected character at position 6/],
    ["a is full", /expected "empty"/],
    ["a matches `(`", /invalid regular expression/],
    ["not ".repeat(40) + "a == b", /nested deeper than 32/],
    [`a == ${"b".repeat(5000)}`, /longer than 4096/],
  ] as const) {
    await assert.rejects(compileFilter(filter), rejection("invalid_request", message), filter);
  }
});

test("a pattern that keeps JavaScript's expressions busy forever costs nothing", async () => {
  const { selects } = await compileFilter("a matches `^(x+x+)+y$`");
  assert.equal(
    selects(() => "x".repeat(5000)),
    false,
  );
});

test("the patterns of a filter share their limits", async () => {
  const one = "a matches `(?:a?b?){1000}`";
  await compileFilter(one);
  await assert.rejects(compileFilter(`${one} or ${one}`), rejection("invalid_request", /10000 instructions/));
});
