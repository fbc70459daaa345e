import assert from "node:assert/strict";
import { test } from "node:test";
import { BerWriter } from "ldapts";
import { parseFilter } from "#integrations/egress/directory-filter.ts";

function encoded(text: string) {
  const writer = new BerWriter();
  parseFilter(text).write(writer);
  return writer.buffer;
}

for (const match of [
  "=Zo\\c3\\ab",
  "=Zoë",
  "=*o\\c3\\ab*",
  "=*oë*",
  ">=Zo\\c3\\ab",
  ":caseIgnoreMatch:=Zo\\c3\\ab",
])
  test(`the value of cn${match} is sent as UTF-8`, () => {
    assert.ok(encoded(`(!(cn${match}))`).includes("oë"));
  });

test("a binary value is sent unchanged", () => {
  assert.ok(encoded("(objectSid=\\01\\c3\\ff\\00)").includes("01c3ff00", "hex"));
});

test("a filter may lack its last closing parentheses", () => {
  assert.deepEqual(encoded("(&(uid=ann)(!(cn=\\28x)"), encoded("(&(uid=ann)(!(cn=\\28x)))"));
});

for (const [stored, meant] of [
  ["(&(!(cn=x) (uid=ann))", "(&(!(cn=x))(uid=ann))"],
  ["(&(uid=ann)(!(cn=x)\n", "(&(uid=ann)(!(cn=x)))"],
  ["(&(uid=ann)(!(cn=x)()", "(&(uid=ann)(!(cn=x)))"],
  ["&(uid=ann)(cn=x", "(&(uid=ann)(cn=x))"],
] as const)
  test(`${JSON.stringify(stored)} is read as ${meant}`, () => {
    assert.deepEqual(encoded(stored), encoded(meant));
  });

test("a negation of two comparisons is rejected", () => {
  assert.throws(() => parseFilter("(&(!(cn=x)(uid=ann)))"), /Unbalanced/);
});

test("a filter that ends within a value is rejected", () => {
  assert.throws(() => parseFilter("(&(uid=ann)(cn=x"), /Unbalanced/);
});
