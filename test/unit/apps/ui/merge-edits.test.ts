import assert from "node:assert/strict";
import { test } from "node:test";
import { type JsonObject, ownValue } from "#apps/ui/api/json.ts";
import { mergeEdits } from "#apps/ui/screens/secrets/merge-edits.ts";
import { seededRandom } from "#test/seeded-random.ts";
import { seedsToTry } from "#test/seeds.ts";

const NAMES = ["a", "b", "", "constructor", "__proto__"];
/** `undefined`: the key is absent. */
const VALUES = [undefined, "", "1", 1, null, "a\r\n", "a\n", {}, [], { a: 1 }];

function forEachCase(check: (base: JsonObject, mine: JsonObject, theirs: JsonObject) => void): void {
  for (const seed of seedsToTry(500)) {
    const random = seededRandom(seed);
    const edited = (from: JsonObject): JsonObject =>
      Object.fromEntries(
        NAMES.map((name) => [
          name,
          random.below(2) ? ownValue(from, name) : VALUES[random.below(VALUES.length)],
        ]).filter(([, value]) => value !== undefined),
      );
    const base = edited({});
    try {
      check(base, edited(base), edited(base));
    } catch (cause) {
      throw new Error(`seed ${seed}`, { cause });
    }
  }
}

test("each key has my change, or else their value", () => {
  forEachCase((base, mine, theirs) => {
    const merged = mergeEdits(base, mine, theirs);
    for (const name of NAMES) {
      const side = ownValue(mine, name) === ownValue(base, name) ? theirs : mine;
      assert.equal(ownValue(merged, name), ownValue(side, name));
    }
  });
});

test("if only one side has changed, the result is that side", () => {
  forEachCase((base, mine, theirs) => {
    assert.deepEqual(mergeEdits(base, mine, base), mine);
    assert.deepEqual(mergeEdits(base, base, theirs), theirs);
  });
});

test("merging the same change again changes nothing", () => {
  forEachCase((base, mine, theirs) => {
    const merged = mergeEdits(base, mine, theirs);
    assert.deepEqual(mergeEdits(base, merged, theirs), merged);
    assert.deepEqual(mergeEdits(theirs, merged, theirs), merged);
  });
});
