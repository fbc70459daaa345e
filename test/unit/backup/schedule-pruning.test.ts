import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { CLUSTER_KEY } from "#core/state/cluster-record.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { CONFIG, STATUS, scheduleFixture } from "#test/snapshot-schedules.ts";

const { folder, scheduling, leading, inFolder, filesIn } = scheduleFixture();

async function aSchedule(name: string) {
  const core = await scheduling();
  await core.post(`${CONFIG}/a`, inFolder(name));
  return {
    run(lineageId: string, freeBytes = 1e10) {
      core.clock.advanceSeconds(120);
      return leading(core, { lineageId: () => lineageId, freeBytes: async () => freeBytes }).look();
    },
    /** A restore gives the cluster's record a new version. */
    restore: () =>
      core.node.turns.during(
        core.thread.transactor.run((transaction) => transaction.write(jsonRecord("any", 1), CLUSTER_KEY, {})),
      ),
    tags: () => filesIn(name).map((file) => file.slice(-14, -5)),
    prune: (series?: string) => core.post(`${CONFIG}/a/prune`, { series }),
    earlier: async () => (await core.get(`${STATUS}/a`)).data.earlier_series,
  };
}

test("pruning deletes only the named series, and only after a new snapshot is stored", async () => {
  const { run, restore, tags, prune, earlier } = await aSchedule("restored");
  for (let count = 0; count < 3; count++) await restore().then(() => run("own"));
  const [first, second, current] = tags();
  assert.equal((await prune(current)).status, 400);
  assert.equal((await prune(first)).status, 202);
  await run("own", 0);
  assert.deepEqual(tags(), [first, second, current]);
  await run("own");
  assert.deepEqual(tags(), [second, current]);
  assert.deepEqual(await earlier(), [{ series: second, files: 1, prunable: true }]);
});

test("the series of another cluster or DR site is never pruned, even by an inherited request", async () => {
  const { run, restore, tags, prune } = await aSchedule("copied");
  for (let count = 0; count < 2; count++) await restore().then(() => run("original"));
  const before = tags();
  assert.equal((await prune(before[0])).status, 202);
  await run("copy");
  assert.deepEqual(tags().slice(0, -1), before);
  assert.match((await prune(before[1])).errors.join(), /another cluster or DR site may still use it/);
});

test("a series that a clone continues is not pruned", async () => {
  const { run, restore, tags, prune } = await aSchedule("cloned");
  for (let count = 0; count < 2; count++) await restore().then(() => run("own"));
  const [first, current] = tags();
  assert.equal((await prune(first)).status, 202);
  const later = filesIn("cloned")[0]?.replace(/\d{10}/, (seconds) => String(Number(seconds) + 180)) ?? "";
  writeFileSync(join(folder, "cloned", later), "");
  await run("own");
  assert.deepEqual(tags(), [first, first, current]);
});
