import assert from "node:assert/strict";
import { test } from "node:test";
import { parseBody } from "#http-api/parameters.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { DEFAULT_JSON_LIMITS } from "#lib/base/json/json-limits.ts";

const parse = (body: string) =>
  parseBody(utf8(body), "application/x-www-form-urlencoded", DEFAULT_JSON_LIMITS);
const objectOf = (count: number, length: number) =>
  `{${Array.from({ length: count }, (_, at) => `"${String(at).padStart(length, "a")}":1`).join()}}`;

for (const [what, body, reason] of [
  ["more than 4 MiB of parameter names", () => objectOf(5, 1_000_000), /names can have at most 4194304/],
  ["17 long names", () => objectOf(17, 16_384), /at most 16 names/],
  ["17 long nested names", () => `{"a":${objectOf(17, 16_384)}}`, /at most 16 names/],
  ["a form of more than 4 MiB", () => `a=${"+".repeat(4_194_304)}`, /a form can have at most 4194304/],
] as const)
  test(`a body with ${what} is rejected`, () => assert.throws(() => parse(body()), reason));

test("a body can have 16 long names", () => assert.equal(parse(objectOf(16, 16_384)).size, 16));

test("a form tells a plus sign from a space", () => assert.equal(parse("a=b+c%2B").get("a"), "b c+"));

test("a body can have exactly 4 MiB of parameter names", () =>
  assert.equal(parse(objectOf(8, 524_288)).size, 8));
