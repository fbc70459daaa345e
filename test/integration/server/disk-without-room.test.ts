// A server on a real volume whose inodes or bytes another program has taken. Needs the right to mount.
import assert from "node:assert/strict";
import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { START_BYTES } from "#storage/disk/disk-space.ts";
import { Ext4Volumes } from "#test/ext4-volumes.ts";
import { withoutPatchedBinding as skip } from "#test/level/patched-binding.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

/** Work then waits as soon as the disk is full, as it does once a reserve is used up. */
const NO_RESERVE = "disk_reserve = 0";

test("without free inodes, a node rejects new data, serves deletes, starts, and recovers", (t) =>
  onVolume(t, async (server, volumes) => {
    const { root } = server;
    volumes.takeInodes();
    await until("writes are rejected", async () => (await root.put("/v1/kv/new", { a: 1 })).status === 423);
    await until("a delete uses the reserve", async () => (await root.delete("/v1/kv/old")).status === 204);
    assert.match((await root.get("/v1/sys/conditions")).text, /The data disk has \d+ inodes left/);

    await server.process.end("SIGKILL");
    volumes.takeInodes();
    await server.restart();
    (await root.get("/v1/kv/kept")).expect(200);
    (await root.get("/v1/kv/old")).expect(404);
    volumes.removeForeignFiles();
    await until("writes are accepted", async () => (await root.put("/v1/kv/new", { a: 1 })).status === 204);
  }));

test("SIGTERM ends a node whose last checkpoint waits for space, and it starts again", (t) =>
  onVolume(
    t,
    async (server, volumes) => {
      const { root, process } = server;
      (await root.put("/v1/kv/last", { a: 1 })).expect(204);
      volumes.fill();
      assert.equal(await process.end("SIGTERM"), 0);
      assert.match(process.output, /stopping without a checkpoint/);
      volumes.removeForeignFiles();
      await server.restart();
      for (const key of ["kept", "last"]) (await root.get(`/v1/kv/${key}`)).expect(200);
    },
    NO_RESERVE,
  ));

test("SIGTERM ends a node whose state waits for an inode in the middle of a write", { skip }, (t) =>
  onVolume(
    t,
    async (server, volumes) => {
      const { root, process } = server;
      // The log gets its file, and LevelDB that of its next log, but none for a table.
      writeFileSync(join(process.folder, "data", "log", "spare"), "", { flag: "a" });
      volumes.takeInodes(1);
      const stateLog = join(process.folder, "data", "state", "LOG");
      let stored = 0;
      await until("a write waits", async () => {
        const writing = root.put(`/v1/kv/${stored}`, { a: "x".repeat(500_000) });
        const isDone = await Promise.race([
          writing.then(
            ({ isDone }) => isDone,
            () => false,
          ),
          delay(1000, false),
        ]);
        if (isDone) stored++;
        return !isDone && readFileSync(stateLog, "utf8").includes("No space left on device");
      });
      assert.equal(await process.end("SIGTERM"), 0);
      volumes.removeForeignFiles();
      await server.restart();
      (await root.get(`/v1/kv/${stored - 1}`)).expect(200);
    },
    NO_RESERVE,
  ),
);

async function onVolume(
  t: TestContext,
  run: (server: UnsealedServer, volumes: Ext4Volumes) => Promise<void>,
  storageKeys = "",
) {
  using volumes = new Ext4Volumes(["node"], 192, 512);
  if (!volumes.areMounted) return t.skip("needs the right to mount");
  const folder = join(volumes.folder, "node");
  await using server = await UnsealedServer.start({ folder, tls: false, storageKeys });
  (await server.root.put("/v1/sys/mounts/kv", { type: "kv" })).expect(204);
  for (const key of ["kept", "old"]) (await server.root.put(`/v1/kv/${key}`, { a: 1 })).expect(204);
  if (storageKeys === "")
    await until(
      "the reserve exists",
      () => statSync(join(folder, "data", "reserve")).size >= 2 * START_BYTES,
    );
  await run(server, volumes);
}
