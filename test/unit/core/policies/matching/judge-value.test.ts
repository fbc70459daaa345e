// Values of parameters against those that a policy allows or denies.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import type { ParameterValue } from "#core/policies/document/rule.ts";
import { isSame } from "#core/policies/matching/listed-values.ts";
import { isAllowed, isDenied } from "#core/policies/matching/meets-constraints.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { type JsonValue, RawJson } from "#lib/base/json/raw-json.ts";
import { MatchBudget } from "#lib/base/match-budget.ts";
import { policyNames, textList } from "#sdk/logical/fields/collections.ts";
import type { Field } from "#sdk/logical/fields/field.ts";
import { boolean, commaText, integer, seconds, text } from "#sdk/logical/fields/scalars.ts";
import { processorMs } from "#test/thread-time.ts";

type Values = readonly ParameterValue[];
const sent = (value: unknown, field?: Field<unknown>) => ({
  parameter: new RawJson(utf8(JSON.stringify(value))),
  field,
  budget: new MatchBudget("the test"),
});

/** What of these is refused by `denied_parameters` with the values. */
const rejected = (values: Values, given: readonly unknown[], field?: Field<unknown>): unknown[] =>
  given.filter((value) => isDenied(sent(value, field), values));
/** What of these `allowed_parameters` with the values lets through. */
const accepted = (values: Values, given: readonly unknown[], field?: Field<unknown>): unknown[] =>
  given.filter((value) => isAllowed(sent(value, field), values, false));

describe("a value that the path keeps as it came", () => {
  test("is denied when any element of a list is, or any part between commas", () => {
    const denied = [
      "admin",
      ["admin"],
      ["dev", "admin"],
      "dev,admin",
      "dev, admin",
      "dev\nadmin",
      "admin,",
      " admin",
    ];
    const open = ["ADMIN", "dev", ["dev"], [], null, [null], [["admin"]], { admin: 1 }, { a: "admin" }];
    assert.deepEqual(rejected(["admin"], [...denied, ...open]), denied);
    assert.deepEqual(rejected(["adm*"], [...denied, ...open]), denied);
  });

  test("is allowed when each element is, or each part between commas", () => {
    const allowed = ["dev", ["dev"], ["dev", "web"], "dev,web", "dev, web", [], ""];
    const rejectedHere = [["dev", "x"], "dev,x", "DEV", null, ["dev", null], ["dev,web"], [["dev"]]];
    assert.deepEqual(accepted(["dev", "web"], [...allowed, ...rejectedHere]), allowed);
    assert.deepEqual(accepted(["dev-*"], ["dev-a", ["dev-a", "dev-b"], ["dev-a", "admin"]]), [
      "dev-a",
      ["dev-a", "dev-b"],
    ]);
  });

  test("may be a whole list or object that the policy names", () => {
    assert.deepEqual(accepted([["a", "b"]], [["a", "b"], ["a"], "a", ["b", "a"], ["a", "b", "b"]]), [
      ["a", "b"],
    ]);
    assert.deepEqual(rejected([["a", "b"]], [["a", "b"], ["a"], "a", ["z"]]), [["a", "b"]]);
    assert.deepEqual(accepted([{ a: "b" }], [{ a: "b" }, { a: "c" }, [{ a: "b" }], "x"]), [
      { a: "b" },
      [{ a: "b" }],
    ]);
  });

  test("is denied as number and as text alike", () => {
    assert.deepEqual(rejected([5, "6", true], [5, "5", 6, "6", [5], ["6"], true, "true", 7, "7", false]), [
      5,
      "5",
      6,
      "6",
      [5],
      ["6"],
      true,
      "true",
    ]);
  });
});

describe("a value that the path reads", () => {
  test("as names of policies is compared without case, one by one", () => {
    const admin = ["admin", "ADMIN", ["Admin"], "dev-a,admin", ["dev-a,admin"], [" admin "]];
    const field = policyNames("");
    assert.deepEqual(rejected(["admin"], [...admin, "dev-a", ["administrator"]], field), admin);
    assert.deepEqual(rejected(["Admin"], admin, field), admin);
    const fine = ["dev-a", "DEV-A", ["dev-a", "dev-b"], "dev-a,dev-b", ["dev-a,dev-b"]];
    assert.deepEqual(accepted(["dev-*"], [...fine, ...admin], field), fine);
  });

  test("as a list is compared item by item; an item may hold a comma", () => {
    const field = textList("");
    assert.deepEqual(accepted(["Acme, Inc."], [["Acme, Inc."], ["Acme"], "Acme"], field), [["Acme, Inc."]]);
    assert.deepEqual(accepted(["a,b"], ["a,b", ["a", "b"], "a"], field), ["a,b", ["a", "b"]]);
  });

  test("as one text is compared as a whole, but denied by its parts too", () => {
    assert.deepEqual(accepted(["a", "b"], ["a", "a,b"], text("")), ["a"]);
    assert.deepEqual(accepted(["5"], [5, "5", 6], text("")), [5, "5"]);
    assert.deepEqual(rejected(["b"], ["a", "a,b"], text("")), ["a,b"]);
  });

  test("as a text of several names is compared name by name", () => {
    assert.deepEqual(accepted(["dev-*"], ["dev-a", "dev-a,dev-b", "dev-a,root"], commaText("")), [
      "dev-a",
      "dev-a,dev-b",
    ]);
  });

  test("as a number or a duration is compared by what it means", () => {
    assert.deepEqual(rejected([5], [5, "5", "+5", 6], integer("")), [5, "5", "+5"]);
    assert.deepEqual(accepted(["1h"], ["1h", 3600, "60m", "3600", "2h", ""], seconds("")), [
      "1h",
      3600,
      "60m",
      "3600",
    ]);
  });
});

test("null is denied as the zero value that the handler reads", () => {
  const zeros = [
    [false, boolean("")],
    [0, integer("")],
    ["", text("")],
    ["", textList("")],
  ] as const;
  for (const [zero, field] of zeros) assert.deepEqual(rejected([zero], [null], field), [null]);
  assert.deepEqual(rejected([true], [null], boolean("")), []);
});

test("a null duration is denied as 0 only in a patch, since an update ignores it", () => {
  assert.equal(isDenied(sent(null, seconds("")), [0]), false);
  assert.equal(isDenied({ ...sent(null, seconds("")), isPatch: true }, [0]), true);
});

test("an empty list is as good as no parameter, unless there must be one", () => {
  for (const nothing of [[], ""]) {
    assert.equal(isAllowed(sent(nothing), ["a"], false), true);
    assert.equal(isAllowed(sent(nothing), ["a"], true), false);
    assert.equal(isAllowed(sent(nothing, textList("")), ["a"], true), false);
  }
});

test("JSON inside JSON that was kept as bytes is compared by what it says", () => {
  const raw = new RawJson(utf8('{"k":[1,"x"]}'));
  assert.equal(isSame({ outer: { k: [1, "x"] } }, { outer: raw }), true);
  assert.equal(isSame({ outer: { k: [1] } }, { outer: raw }), false);
});

test("null is equal to nothing, itself included", () => {
  for (const value of ["", 0, false, []]) assert.equal(isSame(value, null), false);
  assert.equal(isSame([""], [null]), false);
});

test("the order of members does not matter, their number does", () => {
  assert.equal(isSame({ b: 2, a: 1 }, { a: 1, b: 2 }), true);
  assert.equal(isSame({ a: 1, b: 2 }, { a: 1 }), false);
  assert.equal(isSame({ a: 1 }, { a: 1, b: undefined } as unknown as JsonValue), false);
});

test("a glob takes time linear in the text, whatever it says", () => {
  const long = "a".repeat(1_000_000);
  const tookMs = processorMs(() => {
    for (const glob of [`*${"a".repeat(500)}b*`, `${"*a".repeat(500)}*`, `*${long}b`]) {
      assert.equal(isAllowed(sent(long), [glob], false), false);
    }
  });
  assert.ok(tookMs < 1000, `took ${tookMs} ms`);
});
