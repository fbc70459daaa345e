import assert from "node:assert/strict";
import { test } from "node:test";
import { TextPatterns } from "#core/policies/matching/listed-values.ts";
import { matchesAtEnds, matchesGlob } from "#lib/base/glob.ts";
import { MatchBudget } from "#lib/base/match-budget.ts";
import { indexOfText, splitAtText } from "#lib/base/text-search.ts";
import { replaceText } from "#lib/templates/functions/texts.ts";

test("a search for a long string has the results of the built-in search", () => {
  for (const unit of ["a", "ab", "aab", "abaab"]) {
    const run = unit.repeat(260);
    const text = `${run}b${run}${unit}b${run}c${run}`;
    for (let start = 0; start < text.length - 300; start += 37) {
      const found = text.slice(start, start + 300);
      for (const part of [found, `${found}b`, `b${found}`, text, `${text}a`]) {
        for (const from of [0, start, start + 1, text.length])
          assert.equal(indexOfText(text, part, from), text.indexOf(part, from));
        assert.deepEqual(splitAtText(text, part), text.split(part));
      }
    }
  }
});

const TEXT = "a".repeat(1_000_000);
const ALMOST = `${"a".repeat(20_000)}b${"a".repeat(20_000)}`;

for (const [name, finds] of Object.entries({
  "a glob": () => matchesGlob(`*${ALMOST}*`, TEXT),
  "a pattern with wildcards at its ends": () => matchesAtEnds(`*${ALMOST}*`, TEXT),
  "a parameter pattern": () => new TextPatterns([`*${ALMOST}*`], false).matches(TEXT, new MatchBudget("")),
  "a template's replace": () => replaceText(TEXT, ALMOST, "") !== TEXT,
}))
  test(`${name} takes linear time if a long string almost matches everywhere`, () => {
    const before = process.cpuUsage();
    assert.equal(finds(), false);
    // The built-in search takes about 10 seconds.
    assert.ok(process.cpuUsage(before).user < 1_000_000);
  });
