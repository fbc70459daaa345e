import assert from "node:assert/strict";
import { test } from "node:test";
import { asInTextArea, withOwnLineEnds } from "#apps/ui/parts/line-ends.ts";
import { seededRandom } from "#test/seeded-random.ts";
import { seedsToTry } from "#test/seeds.ts";

const PIECES = ["a", "😀", "\r\n", "\n", "\r"];

function textOf(random: ReturnType<typeof seededRandom>): string {
  return Array.from({ length: random.below(6) }, () => PIECES[random.below(PIECES.length)]).join("");
}

test("an inserted letter changes no other byte", () => {
  for (const seed of seedsToTry(500)) {
    const random = seededRandom(seed);
    const [head, tail] = [`${textOf(random)}a`, textOf(random)];
    const typed = asInTextArea(`${head}x${tail}`);
    assert.equal(withOwnLineEnds(head + tail, typed), `${head}x${tail}`, `seed ${seed}`);
  }
});

test("the text area shows what was typed, after any edit", () => {
  for (const seed of seedsToTry(500)) {
    const random = seededRandom(seed);
    const [before, typed] = [textOf(random), asInTextArea(textOf(random))];
    assert.equal(asInTextArea(withOwnLineEnds(before, typed)), typed, `seed ${seed}`);
  }
});

test("a new line ends like the first one", () => {
  assert.equal(withOwnLineEnds("a\r\nb", "a\nb\n"), "a\r\nb\r\n");
});
