// A short form of `npm run sim -- stores`, with seeds that find what each rule prevents.
import assert from "node:assert/strict";
import { test } from "node:test";
import { goBack } from "#test/shared-store/going-back.ts";

const SEEDS = {
  3: "no member is asked before a node leads, or a lost state is waited for",
  8: "a lease is shorter than its renewal takes, or a large entry does not require the one before it",
  11: "entries of a cluster whose store was emptied stay",
  21: "an entry that lacks a piece is waited for",
  23: "what fills a gap is taken for a write",
  139: "an earlier lease goes unnoticed",
};

test("however often a store goes back, nothing is lost that a living node knows, and a node leads in the end, also after a restart of all", async () => {
  const sums = { restores: 0, confirmed: 0 };
  for (const [seed, failsIf] of Object.entries(SEEDS)) {
    const { broken, restores, confirmed } = await goBack(Number(seed));
    assert.equal(broken, undefined, `as if ${failsIf}; its events: npm run sim -- stores --seed ${seed}`);
    sums.restores += restores;
    sums.confirmed += confirmed;
  }
  assert.ok(sums.restores > 50 && sums.confirmed > 200, JSON.stringify(sums));
});
