// One server as users run Vault from a compose file: storage "file" in a folder that another program made, and a key file
// that everybody may read.
import assert from "node:assert/strict";
import { chmodSync, mkdirSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

let folder: string;
let server: UnsealedServer;

before(async () => {
  folder = mkdtempSync(join(tmpdir(), "coffer-file-"));
  mkdirSync(join(folder, "data"), { mode: 0o755 });
  chmodSync(join(folder, "data"), 0o755);
  server = await UnsealedServer.start({ folder, storage: "file", config: "ui = true" });
});
after(async () => {
  await server[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

test("it starts with a warning for each file that is too open, and closes its own folder", async () => {
  assert.match(server.process.output, /storage\.file\.path: names a directory that other users can access/);
  assert.equal(statSync(server.process.dataDirectory).mode & 0o777, 0o700);
  chmodSync(join(folder, "tls.key"), 0o644);
  await server.restart();
  await server.process.printed(/tls_key_file: names a file that all users of this machine can read/);
});

test("acknowledged writes and the node's name survive a kill", async () => {
  (await server.root.put("/v1/sys/mounts/secret", { type: "kv" })).expect(204);
  (await server.root.put("/v1/secret/a", { word: "kept" })).expect(204);
  const nodeId = async (): Promise<unknown> =>
    (await server.root.get("/v1/sys/storage/raft/configuration")).expect(200).data.config.servers[0].node_id;
  const name = await nodeId();
  await server.restart("SIGKILL");
  assert.deepEqual((await server.root.get("/v1/secret/a")).expect(200).data, { word: "kept" });
  assert.equal(await nodeId(), name);
});
