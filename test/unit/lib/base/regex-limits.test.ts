import assert from "node:assert/strict";
import { test } from "node:test";
import { RE2JS } from "re2js";
import { compileRegex, RegexBudget } from "#lib/base/regex-limits.ts";

const sizeOf = (pattern: string): number => new RegexBudget().add(pattern).size;

test("the estimated size is at least the compiled size", () => {
  const atoms = [
    "[)]",
    "[])]",
    "[^])]",
    "[[:alpha:])]",
    "[+-[:alpha:]",
    "\\)",
    "\\Q)\\E",
    "\\p{^L}",
    "|",
    "()",
  ];
  const repeats = ["{9}", "{2,9}", "{9,}", "{0,9}?", "(?i){9}", "\\Q\\E{9}", "?(?i){9}", "*(?s){9}", "{09}"];
  for (const atom of atoms)
    for (const repeat of repeats) {
      const pattern = `(?:(?P<n>a{30}${atom}b*)${repeat}]){3}`;
      assert.ok(sizeOf(pattern) >= RE2JS.compile(pattern).programSize(), pattern);
    }
});

test("repeats side by side add up", () => {
  assert.ok(sizeOf("a{10}b{10}c{10}") <= 60);
});

const COSTLY: readonly (readonly [string, RegExp])[] = [
  [`[${"[:".repeat(20_000)}`, /4096 characters/],
  [`(?:${"a?".repeat(400)}){1000}`, /10000 instructions/],
  [`(?:){${"9".repeat(400)}}`, /10000 instructions/],
  ["\\pL".repeat(65), /64 Unicode classes/],
  [`(?i)${"[B-\u{1e942}]".repeat(3)}`, /262144 case-insensitive code points/],
  [`(?si:[${"\\x42-\\x{1e942}".repeat(3)}])`, /262144 case-insensitive code points/],
  [`(?i)[]-\u{1e942}][\\102-\u{1e942}][^\\n-\u{1e942}]`, /262144 case-insensitive code points/],
];

for (const [pattern, limit] of COSTLY)
  test(`${pattern.slice(0, 30)} exceeds a limit`, () => assert.throws(() => sizeOf(pattern), limit));

test("common patterns can match a string of 512 characters", () => {
  for (const pattern of [
    "(?i)^([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\\.)+[a-z]{2,63}$",
    "^[\\p{L}\\p{N} _-]{1,255}$",
    "(?i)^[\\x{80}-\\x{10FFFF}\\w]+$",
    Array.from({ length: 100 }, (_, at) => `service-${at}`).join("|"),
  ])
    assert.doesNotThrow(() => new RegexBudget().add(pattern).checkMatch(512), pattern);
});

test("an anchored pattern skips the one-pass optimization and keeps its meaning", () => {
  for (const pattern of ["^a?(b?)c?$", "(?i)\\AB$", "^a$|^b$", "(?:^b)$"]) {
    const compiled = compileRegex(RE2JS, pattern);
    assert.equal(Reflect.get(compiled.re2(), "onepass"), null, pattern);
    assert.deepEqual([compiled.matcher("b").find(), compiled.matcher("x b").find()], [true, false], pattern);
  }
  assert.throws(() => compileRegex(RE2JS, "(?i)*^a"), /missing argument/);
  assert.throws(() => compileRegex(RE2JS, "^(a"), /: `\^\(a`/);
});
