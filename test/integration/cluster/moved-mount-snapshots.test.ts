// A loaded snapshot whose mounts were moved or upgraded after it was taken.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { HttpClient } from "#test/http-client/http-client.ts";
import { runCommand } from "#test/run-command.ts";
import { startServer } from "#test/server-for-tests.ts";

const server = await startServer();
const folder = mkdtempSync(join(tmpdir(), "coffer-moved-"));
const root = new HttpClient(server).with({ token: server.rootToken });
after(async () => {
  root[Symbol.dispose]();
  await server[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

const write = async (path: string, body: object) => (await root.put(`/v1/${path}`, body)).expect(200, 204);
const command = (line: string) =>
  runCommand(line, { environment: { VAULT_ADDR: server.address, VAULT_TOKEN: server.rootToken } });

async function succeeds(line: string): Promise<string> {
  const { code, stdout, stderr } = await command(line);
  assert.equal(code, 0, stderr);
  return stdout;
}

for (const path of ["staff", "legacy"]) {
  await write(`sys/mounts/${path}`, { type: "kv" });
  await write(`${path}/salary`, { amount: "1" });
}
await write("sys/mounts/cfg", { type: "config" });
for (const path of ["apps/shop", "namespaces/shop/application"]) await write(`cfg/${path}`, {});
await write("cfg/draft/shop/prod/application", { items: { host: "prod" } });
await write("cfg/releases/shop/prod/application", {});
for (const type of ["pki", "totp"]) await write(`sys/mounts/${type}`, { type });
await write("pki/root/generate/internal", { common_name: "Root", key_type: "ec" });
await write("totp/keys/k", { key: "JBSWY3DPEHPK3PXP" });
for (const action of ["save", "load"])
  await succeeds(`operator raft snapshot ${action} ${join(folder, "a.snap")}`);
for (const line of ["secrets move staff hr", "secrets move cfg settings", "kv enable-versioning legacy"])
  await succeeds(line);
const [id] = (await root.get("/v1/sys/storage/raft/snapshot-load?list=true")).expect(200).data.keys;

test("recovering a folder is rejected instead of reporting that nothing was lost", async () => {
  for (const path of ["staff/", "hr/", "legacy/"])
    assert.match((await command(`recover ${path}`)).stderr, /was moved or upgraded/, path);
});

test("a secret is recovered from its former path", async () => {
  await succeeds("recover -from=staff/salary hr/again");
  assert.equal(await succeeds("read -field=amount hr/again"), "1");
});

test("a handler's own checks also use the current path", async () => {
  const policy = `path "*" { capabilities = ["read"] }
    path "settings/data/shop/prod/*" { capabilities = ["deny"] }`;
  await write("sys/policies/acl/narrow", { policy });
  const token = (await write("auth/token/create", { policies: ["narrow"] })).json.auth.client_token;
  const path = `/v1/cfg/data/shop/test/application?data_center=prod&read_snapshot_id=${id}`;
  (await root.get(path)).expect(200);
  (await root.with({ token }).get(path)).expect(403);
});

test("a snapshot's keys produce no current CRL, OCSP response or TOTP code", async () => {
  const read = (path: string) => root.get(`/v1/${path}?read_snapshot_id=${id}`);
  (await read("pki/cert/ca")).expect(200);
  for (const path of [
    "pki/crl/pem",
    "pki/cert/crl",
    "pki/issuer/default/crl",
    "pki/ocsp/AAAA",
    "totp/code/k",
  ])
    assert.match((await read(path)).expect(400).text, /is not a stored value/, path);
});
