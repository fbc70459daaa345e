import assert from "node:assert/strict";
import { test } from "node:test";
import { ROOT_KEY_KEY } from "#core/state/seal-keys.ts";
import { CONFIG, scheduleFixture } from "#test/snapshot-schedules.ts";

const { scheduling, leading, inFolder, filesIn } = scheduleFixture();

for (const { name, usableKeys, snapshots } of [
  { name: "migration", usableKeys: [2], snapshots: 2 },
  { name: "rotation", usableKeys: [1, 2], snapshots: 1 },
  { name: "outage", usableKeys: [], snapshots: 1 },
]) {
  test(`after a seal ${name}, a schedule has ${snapshots} snapshot(s)`, async () => {
    const core = await scheduling();
    await core.post(`${CONFIG}/hourly`, inFolder(name, { retain: 9 }));
    const { look } = leading(core, {
      probeSeal: async ([key]) =>
        usableKeys.some((usable) => usable === key) ? undefined : "cannot decrypt",
    });
    for (const key of [1, 2, 2]) {
      await core.node.turns.during(
        core.thread.transactor.run((transaction) => transaction.putPlain(ROOT_KEY_KEY, Uint8Array.of(key))),
      );
      await look();
      core.clock.advanceSeconds(5);
    }
    assert.equal(filesIn(name).length, snapshots);
  });
}
