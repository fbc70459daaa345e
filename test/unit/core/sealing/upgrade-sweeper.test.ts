import assert from "node:assert/strict";
import { test } from "node:test";
import { encodeUpgrade, ROOT_KEY_UPGRADE_KEY, upgradesOf } from "#core/barrier/root-key-upgrade.ts";
import { SITE_ROOT_KEYS } from "#core/sealing/site-root-key.ts";
import { UPGRADE_LIFE_MS, UpgradeSweeper } from "#core/sealing/upgrade-sweeper.ts";
import { concatBytes } from "#lib/base/bytes.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { aCore } from "#test/core-harness/a-core.ts";

/** Members that are told apart by what they have proved, and since when. */
async function sweeping() {
  const core = await aCore();
  const { node, thread, clock } = core;
  const proved = { atMs: -1, renewals: 0 };
  const holders = {
    renewLinks: () => {
      proved.renewals++;
    },
    haveProvedSince: (sinceMs: number) => proved.atMs >= sinceMs,
  };
  const sweeper = new UpgradeSweeper({
    ...{ store: node.disk.store, barrier: thread.barrier, transactor: thread.transactor, holders },
    ...{ logger: core.logger, pause: clock.pause },
    logTimeMs: () => clock.logTimeMs(),
    monotonicMs: () => clock.monotonicMs(),
  });
  return {
    clock,
    proved,
    storeSiteCopy: () =>
      node.turns.during(
        thread.transactor.run((transaction) =>
          transaction.putPlain(`${SITE_ROOT_KEYS}zurich`, randomBytes(32)),
        ),
      ),
    look: () => node.turns.during(sweeper.check()),
    /** How many changes can still be followed. */
    left: () => upgradesOf(node.disk.store.get(ROOT_KEY_UPGRADE_KEY)?.value).length,
    change: async () => {
      const upgrade = encodeUpgrade(randomBytes(32), randomBytes(32), clock.logTimeMs());
      const before = upgradesOf(node.disk.store.get(ROOT_KEY_UPGRADE_KEY)?.value);
      await node.turns.during(
        thread.transactor.run((transaction) =>
          transaction.putPlain(ROOT_KEY_UPGRADE_KEY, concatBytes(...before, upgrade)),
        ),
      );
    },
  };
}

test("the way to a new root key is there until every member has proved that it holds the new one", async () => {
  const { clock, proved, look, left, change } = await sweeping();
  await change();
  await look();
  clock.advanceSeconds(1);
  await look();
  assert.deepEqual([left(), proved.renewals], [1, 1]);
  proved.atMs = clock.monotonicMs();
  await look();
  assert.equal(left(), 0);

  // A proof from before a change says nothing about the new key.
  clock.advanceSeconds(1);
  await change();
  await look();
  assert.deepEqual([left(), proved.renewals], [1, 2]);
});

test("for members that stay away each change is kept for a day", async () => {
  const { clock, look, left, change } = await sweeping();
  await change();
  clock.advanceSeconds(UPGRADE_LIFE_MS / 2000);
  await change();
  await look();
  assert.equal(left(), 2);
  clock.advanceSeconds(UPGRADE_LIFE_MS / 2000);
  await look();
  assert.equal(left(), 1);
  clock.advanceSeconds(UPGRADE_LIFE_MS / 2000);
  await look();
  assert.equal(left(), 0);
});

test("a root key that is changed while an older change is forgotten leaves its own way behind", async () => {
  const { clock, look, left, change } = await sweeping();
  await change();
  clock.advanceSeconds(UPGRADE_LIFE_MS / 1000);
  await Promise.all([change(), look()]);
  assert.ok(left() > 0);
  await look();
  assert.equal(left(), 1);
});

test("an upgrade record stays while a site's copy holds the former root key", async () => {
  const { proved, look, left, change, storeSiteCopy } = await sweeping();
  proved.atMs = Number.POSITIVE_INFINITY;
  await look();
  await storeSiteCopy();
  await change();
  await look();
  assert.equal(left(), 1);
  await storeSiteCopy();
  await look();
  assert.equal(left(), 0);
});
