// A cluster that restores another's snapshot has no external effects until an operator releases it. The
// original has never changed an external account, so its snapshot names no owner.
import assert from "node:assert/strict";
import { cpSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { startCluster, type TestCluster } from "#test/cluster/start-cluster.ts";
import { runCommand } from "#test/run-command.ts";
import { freePort } from "#test/server/free-port.ts";
import { until } from "#test/until.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-copy-"));
const [original, copy] = await Promise.all([
  startCluster({ nodes: 1, seal: "shamir" }),
  startCluster({ nodes: 1, seal: "shamir" }),
]);
after(async () => {
  await Promise.all([original[Symbol.asyncDispose](), copy[Symbol.asyncDispose]()]);
  rmSync(folder, { recursive: true });
});

const AUTO = "/v1/sys/storage/raft/snapshot-auto";
const backups = join(folder, "backups");
const SCHEDULE = { interval: "24h", storage_type: "local", path_prefix: backups, local_max_space: 1e8 };
const file = join(folder, "saved.snap");
const rootOf = (cluster: TestCluster) => cluster.node(0).as(original.rootToken);
const cli = (cluster: TestCluster, words: string, token = original.rootToken) =>
  runCommand(words, { environment: { VAULT_ADDR: cluster.node(0).address, VAULT_TOKEN: token } });
const isHeld = async (cluster: TestCluster): Promise<boolean> =>
  (await until("it serves", async () => (await rootOf(cluster).get("/v1/sys/leases/release")).data)).held;
const newestOf = async (cluster: TestCluster): Promise<string> =>
  (await rootOf(cluster).get(`${AUTO}/status/daily`)).data.last_snapshot_url;

test("a cluster that restores its own snapshot is not held, and listens for KMIP clients", async () => {
  (await rootOf(original).put(`${AUTO}/config/daily`, SCHEDULE)).expect(204);
  (await rootOf(original).put("/v1/sys/mounts/kmip", { type: "kmip" })).expect(204);
  await rootOf(original).put("/v1/kmip/config", { listen_addrs: `127.0.0.1:${await freePort()}` });
  await until("it listens", async () => /KMIP listener started/.test(original.output) || undefined);
  await until("the first snapshot", async () => (await newestOf(original)) || undefined);
  assert.equal((await cli(original, `operator raft snapshot save ${file}`)).code, 0);
  for (const _ of ["first restore", "second restore"]) {
    assert.equal((await cli(original, `operator raft snapshot restore ${file}`)).code, 0);
    assert.equal(await isHeld(original), false);
    // The listener may close a moment after the restore.
    await sleep(1000);
    await until("it listens again", async () => {
      return original.output.match(/KMIP listener \w+/g)?.at(-1) === "KMIP listener started" || undefined;
    });
  }
  // Frees the port for the copy.
  await rootOf(original).delete("/v1/sys/mounts/kmip");
});

test("a drill reads unseal keys from a pipe, and does not blame the snapshot when they are missing", async () => {
  const piped = await runCommand(`operator drill ${file}`, { input: `${original.keys[0]}\n` });
  assert.equal(piped.code, 0, piped.stderr);
  const empty = await runCommand(`operator drill ${file}`, { input: "" });
  assert.deepEqual([empty.code, /^Cannot test the snapshot/.test(empty.stderr)], [2, true]);
});

test("a copy is held, says so, and stays held after a restart and another restore", async () => {
  const restored = await cli(copy, `operator raft snapshot restore -force ${file}`, copy.rootToken);
  assert.match(restored.stderr, /vault write -f sys\/leases\/release/);
  const { client } = copy.node(0);
  await copy.node(0).restart();
  await until("it is unsealed", async () => {
    const { json } = await client.put("/v1/sys/unseal", { key: original.keys[0] });
    return json?.sealed === false || undefined;
  });
  assert.equal(await isHeld(copy), true);
  await until("the log says so", async () => /restored from another cluster/.test(copy.output) || undefined);
  assert.equal((await cli(copy, `operator raft snapshot restore ${file}`)).code, 0);
  assert.equal(await isHeld(copy), true);
});

test("its schedules and listeners start only after the release, and leave the original's snapshots alone", async () => {
  const before = readdirSync(backups);
  const { data: status } = await rootOf(copy).get(`${AUTO}/status/daily`);
  (await rootOf(copy).put(`${AUTO}/config/daily`, SCHEDULE)).expect(204);
  assert.match((await cli(copy, "operator verify")).stdout, /restored from another cluster/);
  assert.equal((await rootOf(copy).get(`${AUTO}/status/daily`)).data.snapshot_start, status.snapshot_start);
  assert.doesNotMatch(copy.output, /KMIP listener started/);
  assert.match(
    (await rootOf(copy).get("/v1/sys/metrics?format=prometheus")).text,
    /^coffer_leases_on_hold\S* 1$/m,
  );
  (await rootOf(copy).put("/v1/sys/leases/release")).expect(204);
  await until("it listens", async () => /KMIP listener started/.test(copy.output) || undefined);
  await until(
    "its own snapshot",
    async () => (await newestOf(copy)) !== status.last_snapshot_url || undefined,
  );
  assert.deepEqual(
    before.filter((name) => !readdirSync(backups).includes(name)),
    [],
  );
});

test("a released copy is held again when it restores the original's data again", async () => {
  assert.equal((await cli(copy, `operator raft snapshot restore ${file}`)).code, 0);
  assert.equal(await isHeld(copy), true);
});

test("verify fails when the newest snapshot is gone", async () => {
  rmSync(new URL(await newestOf(original)));
  assert.match((await cli(original, "operator verify")).stdout, /the newest snapshot is missing/);
});

test("a cluster that starts from a copied directory at another address is held until its release", async () => {
  const { dataDirectory } = original.node(0);
  await original.move(() => "");
  renameSync(dataDirectory, `${dataDirectory}.original`);
  cpSync(`${dataDirectory}.original`, dataDirectory, { recursive: true });
  const restart = async () => {
    await original.node(0).restart();
    await until("it is unsealed", async () => {
      const { json } = await original.node(0).client.put("/v1/sys/unseal", { key: original.keys[0] });
      return json?.sealed === false;
    });
  };
  await restart();
  assert.equal(await isHeld(original), true);
  await until("the hold is stored", () =>
    readFileSync(join(dataDirectory, "place.json"), "utf8").includes(String(statSync(dataDirectory).ino)),
  );
  await restart();
  assert.equal(await isHeld(original), true);
  (await rootOf(original).put("/v1/sys/leases/release")).expect(204);
  assert.equal(await isHeld(original), false);
});
