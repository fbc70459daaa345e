// Data that the cluster stored in many log entries must be recoverable, whatever their sizes.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { HttpClient } from "#test/http-client/http-client.ts";
import { runCommand } from "#test/run-command.ts";
import { startServer } from "#test/server-for-tests.ts";

const server = await startServer();
const folder = mkdtempSync(join(tmpdir(), "coffer-recover-large-"));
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
const secretOf = (kilobytes: number) => ({ value: "x".repeat(kilobytes * 1000) });

async function succeeds(line: string): Promise<void> {
  const { code, stderr } = await command(line);
  assert.equal(code, 0, stderr);
}

await send("POST", "sys/mounts/plain", { type: "kv" });
await send("POST", "plain/a", secretOf(200));
await send("POST", "plain/b", secretOf(900));
await send("POST", "sys/mounts/versioned", { type: "kv-v2" });
for (let version = 0; version < 5; version++) {
  await send("POST", "versioned/data/large", { data: secretOf(300) });
  await send("POST", "versioned/data/app/huge", { data: secretOf(900) });
}
await send("POST", "versioned/data/app/small", { data: secretOf(1) });

await send("POST", "sys/auth/staff", { type: "userpass" });
const mount_accessor = (await send("GET", "sys/auth/staff")).data.accessor;
const metadata = Object.fromEntries(Array.from({ length: 64 }, (_, at) => [`k${at}`, "x".repeat(500)]));
const entities: string[] = [];
for (let at = 0; at < 70; at++) {
  const canonical_id = (await send("POST", "identity/entity", { metadata })).data.id;
  await send("POST", "identity/entity-alias", {
    name: `u${at}`,
    canonical_id,
    mount_accessor,
    custom_metadata: metadata,
  });
  entities.push(canonical_id);
}
await succeeds(`operator raft snapshot save ${folder}/large.snap`);
await succeeds(`operator raft snapshot load ${folder}/large.snap`);

test("a mount with large secrets is recovered", async () => {
  await send("DELETE", "sys/mounts/plain");
  await succeeds("recover sys/mounts/plain");
  assert.deepEqual((await send("GET", "plain/b")).data, secretOf(900));
});

test("a secret whose versions exceed max_entry_size is recovered", async () => {
  await send("DELETE", "versioned/metadata/large");
  await succeeds("recover versioned/large");
  assert.deepEqual((await send("GET", "versioned/data/large?version=1")).data.data, secretOf(300));
});

test("an auth method with large entities is disabled and recovered", async () => {
  assert.equal((await send("DELETE", "sys/auth/staff")).status, 204);
  await succeeds("recover sys/auth/staff");
  assert.equal((await send("LIST", "identity/entity-alias/id")).data.keys.length, entities.length);
});

test("a group with large members is deleted", async () => {
  for (const count of [10, 20, 30])
    await send("POST", "identity/group/name/all", { member_entity_ids: entities.slice(0, count) });
  assert.equal((await send("DELETE", "identity/group/name/all")).status, 204);
});

test("a secret that is too large does not keep the rest of its folder from being recovered", async () => {
  for (const name of ["huge", "small"]) await send("DELETE", `versioned/metadata/app/${name}`);
  const { code, stderr } = await command("recover versioned/app/");
  assert.equal(code, 2);
  assert.match(stderr, /app\/huge[\s\S]*copy the current one to another path with -from/);
  assert.deepEqual((await send("LIST", "versioned/metadata/app")).data.keys, ["small"]);
});
