// Nobody is bound to this server: what another one can take through its API goes there in one command.
import assert from "node:assert/strict";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { test } from "node:test";
import { runCommand } from "#test/run-command.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

test("an engine's data go to a namespace of the same cluster", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const { root } = server;
  (await root.put("/v1/sys/namespaces/team-a", {})).expect(200);
  (await root.put("/v1/sys/mounts/secret", { type: "kv", options: { version: "2" } })).expect(204);
  (await root.put("/v1/secret/data/app/db", { data: { id: 1 } })).expect(200);
  const token = join(server.process.folder, "token");
  writeFileSync(token, server.rootToken);
  const flags = ["-yes", "-only=secret/", "-target-namespace=team-a", `-target-token=@${token}`];
  const environment = { VAULT_ADDR: server.process.address, VAULT_TOKEN: server.rootToken };
  const { code, stderr } = await runCommand(["export", ...flags, server.process.address], { environment });
  assert.equal(code, 0, stderr);
  const copy = (await root.get("/v1/team-a/secret/data/app/db")).expect(200).json;
  assert.deepEqual((copy as { data: { data: object } }).data.data, { id: 1 });
});

test("data go to another server, after a plan that changes nothing", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  await using other = await UnsealedServer.start({ tls: false });
  const { root } = server;
  const set = async (path: string, data: object) => (await root.put(`/v1/${path}`, data)).expect(200, 204);
  await set("sys/mounts/secret", { type: "kv", options: { version: "2" } });
  await set("sys/mounts/transit", { type: "transit" });
  await set("secret/data/app/db", { data: { old: 1 } });
  await set("secret/data/app/db", { data: { gone: true } });
  await set("secret/delete/app/db", { versions: [2] });
  await set("secret/data/app/db", { data: { id: 12345678901234567890n.toString(), note: "ü" } });
  await set("secret/metadata/app/db", {
    max_versions: 5,
    cas_required: true,
    custom_metadata: { team: "web" },
  });
  await set("transit/keys/open", { exportable: true, allow_plaintext_backup: true });
  await set("transit/keys/closed", {});
  await set("sys/policies/acl/app", { policy: 'path "secret/*" { capabilities = ["read"] }' });
  const sealed = await root.put("/v1/transit/encrypt/open", { plaintext: "aGVsbG8=" });
  const { ciphertext } = sealed.expect(200).data;

  const token = join(other.process.folder, "token");
  writeFileSync(token, other.rootToken);
  const environment = { VAULT_ADDR: server.process.address, VAULT_TOKEN: server.rootToken };
  const run = (...flags: string[]) =>
    runCommand(["export", ...flags, `-target-token=@${token}`, other.process.address], { environment });

  const plan = await run("-plan");
  assert.match(plan.stdout, /^secrets +1$/m, plan.stderr);
  assert.match(plan.stdout, /^earlier versions of secrets +2$/m);
  assert.match(plan.stdout, /^the transit key transit\/closed +it is not exportable/m);
  (await other.root.get("/v1/sys/policies/acl/app")).expect(404);
  assert.equal((await root.get("/v1/transit/keys/open")).data.backup_info, undefined, "no key has left");

  assert.equal((await run("-yes")).code, 0);
  const read = async (version: number) =>
    (await other.root.get(`/v1/secret/data/app/db?version=${version}`)).json;
  const data = async (version: number) => ((await read(version)) as { data: { data: object } }).data.data;
  assert.deepEqual(await data(1), { old: 1 });
  assert.equal(await data(2), null);
  assert.deepEqual(await data(3), { id: "12345678901234567890", note: "ü" });
  const metadata = (await other.root.get("/v1/secret/metadata/app/db")).expect(200).data;
  assert.equal(metadata.versions["2"].destroyed, true);
  assert.deepEqual(
    [metadata.max_versions, metadata.cas_required, metadata.custom_metadata],
    [5, true, { team: "web" }],
  );
  (await other.root.get("/v1/sys/policies/acl/app")).expect(200);
  (await other.root.put("/v1/transit/decrypt/open", { ciphertext })).expect(200);
  assert.doesNotMatch((await run("-plan")).stdout, /^secrets/m);

  await set("secret/data/app/db", { data: { new: true }, options: { cas: 3 } });
  assert.match((await run("-yes")).stdout, /^secrets +1$/m);
  assert.deepEqual(await data(4), { new: true });
});

async function exportToNamespace(server: UnsealedServer, flag: string, variables: object = {}) {
  const token = join(server.process.folder, "token");
  writeFileSync(token, server.rootToken);
  const environment = { VAULT_ADDR: server.process.address, VAULT_TOKEN: server.rootToken, ...variables };
  const flags = [flag, "-only=kv/", "-target-namespace=copy", `-target-token=@${token}`];
  return await runCommand(["export", ...flags, server.process.address], { environment });
}

test("VAULT_WRAP_TTL does not hide the data from an export", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const { root } = server;
  (await root.put("/v1/sys/namespaces/copy", {})).expect(200);
  (await root.put("/v1/sys/mounts/kv", { type: "kv" })).expect(204);
  (await root.put("/v1/kv/db", { id: 1 })).expect(204);
  await exportToNamespace(server, "-yes", { VAULT_WRAP_TTL: "1m" });
  assert.deepEqual((await root.get("/v1/copy/kv/db")).expect(200).data, { id: 1 });
});

test("a truncated plan says how many rows it omits", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const { root } = server;
  (await root.put("/v1/sys/namespaces/copy", {})).expect(200);
  (await root.put("/v1/sys/mounts/kv", { type: "transit" })).expect(204);
  const names = Array.from({ length: 1002 }, (_, at) => at).values();
  const create = async (): Promise<void> => {
    for (const name of names) (await root.put(`/v1/kv/keys/k${name}`, {})).expect(200);
  };
  await Promise.all(Array.from({ length: 20 }, create));
  assert.match((await exportToNamespace(server, "-plan")).stdout, /^\.\.\. and 2 more\./m);
});

test("export continues after a name that the target rejects", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  for (const mount of ["bad", "kv"]) {
    (await server.root.put(`/v1/sys/mounts/${mount}`, { type: "kv" })).expect(204);
    for (const name of ["a..b", "bad", "good"])
      (await server.root.put(`/v1/${mount}/${name}`, { a: 1 })).expect(204);
  }
  const written: string[] = [];
  await using target = createServer(({ method, url = "" }, response) => {
    const statusOf = (): number => {
      if (url.includes("..")) return 500;
      if (url.endsWith("/bad")) return 400;
      return method === "GET" ? 404 : 204;
    };
    response.statusCode = statusOf();
    if (response.statusCode === 204) written.push(url);
    const hasMount = url === "/v1/sys/mounts" && written.length > 0;
    if (hasMount) response.statusCode = 200;
    response.end(JSON.stringify(hasMount ? { data: { "kv/": { type: "kv" } } } : { errors: [] }));
  }).listen(0, "127.0.0.1");
  await once(target, "listening");
  const token = join(server.process.folder, "token");
  writeFileSync(token, "token");
  const address = `http://127.0.0.1:${(target.address() as AddressInfo).port}`;
  const environment = {
    VAULT_ADDR: server.process.address,
    VAULT_TOKEN: server.rootToken,
    VAULT_MAX_RETRIES: "0",
  };
  const run = (...flags: string[]) =>
    runCommand(["export", ...flags, "-only=kv/", `-target-token=@${token}`, address], { environment });
  const { code, stderr } = await run("-yes", "-only=bad/");
  assert.equal(code, 2, stderr);
  assert.deepEqual(written, ["/v1/sys/mounts/kv", "/v1/kv/good"]);
  assert.equal(stderr.match(/the target server rejects it/g)?.length, 3);
  assert.match((await run("-plan")).stdout, /^the secret kv\/bad +the target server rejects it/m);
});
