// Loading a snapshot whose encryption key was discarded by the restore of an earlier one.
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { runCommand } from "#test/run-command.ts";
import { startServer } from "#test/server-for-tests.ts";

const server = await startServer();
const folder = mkdtempSync(join(tmpdir(), "coffer-rotated-"));
after(async () => {
  await server[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

async function succeeds(...lines: string[]): Promise<string> {
  const environment = { VAULT_ADDR: server.address, VAULT_TOKEN: server.rootToken };
  let output = "";
  for (const line of lines) {
    const { code, stdout, stderr } = await runCommand(line, { environment });
    assert.equal(code, 0, `${line}: ${stderr}`);
    output = stdout;
  }
  return output;
}

const snapshot = (action: string, name: string) => `operator raft snapshot ${action} ${join(folder, name)}`;

test("secrets and mounts are recovered from a snapshot whose key rotation a restore undid", async () => {
  await succeeds("secrets enable -path=old kv", snapshot("save", "earlier"), "operator rotate");
  await succeeds("write old/a v=1", "secrets enable -path=new kv", "write new/b v=2");
  await succeeds(snapshot("save", "later"), snapshot("restore", "earlier"));
  // The live keyring now has another key with the same term.
  await succeeds("operator rotate", snapshot("load", "later"));
  assert.equal(await succeeds("recover old/a", "read -field=v old/a"), "1");
  assert.equal(await succeeds("recover sys/mounts/new", "read -field=v new/b"), "2");
});

test("a restore fails a load that is in progress", async () => {
  await succeeds(snapshot("restore", "earlier"), "operator rotate", "write old/c v=3");
  await succeeds(snapshot("save", "rotated"));
  const archive = readFileSync(join(folder, "rotated"));
  const headers = { "X-Vault-Token": server.rootToken };
  const upload = request(`${server.address}/v1/sys/storage/raft/snapshot-load`, { method: "POST", headers });
  const responded = once(upload, "response");
  upload.write(archive.subarray(0, -1));
  await setTimeout(1000);
  await succeeds(snapshot("restore", "earlier"));
  upload.end(archive.subarray(-1));
  const [response] = await responded;
  assert.match((await response.toArray()).join(""), /replaced during the load/);
});
