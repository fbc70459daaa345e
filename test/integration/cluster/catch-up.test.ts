// The short form of `npm run chaos -- catch-up`.
import assert from "node:assert/strict";
import { test } from "node:test";
import { catchUp } from "#test/cluster/catch-up.ts";

test("a node that lost its disk takes the state over while writes go on, in little memory on both sides", async (t) => {
  const figures = await catchUp({ mib: 16, isDiskLost: true });
  t.diagnostic(JSON.stringify(figures));
  assert.ok(figures.isBySnapshot);
  assert.ok(figures.writesMeanwhile > 0);
  assert.ok(figures.delegatorMib < 150, `${figures.delegatorMib} MiB`);
  assert.ok(figures.takerMib < 150, `${figures.takerMib} MiB`);
});

/** More than stays for members of the same site; twenty writes of a kilobyte a second for an hour. */
const HOUR_MIB = 80;

test("a site that was away for an hour goes on from the log", async (t) => {
  const figures = await catchUp({ mib: HOUR_MIB, isDiskLost: false, isOfOtherSite: true });
  t.diagnostic(JSON.stringify(figures));
  assert.equal(figures.isBySnapshot, false);
});
