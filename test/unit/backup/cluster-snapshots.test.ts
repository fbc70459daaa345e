// Scheduled snapshots belong to the cluster: they are declared once, found on any node, and replaced if lost.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { declaredSchedules } from "#apps/server/main/node-settings.ts";
import { chooseSnapshot, findSnapshots } from "#backup/schedule/cluster-snapshots.ts";
import { isMissing, storedSchedules } from "#backup/schedule/schedule-record.ts";
import type { SnapshotFiles } from "#cluster/membership/network/snapshot-files.ts";
import { decideConfig } from "#config/server-config.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { CONFIG, HOUR, scheduleFixture } from "#test/snapshot-schedules.ts";

const { folder, scheduling, leading, inFolder, filesIn } = scheduleFixture();
const stored = async (core: TestCore) =>
  (await core.node.turns.during(core.thread.transactor.run(storedSchedules))).result;
const holding = (list: SnapshotFiles["list"]): SnapshotFiles => ({ list, open: () => assert.fail("opened") });
const EMPTY = holding(async () => []);
const DOWN = holding(() => Promise.reject(new Error("the node is not connected")));

/** The node "one" has taken a snapshot. */
async function withSnapshot(name: string): Promise<TestCore> {
  const core = await scheduling();
  await core.post(`${CONFIG}/daily`, inFolder(name, { interval: "24h", retain: 7 }));
  await leading(core).look();
  return core;
}

function declare(keys: string, environment = {}) {
  const text = `storage "inmem" {}\nlistener "tcp" { tls_disable = true }\nsnapshot_schedule "offsite" {\n${keys}\n}`;
  const sources = [{ name: "server.hcl", text }];
  const { config, errors } = decideConfig({ sources, environment, networkAddresses: [] });
  if (!config) throw new Error(errors.map(({ field, reason }) => `${field} ${reason}`).join("; "));
  return declaredSchedules(config);
}

test("a deleted newest snapshot is replaced, and a deleted replacement only after an hour", async () => {
  const core = await withSnapshot("deleted");
  const { schedules, look } = leading(core);
  const check = () => core.node.turns.during(schedules.noteMissing());
  const deleteAndCheck = async () => {
    rmSync(join(folder, "deleted"), { recursive: true });
    core.clock.advanceSeconds(60);
    await check();
    await look();
    return [filesIn("deleted").length, (await stored(core)).some(({ status }) => isMissing(status))];
  };
  await check();
  assert.deepEqual(await deleteAndCheck(), [1, false]);
  assert.deepEqual(await deleteAndCheck(), [0, true]);
  core.clock.advanceSeconds(HOUR);
  await look();
  assert.equal(filesIn("deleted").length, 1);
});

for (const [state, nodes, files, expected] of [
  ["has left", ["two"], DOWN, true],
  ["has lost its volume", ["one", "two"], EMPTY, true],
  ["is down", ["one", "two"], DOWN, false],
] as const)
  test(`a snapshot whose node ${state} is ${expected ? "" : "not "}missing`, async () => {
    const core = await withSnapshot(state);
    const places = {
      self: "two",
      nodes: () => nodes,
      filesOf: (node: string) => (node === "one" ? files : EMPTY),
    };
    const { schedules } = leading(core, { places });
    await core.node.turns.during(schedules.noteMissing());
    core.clock.advanceSeconds(60);
    await core.node.turns.during(schedules.noteMissing());
    assert.equal(
      (await stored(core)).some(({ status }) => isMissing(status)),
      expected,
    );
  });

test("the newest snapshot is listed as unavailable while its node is down, and others' are marked", async () => {
  const core = await withSnapshot("listed");
  const foreign = holding(async () => [
    { url: "file:///vault-snapshot-1000000000123456789.snap", takenMs: 1 },
  ]);
  const places = {
    self: "two",
    nodes: () => ["one", "two"],
    filesOf: (node: string) => (node === "one" ? DOWN : foreign),
  };
  const warnings: string[] = [];
  const found = await findSnapshots(places, await stored(core), (text) => warnings.push(text));
  assert.deepEqual(
    found.map(({ node, isCurrent, isAvailable }) => [node, isCurrent, isAvailable]),
    [
      ["one", true, false],
      ["two", false, true],
    ],
  );
  assert.deepEqual(warnings, ["the list lacks the snapshots of daily on one: the node is not connected"]);
});

test("a new cluster's first snapshot does not pass for the newest beside those of a lost cluster", () => {
  const one = (url: string, isCurrent = true) => ({
    schedule: "a",
    url,
    node: "",
    takenMs: 1,
    isCurrent,
    isAvailable: true,
  });
  const all = [one("first"), one("lost", false)];
  assert.throws(() => chooseSnapshot(all, "", []), /url is required: first .* lost/);
  const chosen = [chooseSnapshot(all, "lost", []), chooseSnapshot([one("second"), ...all], "", [])];
  assert.deepEqual(
    chosen.map(({ url }) => url),
    ["lost", "second"],
  );
});

test("a declared schedule runs once for each change, and outlives its block", async () => {
  const core = await scheduling();
  const local = `storage_type = "local"\nlocal_max_space = 9000000\npath_prefix = "${join(folder, "declared")}"`;
  const counts: number[] = [];
  for (const declared of [declare(local), declare(local), declare(`${local}\nretain = 9`), new Map()]) {
    const { schedules, look } = leading(core, { declaredSchedules: declared });
    core.clock.advanceSeconds(60);
    await core.node.turns.during(schedules.begin());
    await look();
    counts.push(filesIn("declared").length);
  }
  assert.deepEqual(counts, [1, 1, 2, 2]);
  assert.equal((await core.get(`${CONFIG}/offsite`)).data.retain, 9);
});

test("a block takes credentials from the environment, and names an invalid key", () => {
  const bucket = 'storage_type = "aws-s3"\naws_s3_bucket = "backups"\naws_s3_region = "eu-central-1"';
  const keys = `${bucket}\naws_s3_force_path_style = true\naws_access_key_id = "id"\naws_secret_access_key = "env://KEY"`;
  const { storage } = declare(keys, { KEY: "secret" }).get("offsite") ?? {};
  assert.deepEqual([storage?.aws_secret_access_key, storage?.aws_s3_force_path_style], ["secret", true]);
  assert.throws(() => declare(keys), /aws_secret_access_key names an environment variable that is not set/);
  assert.throws(
    () => declare(`${bucket}\nretian = 3`),
    /snapshot_schedule "offsite": retian: is not a setting/,
  );
  assert.throws(() => declare(`${bucket}\nretain = "all"`), /retain: expected/);
});
