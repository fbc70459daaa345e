// A snapshot is restored on a disk that has no room for a second state. Needs the right to mount (Linux, as root).
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, statfsSync, statSync, watch, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { SmallDisks } from "#apps/chaos/local/small-disks.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

const PATH = "/v1/sys/storage/raft/snapshot";
/** Not for the state that is built from it. */
const ROOM_FOR_ARCHIVE_BYTES = 60 * 1024 * 1024;
const WAITS = /\[ERROR\] raft: the disk cannot hold both the restored snapshot /;

const parent = mkdtempSync(join(tmpdir(), "coffer-full-restore-"));
const disks = new SmallDisks(parent, ["disk"]);
const folder = join(parent, "disk");
after(() => {
  disks[Symbol.dispose]();
  rmSync(parent, { recursive: true, force: true });
});

test("a node whose disk is too small for a restored snapshot lives on, starts, and finishes once there is room", {
  skip: !disks.areMounted,
}, async (t) => {
  await using server = await UnsealedServer.start({
    folder,
    tls: false,
    storageKeys: 'disk_reserve = "4MiB"',
  });
  const { root, process } = server;
  const fill = "x".repeat(500_000);
  (await root.put("/v1/sys/mounts/kv", { type: "kv" })).expect(204);
  for (let at = 0; at < 64; at++) (await root.put(`/v1/kv/${at}`, { value: "then", fill })).expect(204);
  const content = (await root.get(PATH)).expect(200).bytes;
  (await root.put("/v1/kv/0", { value: "now" })).expect(204);

  const { bavail, bsize } = statfsSync(folder);
  const other = join(folder, "other");
  spawnSync("fallocate", ["--length", String(bavail * bsize - ROOM_FOR_ARCHIVE_BYTES), other]);
  const rejected = await root.send({ method: "POST", path: PATH, body: content });
  assert.equal(rejected.status, 423, rejected.text);
  assert.match(
    rejected.errors[0] ?? "",
    /^not restored: the disk of node \S+ .* needs \d+ MiB more free space$/,
  );
  rmSync(other);

  let restoring: Promise<boolean>;
  // The node trims its log on a full disk, which alone can make room for the restore.
  let filling: NodeJS.Timeout | undefined;
  t.after(() => clearInterval(filling));
  for (;;) {
    const headStart = newState(process.dataDirectory);
    restoring = root.send({ method: "POST", path: PATH, body: content }).then(
      ({ isDone }) => isDone,
      () => false,
    );
    // A file in its place makes the node give up, and build the whole state after the switch.
    const directory = await headStart;
    process.signal("SIGSTOP");
    rmSync(directory, { recursive: true });
    writeFileSync(directory, "");
    const isTime = newState(process.dataDirectory);
    process.signal("SIGCONT");
    await isTime;
    // Stopped, so that the disk is full before the new state is complete.
    process.signal("SIGSTOP");
    disks.fill(folder);
    filling = setInterval(() => disks.fill(folder), 100);
    process.signal("SIGCONT");
    const isTooLate = await Promise.race([restoring, process.printed(WAITS).then(() => false)]);
    if (!isTooLate) break;
    clearInterval(filling);
    disks.clear(folder);
    await until("it takes writes again", async () => (await root.put("/v1/kv/0", { value: "now" })).isDone);
  }
  assert.equal((await root.get("/v1/kv/0")).expect(200).data.value, "now");

  const metrics = (await root.get("/v1/sys/metrics?format=prometheus")).expect(200).text;
  assert.match(metrics, /coffer_storage_full 2/);

  await process.end("SIGKILL");
  clearInterval(filling);
  disks.fill(folder);
  await process.start();
  await process.printed(/\[ERROR\] disk: the disk is full/);
  disks.clear(folder);
  await restoring;
  await server.unseal();
  assert.equal((await root.get("/v1/kv/0")).expect(200).data.value, "then");
});

/** Resolves with the next state directory that appears. */
function newState(folder: string): Promise<string> {
  return new Promise((resolve) => {
    const watcher = watch(folder, (_event, name) => {
      const path = join(folder, name ?? "");
      if (!/state-\d+$/.test(path) || !statSync(path, { throwIfNoEntry: false })?.isDirectory()) return;
      watcher.close();
      resolve(path);
    });
  });
}
