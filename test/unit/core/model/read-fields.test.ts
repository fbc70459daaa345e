import assert from "node:assert/strict";
import { test } from "node:test";
import { ignoredParameters, readFields } from "#core/model/read-fields.ts";
import { redacted } from "#core/model/redacted.ts";
import { rejectBounds } from "#core/model/unknown-parameter.ts";
import { nameList } from "#sdk/logical/fields/collections.ts";
import { allowing, narrowing } from "#sdk/logical/fields/field.ts";
import { seconds, text } from "#sdk/logical/fields/scalars.ts";
import { asRequest } from "#test/core-harness/test-request.ts";

const fields = {
  name: text("A name."),
  ttl: seconds("A TTL."),
  items: nameList("A list."),
  bound_ids: narrowing(nameList("A constraint.")),
  allowed_ids: allowing(nameList("An allowlist.")),
};

function read(body: Record<string, unknown>, options: Partial<Parameters<typeof readFields>[0]> = {}) {
  const { parameters } = asRequest({ method: "POST", path: "a", body }, "");
  return readFields({ fields, parameters, captured: new Map(), ...options });
}

test("the path's value overrides a parameter, and unknown parameters are named in a warning", () => {
  const { values, warnings } = read({ name: "body", z: 1, y: 2 }, { captured: new Map([["name", "path"]]) });
  assert.deepEqual([values, ignoredParameters(warnings)], [{ name: "path" }, ["y", "z"]]);
  assert.match(warnings[1] ?? "", /replaced the value .* \[name\]$/);
  assert.deepEqual(read({ z: 1 }, { keepsOthers: () => true }).warnings, []);
});

test("names in any case are accepted where the path says so, but only once", () => {
  assert.deepEqual(
    [read({ NAME: "a" }, { anyCase: true }).values, read({ NAME: "a" }).values],
    [{ name: "a" }, {}],
  );
  assert.throws(() => read({ name: "a", NAME: "b" }, { anyCase: true }), /occurs twice/);
});

test("values that clients send for unset parameters count as absent", () => {
  const { values, hasUnknown } = read({ ttl: null, token_max_ttl: 0, external_policies: false, other: [] });
  assert.deepEqual([values, hasUnknown], [{}, false]);
  for (const body of [{ token_max_ttl: 1 }, { other: 0 }, { other: false }])
    assert.equal(read(body).hasUnknown, true);
  rejectBounds({ max_a: false, max_b: "", max_c: 1 }, ["max_c"]);
  assert.throws(() => rejectBounds({ max_a: 0 }, []), /may be a restriction/);
});

test("an invalid duration is told from a negative one", () => {
  assert.throws(() => read({ ttl: -1 }), /negative value/);
  assert.throws(() => read({ ttl: "soon" }), /expected a duration/);
});

test("a constraint of blank items is rejected, because it would restrict nothing", () => {
  assert.throws(() => read({ bound_ids: [""] }), /non-blank strings/);
  const empty = { bound_ids: [], allowed_ids: [], items: [] };
  assert.deepEqual(read({ bound_ids: [], allowed_ids: [""], items: [""] }).values, empty);
  assert.deepEqual(
    [read({ bound_ids: "" }).values, read({ bound_ids: ["a"] }).values],
    [{ bound_ids: [] }, { bound_ids: ["a"] }],
  );
});

test("a request that must keep its items is rejected if they would be split or dropped", () => {
  const keeping = (body: Record<string, unknown>) => read(body, { keepsItems: true }).values;
  for (const items of [["a,b"], ["a,"], ["a,b", ""]])
    assert.throws(() => keeping({ items }), /item with a comma/);
  assert.throws(() => keeping({ allowed_ids: [""] }), /only empty items/);
  for (const items of ["a,b", ["a", "b"], ["a", "", "b"]])
    assert.deepEqual(keeping({ items, name: "a,", allowed_ids: [] }), {
      items: ["a", "b"],
      name: "a,",
      allowed_ids: [],
    });
  assert.deepEqual(keeping({ items: [""], allowed_ids: ["a"] }), { items: [], allowed_ids: ["a"] });
});

test("a printable name is normalized, and has no invisible or repeated spacing", () => {
  const nameOf = (name?: string) => read({ name }, { printable: ["name"] }).values.name;
  const longest = "a".repeat(16_384);
  assert.deepEqual(["Zoe\u0308 B", "", undefined, longest].map(nameOf), ["Zoë B", "", undefined, longest]);
  for (const name of [" a", "a  b", "a\u200b"]) assert.throws(() => nameOf(name), /name must be printable/);
  assert.throws(() => nameOf(`${longest}a`), /at most 16384 characters/);
});

test("unknown parameters are accepted up to their limits", () => {
  const named = (length: number) => Object.fromEntries(Array.from({ length }, (_, at) => [`p${at}`, 1]));
  assert.equal(read(named(100), { takesBounds: true }).hasUnknown, true);
  assert.throws(() => read(named(101), { takesBounds: true }), /more than 100 unknown/);
  assert.equal(read({ ["a".repeat(2 ** 20)]: 1 }).hasUnknown, true);
  assert.throws(() => read({ ["a".repeat(2 ** 20)]: 1, b: 1 }), /names of unknown parameters exceed/);
});

test("a listener redacts only the members that it names", () => {
  const response = { version: "1", cluster_name: "c", leader_address: "a", primaries: ["p"] };
  const hiding = (name: string) =>
    redacted(response, { redaction: { addresses: false, clusterName: false, version: false, [name]: true } });
  assert.deepEqual(hiding("addresses"), { ...response, leader_address: "", primaries: [] });
  assert.deepEqual(hiding("version"), { ...response, version: "" });
  assert.deepEqual(hiding("clusterName"), { version: "1", leader_address: "a", primaries: ["p"] });
});
