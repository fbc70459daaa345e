import assert from "node:assert/strict";
import { test } from "node:test";
import { PathMatcher } from "#core/router/match-path.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, reads } from "#sdk/logical/path.ts";

const fields = { name: text("Name."), part: text("Part."), rest: text("Rest.") };
const operations = { read: reads<null, typeof fields>(() => undefined) };
const declare = definePath<null>();

const matcher = new PathMatcher([
  declare(fields, { pattern: "users/:name", operations, summary: "", caseless: ["name"] }),
  declare(fields, { pattern: "users/:name/parts/:part", operations, summary: "", caseless: ["name"] }),
  declare(fields, { pattern: "keys/:name", operations, summary: "" }),
]);

test("a caseless name is captured in lower case, and the path says what was meant", () => {
  const match = matcher.match("users/BoB");
  assert.equal(match?.captured.get("name"), "bob");
  assert.equal(match?.normalizedPath, "users/bob");
});

test("a name that is written as it is meant needs no second path", () => {
  assert.equal(matcher.match("users/bob")?.normalizedPath, undefined);
});

test("other names and words keep their case", () => {
  const match = matcher.match("users/BoB/parts/PaRt");
  assert.deepEqual(
    [...(match?.captured ?? [])],
    [
      ["name", "bob"],
      ["part", "PaRt"],
    ],
  );
  assert.equal(match?.normalizedPath, "users/bob/parts/PaRt");
  assert.equal(matcher.match("USERS/bob"), undefined);
  const key = matcher.match("keys/KEY");
  assert.deepEqual([key?.captured.get("name"), key?.normalizedPath], ["KEY", undefined]);
});

test("only a single captured segment can be caseless", () => {
  for (const pattern of ["users/:rest*", "users"]) {
    const path = declare(fields, { pattern, operations, summary: "", caseless: ["rest"] });
    assert.throws(() => new PathMatcher([path]), /caseless field rest must be one segment/);
  }
});

test("a printable name has one form, whatever its letters are encoded as, and slashes where it is the rest", () => {
  const more = { operations, summary: "", caseless: ["rest"], printable: ["rest"] } as const;
  const names = new PathMatcher([declare(fields, { pattern: "groups/:rest*", ...more })]);
  const match = names.match("groups/R&D / Su\u0308d");
  assert.deepEqual([match?.captured.get("rest"), match?.normalizedPath], ["r&d / süd", "groups/r&d / süd"]);
  for (const other of ["", " a", "a ", "a  b", "a/", "a\u200bb", "a\u00a0b", "\u0308a"]) {
    assert.equal(names.match(`groups/${other}`), undefined, JSON.stringify(other));
  }
});
