// A snapshot is restored on a disk that has no room for a second state. Needs the right to mount (Linux, as root).
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, statfsSync, watch } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, afterEach, test } from "node:test";
import { SmallDisks } from "#apps/chaos/local/small-disks.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

const PATH = "/v1/sys/storage/raft/snapshot";
/** Not for the state that is made of them. */
const ROOM_FOR_PIECES_BYTES = 90 * 1024 * 1024;
const WAITS = /\[ERROR\] raft: the disk cannot hold both the restored snapshot /;
/** A node exits if the disk fills during an automatic LevelDB compaction. */
const WAITS_OR_EXITS = new RegExp(`${WAITS.source}|restart this node: no data is lost`);
/** In secrets of 500 kB. Only the large state makes LevelDB compact more than the reserve holds. */
const [SMALL, LARGE] = [1, 64];

const parent = mkdtempSync(join(tmpdir(), "coffer-full-restore-"));
const disks = new SmallDisks(parent, ["disk"]);
const folder = join(parent, "disk");
const skip = !disks.areMounted;
afterEach(() => {
  if (skip) return;
  disks.clear(folder);
  for (const name of readdirSync(folder)) rmSync(join(folder, name), { recursive: true });
});
after(() => {
  disks[Symbol.dispose]();
  rmSync(parent, { recursive: true, force: true });
});

test("a snapshot that does not fit on the disk is rejected until space is freed", { skip }, async () => {
  await using server = await startServer();
  const body = await outdatedSnapshot(server, LARGE);
  const { bavail, bsize } = statfsSync(folder);
  const other = join(folder, "other");
  spawnSync("fallocate", ["--length", String(bavail * bsize - ROOM_FOR_PIECES_BYTES), other]);
  const rejected = await server.root.send({ method: "POST", path: PATH, body });
  assert.equal(rejected.status, 423, rejected.text);
  assert.match(
    rejected.errors[0] ?? "",
    /^not restored: the disk of node \S+ .* needs \d+ MiB more free space$/,
  );

  rmSync(other);
  const restored = await server.root.send({ method: "POST", path: PATH, body });
  assert.ok(restored.isDone, restored.text);
  assert.equal((await server.root.get("/v1/kv/0")).expect(200).data.value, "then");
});

test("a node whose disk fills during a restore serves, starts, and finishes later", { skip }, async () => {
  await using server = await startServer();
  const { root, process } = server;
  await fillDuringRestore(server, await outdatedSnapshot(server, SMALL), WAITS);
  assert.equal((await root.get("/v1/kv/0")).expect(200).data.value, "now");
  const metrics = (await root.get("/v1/sys/metrics?format=prometheus")).expect(200).text;
  assert.match(metrics, /coffer_storage_full 2/);

  await process.restart("SIGKILL");
  await process.printed(/\[ERROR\] disk: the disk is full/);
  disks.clear(folder);
  await server.unseal();
  assert.equal((await root.get("/v1/kv/0")).expect(200).data.value, "then");
});

test("a restart with free space finishes a large restore that a full disk stopped", { skip }, async () => {
  await using server = await startServer();
  await fillDuringRestore(server, await outdatedSnapshot(server, LARGE), WAITS_OR_EXITS);
  await server.process.end("SIGKILL");
  disks.clear(folder);
  await server.process.start();
  await server.unseal();
  for (let at = 0; at < LARGE; at++)
    assert.equal((await server.root.get(`/v1/kv/${at}`)).expect(200).data.value, "then");
});

function startServer() {
  return UnsealedServer.start({ folder, tls: false, storageKeys: 'disk_reserve = "4MiB"' });
}

async function outdatedSnapshot({ root }: UnsealedServer, secrets: number) {
  const fill = "x".repeat(500_000);
  (await root.put("/v1/sys/mounts/kv", { type: "kv" })).expect(204);
  for (let at = 0; at < secrets; at++) (await root.put(`/v1/kv/${at}`, { value: "then", fill })).expect(204);
  const content = (await root.get(PATH)).expect(200).bytes;
  (await root.put("/v1/kv/0", { value: "now" })).expect(204);
  return content;
}

/** Repeats the restore until the disk fills in time, and the node prints `outcome`. */
async function fillDuringRestore({ root, process }: UnsealedServer, body: Uint8Array, outcome: RegExp) {
  for (;;) {
    const isTime = newState(process.dataDirectory);
    const restoring = root.send({ method: "POST", path: PATH, body }).then(
      ({ isDone }) => isDone,
      () => false,
    );
    await isTime;
    // Stopped, so that the disk is full before the new state is complete.
    process.signal("SIGSTOP");
    disks.fill(folder);
    process.signal("SIGCONT");
    const printed = process.printed(outcome).then(() => false);
    const isTooLate = await Promise.race([restoring.then((isDone) => isDone || printed), printed]);
    if (!isTooLate) return;
    disks.clear(folder);
    await until("it takes writes again", async () => (await root.put("/v1/kv/0", { value: "now" })).isDone);
  }
}

/** Resolves when a state in the making appears. */
function newState(folder: string): Promise<void> {
  return new Promise((resolve) => {
    const watcher = watch(folder, (_event, name) => {
      if (!/^state-\d+$/.test(name ?? "")) return;
      watcher.close();
      resolve();
    });
  });
}
