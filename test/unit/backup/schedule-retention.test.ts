// Retention deletes only snapshots that this schedule of this cluster wrote, and never the newest good one.
import assert from "node:assert/strict";
import { existsSync, mkdirSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { seriesOf, snapshotName } from "#backup/schedule/plan.ts";
import { damageOf } from "#backup/schedule/snapshot-storage.ts";
import type { AuditOutcome, AuditSubject } from "#core/model/audit-log.ts";
import { CLUSTER_KEY } from "#core/state/cluster-record.ts";
import { removeOtherStates } from "#storage/disk/state-directory.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { ACCOUNT, FakeBlobs } from "#test/object-stores/fake-blobs.ts";
import { archiveOf, filesAround, inChunks } from "#test/snapshot-archive.ts";
import {
  archive,
  CONFIG,
  HOUR,
  type LeaderOptions,
  STATUS,
  scheduleFixture,
} from "#test/snapshot-schedules.ts";
import { until } from "#test/until.ts";

const { folder, scheduling, leading, inFolder, filesIn } = scheduleFixture();
const statusOf = async (core: TestCore) => (await core.get(`${STATUS}/daily`)).data;
const seriesIn = (cluster: string, name: string) =>
  seriesOf({ lineageId: cluster, generation: 0 }, name, { file_prefix: "vault-snapshot" });

async function runs(core: TestCore, count: number, options?: LeaderOptions): Promise<void> {
  for (let run = 0; run < count; run++) {
    core.clock.advanceSeconds(HOUR);
    await leading(core, options).look();
  }
}

async function daily(name: string, settings: object, count: number): Promise<TestCore> {
  const core = await scheduling();
  assert.equal((await core.post(`${CONFIG}/daily`, inFolder(name, settings))).status, 204);
  await runs(core, count);
  return core;
}

test("snapshots of other schedules, other clusters and 0.1.0 are neither deleted nor counted", async () => {
  const foreign = [
    snapshotName(seriesIn("production", "hourly"), 1e12),
    snapshotName(seriesIn("staging", "daily"), 1e12),
    "vault-snapshot-1000000000123000000.snap",
  ];
  mkdirSync(join(folder, "shared"));
  for (const name of foreign) writeFileSync(join(folder, "shared", name), archive);
  const core = await daily("shared", { retain: 2, local_max_space: 3 * archive.length }, 4);
  assert.deepEqual(filesIn("shared").slice(0, 3), foreign.toSorted());
  assert.equal(filesIn("shared").length, 5);
  assert.match((await statusOf(core)).last_snapshot_warning, /retention ignores 3 snapshot/);
});

test("snapshots from before a restore outlive retain, max_age and local_max_space", async () => {
  const core = await daily("restored", { retain: 3 }, 3);
  const before = filesIn("restored");
  const reverted = { retain: 1, max_age: "1h", local_max_space: 2 * archive.length };
  await core.post(`${CONFIG}/daily`, inFolder("restored", reverted));
  core.consensus.stepDown();
  const restored = await core.succeeded({ ...core.node.disk, store: core.store.restored() });
  await runs(restored, 3);
  assert.deepEqual(filesIn("restored").slice(0, -1), before);
  assert.match((await statusOf(restored)).last_snapshot_warning, /ignores 3 snapshot.* before a restore/);
});

test("after a failover, each primary takes a snapshot at once and keeps the other's", async () => {
  const core = await daily("failover", { retain: 1 }, 1);
  const [before] = filesIn("failover");
  await leading(core, { lineageId: () => "successor" }).look();
  const [successor] = filesIn("failover").filter((name) => name !== before);
  assert.deepEqual(filesIn("failover"), [before, successor].sort());
  await runs(core, 1);
  assert.ok(filesIn("failover").includes(successor ?? ""));
});

test("a run that a restore overtakes deletes nothing", async () => {
  const core = await daily("overtaken", { retain: 1 }, 1);
  await runs(core, 1, {
    async *content() {
      await core.thread.transactor.run((transaction) => transaction.put(CLUSTER_KEY, new Uint8Array(1)));
      yield archive;
    },
  });
  assert.equal(filesIn("overtaken").length, 2);
});

test("a file dated in the future does not displace the new snapshot, and causes a warning", async () => {
  mkdirSync(join(folder, "future"));
  writeFileSync(join(folder, "future", snapshotName(seriesIn("production", "daily"), 9e12)), archive);
  const status = await statusOf(await daily("future", { retain: 1 }, 2));
  assert.equal(status.last_snapshot_url, `file://${join(folder, "future", filesIn("future")[0] ?? "")}`);
  assert.match(status.last_snapshot_warning, /dated in the future/);
});

test("a schedule that has reached local_max_space replaces its oldest snapshot", async () => {
  const core = await daily("full", { retain: 3, local_max_space: 3 * archive.length }, 5);
  assert.deepEqual([(await statusOf(core)).last_snapshot_error, filesIn("full").length], ["", 3]);
});

test("a snapshot that cannot fit does not cost one that retain still covers", async () => {
  const core = await daily("tight", { retain: 3 }, 3);
  const before = filesIn("tight");
  await core.post(`${CONFIG}/daily`, inFolder("tight", { retain: 3, local_max_space: 2 * archive.length }));
  await runs(core, 1);
  assert.match((await statusOf(core)).last_snapshot_error, /raise local_max_space or lower retain/);
  assert.deepEqual(filesIn("tight"), before);
});

test("freeing space keeps the newest intact snapshot, not just the newest", async () => {
  const core = await daily("damaged", { retain: 3 }, 3);
  const [, good = "", damaged = ""] = filesIn("damaged");
  writeFileSync(join(folder, "damaged", damaged), archive.subarray(0, -100));
  await core.post(`${CONFIG}/daily`, inFolder("damaged", { retain: 1, local_max_space: 100 }));
  await runs(core, 1);
  assert.ok(filesIn("damaged").includes(good));
});

test("settings that change during a run stop its retention and start another run", async () => {
  const core = await daily("changed", { retain: 1 }, 1);
  async function* content() {
    await core.post(`${CONFIG}/daily`, inFolder("changed", { retain: 5 }));
    yield archive;
  }
  await runs(core, 1, { content });
  assert.equal(filesIn("changed").length, 2);
  assert.ok(Date.parse((await statusOf(core)).next_snapshot_start) <= core.clock.logTimeMs());
});

test("rewriting the same settings during a run starts another run", async () => {
  const core = await daily("rewritten", {}, 0);
  async function* content() {
    await core.post(`${CONFIG}/daily`, inFolder("rewritten"));
    yield archive;
  }
  await runs(core, 1, { content });
  assert.ok(Date.parse((await statusOf(core)).next_snapshot_start) <= core.clock.logTimeMs());
});

const OVERLAPS: Record<string, (core: TestCore, directory: string) => Promise<unknown>> = {
  "its schedule is changed": (core, directory) =>
    core.post(`${CONFIG}/daily`, inFolder(directory, { retain: 9 })),
  "its schedule is deleted": (core) => core.delete(`${CONFIG}/daily`),
  "a restore": (core) =>
    core.thread.transactor.run((transaction) => transaction.put(CLUSTER_KEY, new Uint8Array(1))),
};

for (const [event, overlap] of Object.entries(OVERLAPS))
  test(`a run deletes nothing to free space after ${event}`, async () => {
    const core = await daily(event, { retain: 2, local_max_space: 2 * archive.length }, 2);
    const before = filesIn(event);
    async function* content() {
      await overlap(core, event);
      yield archive;
    }
    await runs(core, 1, { content });
    assert.deepEqual(filesIn(event), before);
  });

test("the status names an existing snapshot if the leader stops right after retention", async () => {
  const core = await daily("deposed", { retain: 1 }, 1);
  const deposed = new AbortController();
  const meter = { saved() {}, failed() {}, show() {}, rotated: () => deposed.abort() };
  core.clock.advanceSeconds(HOUR);
  await leading(core, { meter }).look(deposed.signal);
  assert.ok(existsSync(new URL((await statusOf(core)).last_snapshot_url)));
});

test("a node's start deletes the snapshot that it was uploading when it was killed", () => {
  const name = snapshotName(seriesIn("production", "daily"), 1e12);
  mkdirSync(join(folder, "killed"));
  for (const file of [name, `${name}.part`]) writeFileSync(join(folder, "killed", file), archive);
  removeOtherStates(join(folder, "killed"));
  assert.deepEqual(filesIn("killed"), [name]);
});

test("a run that hangs fails at its deadline, and the next schedule still runs", async () => {
  const core = await daily("hanging", {}, 0);
  await core.post(`${CONFIG}/later`, inFolder("later"));
  const deadlines: AbortController[] = [];
  const expireAll = (): void => {
    for (const deadline of deadlines) deadline.abort();
  };
  let calls = 0;
  const stalled = Promise.withResolvers<Uint8Array>();
  async function* hanging() {
    expireAll();
    yield await stalled.promise;
  }
  await runs(core, 1, {
    content: () => (calls++ === 0 ? hanging() : inChunks(archive)),
    timeout: () => (deadlines[deadlines.push(new AbortController()) - 1] as AbortController).signal,
  });
  assert.match((await statusOf(core)).last_snapshot_error, /timed out/);
  assert.equal(filesIn("later").length, 1);
  // Otherwise garbage collection finds the run's open file, and fails whichever test runs then.
  stalled.resolve(archive);
});

test("a directory is not used again while a run that timed out hangs in it", async () => {
  const core = await daily("stuck", {}, 0);
  const limit = new AbortController();
  const stalled = Promise.withResolvers<number>();
  const { look } = leading(core, {
    freeBytes() {
      limit.abort();
      return stalled.promise;
    },
    timeout: () => (limit.signal.aborted ? AbortSignal.timeout(1) : limit.signal),
  });
  await look();
  core.clock.advanceSeconds(HOUR);
  await look();
  stalled.resolve(1e10);
  assert.match(
    (await statusOf(core)).last_snapshot_error,
    /in .*stuck was canceled but is still running: the node may be overloaded/,
  );
});

test("the node that wrote the newest snapshot reports when it is missing", async () => {
  const core = await daily("lost", {}, 1);
  const check = (nodeId: string, members: readonly string[]) =>
    leading(core, { nodeId }).schedules.checkNewest(true, (node) => members.includes(node));
  assert.deepEqual(await check("one", ["one", "two"]), {});
  rmSync(join(folder, "lost", filesIn("lost")[0] ?? ""));
  assert.match((await check("one", ["one", "two"])).daily ?? "", /the newest snapshot is missing: file:/);
  assert.deepEqual(await check("two", ["one", "two"]), {}, "another node cannot see that disk");
  assert.match((await check("two", ["two"])).daily ?? "", /is missing/, "the writer has left the cluster");
});

test("a truncated newest snapshot is reported", async () => {
  const { schedules } = leading(await daily("cut", {}, 1), { nodeId: "one" });
  truncateSync(join(folder, "cut", filesIn("cut")[0] ?? ""), 10);
  assert.match((await schedules.checkNewest(true, () => true)).daily ?? "", /snapshot is truncated/);
});

test("a damaged newest snapshot of the right size is reported", async () => {
  const { schedules } = leading(await daily("rotten", {}, 1));
  writeFileSync(join(folder, "rotten", filesIn("rotten")[0] ?? ""), new Uint8Array(archive.length));
  assert.match((await schedules.checkNewest(true, () => true)).daily ?? "", /is truncated or damaged/);
});

test("the check of a damaged snapshot closes it", async () => {
  let isClosed = false;
  async function* endless() {
    try {
      for (;;) yield archiveOf(filesAround(new Uint8Array(1_000_000).fill(1)));
    } finally {
      isClosed = true;
    }
  }
  assert.notEqual(await damageOf(endless()), "");
  await until("it is closed", async () => isClosed);
});

test("each run has one audit entry, also a failed one", async () => {
  const core = await daily("audited", {}, 0);
  const entries: [string, boolean][] = [];
  const record = ({ request }: AuditSubject, { error }: AuditOutcome) =>
    void entries.push([request.path, error === undefined]);
  const audit = { isEnabled: true, request: record, response: record };
  await runs(core, 1, { audit });
  await runs(core, 1, { audit, freeBytes: async () => 0 });
  const path = "sys/storage/raft/snapshot-auto/run/daily";
  assert.deepEqual(entries, [
    [path, true],
    [path, false],
  ]);
});

test("failed uploads do not count toward retain, and are deleted with the snapshot before them", async () => {
  await using store = await FakeBlobs.start();
  store.containers.add("backups");
  const bucket = {
    azure_endpoint: store.address,
    azure_account_name: ACCOUNT,
    azure_account_key: store.accountKey.toString("base64"),
    azure_container_name: "backups",
  };
  const core = await scheduling();
  const schedule = { interval: "1h", retain: 3, storage_type: "azure-blob", ...bucket };
  await core.post(`${CONFIG}/daily`, schedule);
  await runs(core, 2);
  const good = store.names;
  store.isUnreadable = true;
  await runs(core, 2);
  assert.equal((await statusOf(core)).consecutive_errors, 2);
  store.isUnreadable = false;
  await runs(core, 1);
  assert.deepEqual(store.names.slice(0, 2), good);
  await core.delete(`${CONFIG}/daily`);
  await core.post(`${CONFIG}/daily`, { ...schedule, retain: 4 });
  await runs(core, 1);
  assert.deepEqual(store.names.slice(0, 2), good, "a re-created schedule knows the failed uploads");
  await core.post(`${CONFIG}/daily`, schedule);
  await runs(core, 1);
  assert.equal(store.names.length, 3);
});

test("a run in the same second as the previous one fits into local_max_space", async (t) => {
  const settings = { retain: 2, local_max_space: 2 * archive.length };
  const core = await daily("twice", settings, 2);
  await core.post(`${CONFIG}/daily`, inFolder("twice", settings));
  // The test clock's own pause does not advance log time.
  t.mock.method(core.clock, "pause", async (ms: number) => core.clock.advanceMs(ms));
  await leading(core).look();
  assert.equal((await statusOf(core)).last_snapshot_error, "");
});
