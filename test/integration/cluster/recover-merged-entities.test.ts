// An entity has one alias per auth method, and a group has only one, so a recovered alias may not fit.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { HttpClient } from "#test/http-client/http-client.ts";
import { runCommand } from "#test/run-command.ts";
import { startServer } from "#test/server-for-tests.ts";

const server = await startServer();
const folder = mkdtempSync(join(tmpdir(), "coffer-recover-merged-"));
const root = new HttpClient(server).with({ token: server.rootToken });
after(async () => {
  root[Symbol.dispose]();
  await server[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

const send = async (method: string, path: string, body?: unknown) =>
  (await root.send({ method, path: `/v1/${path}`, body })).expect(200, 204);
const command = (line: string) =>
  runCommand(line, { environment: { VAULT_ADDR: server.address, VAULT_TOKEN: server.rootToken } });

test("recovering an auth method disables the users whose alias does not fit the merged entity", async () => {
  await send("POST", "sys/auth/staff", { type: "userpass" });
  const mount_accessor = (await send("GET", "sys/auth/staff")).data.accessor;
  const entityOf = async (name: string): Promise<string> =>
    (await send("POST", "identity/entity-alias", { name, mount_accessor })).data.canonical_id;
  const [ada, bob] = [await entityOf("ada"), await entityOf("bob")];
  await command(`operator raft snapshot save ${folder}/staff.snap`);
  await send("DELETE", "sys/auth/staff");
  await send("POST", "identity/entity/merge", { from_entity_ids: [bob], to_entity_id: ada });
  await command(`operator raft snapshot load ${folder}/staff.snap`);
  assert.match(
    (await command("recover sys/auth/staff")).stderr,
    /1 alias\(es\) were recovered to new, disabled/,
  );
  const found = [];
  for (const alias_name of ["ada", "bob"]) {
    const lookup = { alias_name, alias_mount_accessor: mount_accessor };
    const { id, disabled } = (await send("POST", "identity/lookup/entity", lookup)).data;
    found.push(`${id === ada ? "merged" : "new"} ${disabled ? "disabled" : "enabled"}`);
  }
  assert.deepEqual(found.sort(), ["merged enabled", "new disabled"]);
});

test("recovering an auth method fails while one of its groups has another alias", async () => {
  const canonical_id = (await send("POST", "identity/group", { type: "external" })).data.id;
  const aliasOn = async (path: string): Promise<string> => {
    await send("POST", `sys/auth/${path}`, { type: "jwt" });
    const mount_accessor = (await send("GET", `sys/auth/${path}`)).data.accessor;
    return (await send("POST", "identity/group-alias", { name: "ops", mount_accessor, canonical_id })).data
      .id;
  };
  await aliasOn("sso");
  await command(`operator raft snapshot save ${folder}/sso.snap`);
  await send("DELETE", "sys/auth/sso");
  await aliasOn("standby");
  const loaded = await root.send({ method: "GET", path: "/v1/sys/storage/raft/snapshot-load?list=true" });
  if (loaded.status === 200)
    await command(`operator raft snapshot unload ${loaded.expect(200).data.keys[0]}`);
  await command(`operator raft snapshot load ${folder}/sso.snap`);
  assert.match((await command("recover sys/auth/sso")).stderr, /now has an alias on another auth method/);
});
