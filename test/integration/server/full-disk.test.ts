// A server on a small disk that another program fills. Needs the right to mount (Linux, as root).
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-full-"));
const isMounted = spawnSync("mount", ["-t", "tmpfs", "-o", "size=192m", "coffer", folder]).status === 0;
after(() => {
  if (isMounted) spawnSync("umount", [folder]);
  rmSync(folder, { recursive: true, force: true });
});

/** Until the disk has no byte left. */
function fill(name: string): void {
  spawnSync("dd", ["if=/dev/zero", `of=${join(folder, name)}`, "bs=1M"]);
}

test("a full disk rejects writes alone, also to a server that starts on it", {
  skip: !isMounted,
}, async () => {
  await using server = await UnsealedServer.start({ folder, tls: false });
  const { root } = server;
  const write = (name: string) => root.put(`/v1/secret/${name}`, { value: "x".repeat(1000) });
  (await root.put("/v1/sys/mounts/secret", { type: "kv" })).expect(204);
  (await write("a")).expect(204);
  (await write("b")).expect(204);

  fill("other");
  const rejected = await until(
    "the disk is noticed",
    async () => {
      const response = await write("c");
      return response.status === 423 ? response : undefined;
    },
    20_000,
  );
  assert.match(rejected.json.errors[0], /^not stored: the disk of node \S+ that holds \S+\/data is full: /);
  (await root.get("/v1/secret/a")).expect(200);
  await until("deletes use the reserve", async () =>
    (await root.delete("/v1/secret/b")).status === 204 ? true : undefined,
  );
  const metrics = (await root.get("/v1/sys/metrics?format=prometheus")).expect(200).text;
  assert.match(metrics, /coffer_storage_full 1/);
  await server.process.printed(/\[ERROR\] disk: the disk is full: /);

  await server.process.end("SIGKILL");
  fill("more");
  await server.restart();
  (await root.get("/v1/secret/a")).expect(200);
  assert.equal((await write("c")).status, 423);

  for (const name of ["other", "more"]) rmSync(join(folder, name), { force: true });
  await until("writes are taken again", async () => ((await write("c")).status === 204 ? true : undefined));
});
