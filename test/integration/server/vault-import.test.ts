// Whoever moves from a Vault or an OpenBao brings everything along: what clients hold of the old server goes on working. The archives
// are real ones, each with a list of what was written to its server.
import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { test } from "node:test";
import { concatBytes, decodeBase64, EMPTY_BYTES, utf8Text } from "#lib/base/bytes.ts";
import {
  ARCHIVES,
  bringEntries,
  entriesOf,
  NEWEST,
  OldVault,
  withLength,
  writtenTo,
} from "#test/old-vault.ts";
import { runCommand } from "#test/run-command.ts";
import { InProcessServer } from "#test/server/in-process-server.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";
import type { VaultEntry } from "#vault-import/reader/snapshot-entries.ts";
import { encodeEntry } from "#vault-import/reader/write-entry.ts";

function bodyOf(name: string, keys: object): Uint8Array {
  return concatBytes(withLength(keys), readFileSync(`${ARCHIVES}/${name}.snap`));
}

interface Encrypted {
  readonly ciphertext?: string;
  readonly plaintext?: string;
  readonly context?: string;
}

for (const name of ["vault-1.1.3", "vault-2.0.1", "openbao-2.6.2"]) {
  test(`clients of ${name} go on`, async (t) => {
    await using server = await UnsealedServer.start({ tls: false });
    const { root } = server;
    // Its archive has no keys of what the server itself had signed.
    const isCutDown = name === "vault-1.1.3";
    const written = writtenTo(name);
    const body = bodyOf(name, { shares: written.init.keys_base64 });
    const plan = (await root.send({ method: "POST", path: "/v1/sys/import", body })).expect(200).json;
    const { id, left_behind: left } = (plan as { data: { id: string; left_behind: { what: string }[] } })
      .data;
    const expected = /^(the audit device|the secrets engine agent-registry|unused one-time passwords)/;
    const unexpected = left.filter(({ what }) => !expected.test(what));
    assert.deepEqual(unexpected, []);
    (await root.get("/v1/secret/data/app/db")).expect(404);
    (await root.put(`/v1/sys/import/${id}`, {})).expect(204);

    const old = server.as(written.init.root_token);
    await t.test("secrets have all their versions", async () => {
      for (const [path, { versions }] of Object.entries<{ versions: Record<string, unknown> }>(written.kv2)) {
        for (const [version, data] of Object.entries(versions)) {
          const response = await old.get(`/v1/secret/data/${path}?version=${version}`);
          const found = (response.json as { data?: { data: unknown } }).data?.data ?? null;
          assert.deepEqual(found, data, `version ${version} of ${path}`);
        }
      }
    });
    if (name === NEWEST)
      await t.test("and who deleted one", async () => {
        const { data } = (await old.get("/v1/secret/metadata/app/db")).expect(200).json as {
          data: { versions: Record<string, { deleted_by: { actor: string } | null }> };
        };
        assert.deepEqual(
          Object.values(data.versions).map((version) => version.deleted_by?.actor),
          [undefined, "root", undefined, undefined],
        );
      });
    await t.test("tokens are good until their end", async () => {
      for (const who of ["parent", "child", "orphan", "periodic"]) {
        const { client_token: token, accessor } = written.tokens[who];
        const shown = (await server.as(token).get("/v1/auth/token/lookup-self")).expect(200);
        assert.equal((shown.json as { data: { accessor: string } }).data.accessor, accessor);
      }
    });
    await t.test("batch tokens too, which the old server has never stored", async () => {
      const { client_token: token, policies } = written.tokens.batch ?? {};
      if (!token) return;
      const shown = (await server.as(token).get("/v1/auth/token/lookup-self")).expect(200).json;
      assert.equal((shown as { data: { type: string } }).data.type, "batch", policies);
      (await server.as(`${token.slice(0, -4)}AAAA`).get("/v1/auth/token/lookup-self")).expect(403);
    });
    await t.test("answers wrapped as JWT are handed out once", async () => {
      const token = written["wrapped-jwt"]?.token;
      if (!token || isCutDown) return;
      (await old.put("/v1/sys/wrapping/unwrap", { token })).expect(200);
      (await old.put("/v1/sys/wrapping/unwrap", { token })).expect(400);
    });
    await t.test("new audit logs show the same codes as old ones", async () => {
      if (!written["audit-hash"] || isCutDown) return;
      const options = { file_path: `${server.process.folder}/audit.log` };
      (await old.put("/v1/sys/audit/file", { type: "file", options })).expect(204);
      const response = (await old.put("/v1/sys/audit-hash/file", { input: "hello" })).expect(200).json;
      assert.equal((response as { data: { hash: string } }).data.hash, written["audit-hash"]);
    });
    await t.test("programs log in with their secret ids", async () => {
      const { role_id, secret_id } = written.approle;
      (await server.anybody.put("/v1/auth/approle/login", { role_id, secret_id })).expect(200);
      (await server.anybody.put("/v1/auth/approle/login", { role_id, secret_id: "wrong" })).expect(400);
    });
    if (name === NEWEST)
      await t.test("applications keep their ids and secrets", async () => {
        const { data } = (await old.get("/v1/identity/oidc/client/c1")).expect(200).json as { data: object };
        const { client_id: id, client_secret: secret } = data as Record<string, string>;
        assert.deepEqual([id, secret?.slice(0, 15)], ["7PPLENYdjuJHMdHyql5zH3y1LqxAKPJn", "hvo_secret_SfkW"]);
      });
    await t.test("what transit has encrypted is readable", async () => {
      for (const [key, { ciphertext, plaintext, context }] of Object.entries<Encrypted>(written.transit)) {
        if (ciphertext === undefined) continue;
        const opened = (await old.put(`/v1/transit/decrypt/${key}`, { ciphertext, context })).expect(200);
        const { data } = opened.json as { data: { plaintext: string } };
        assert.equal(utf8Text(decodeBase64(data.plaintext) ?? EMPTY_BYTES), plaintext, key);
      }
    });
  });
}

test("the command shows what comes, and brings it once that is confirmed", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const environment = { VAULT_ADDR: server.process.address, VAULT_TOKEN: server.rootToken };
  const name = "vault-1.1.3";
  const keys = writtenTo(name).init.keys_base64.map((key) => `-share=${key}`);
  const words = (...flags: string[]) => ["import", ...flags, ...keys, `${ARCHIVES}/${name}.snap`];

  const plan = await runCommand(words("-plan"), { environment });
  assert.match(plan.stdout, /^secrets +7$/m);
  assert.match(plan.stdout, /Where Coffer allows more/);
  (await server.root.get("/v1/secret/data/app/db")).expect(404);
  const selected = words("-yes", "-only=secret/", "-rename=secret/=old/");
  assert.equal((await runCommand(selected, { environment })).code, 0);
  (await server.root.get("/v1/old/data/app/db")).expect(200);
  (await server.root.get("/v1/transit/keys/aes256-gcm96")).expect(404);

  const again = words("-plan", "-only=secret/", "-rename=secret/=old/", "-replace=secret/");
  const shown = async () => (await runCommand(again, { environment })).stdout;
  assert.doesNotMatch(await shown(), /old\/app\/db/);
  (await server.root.put("/v1/old/data/app/db", { data: { made: "here" } })).expect(200);
  assert.match(
    await shown(),
    /^Overwritten, although changed in this cluster\n-+\nall data in old\/\nold\/app\/db$/m,
  );
});

test("the seal block opens what a server that unsealed itself has left", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const name = "openbao-2.6.2-static";
  const key = writtenTo(name)["static-key-hex"];
  const seal = `seal "static" { current_key_id = "k" current_key = "${key}" }`;
  const ask = (keys: object) =>
    server.root.send({ method: "POST", path: "/v1/sys/import", body: bodyOf(name, keys) });
  assert.match(
    (await ask({})).expect(400).text,
    /unsealed by static: its recovery keys cannot decrypt the data/,
  );
  const withoutKey = 'seal "static" { current_key_id = "k" }';
  assert.match(
    (await ask({ seal: withoutKey })).expect(400).text,
    /current_key.*environment, such as vault\.env/,
  );
  (await ask({ seal })).expect(200);

  const folder = `${server.process.folder}/vault.d`;
  mkdirSync(folder);
  writeFileSync(`${folder}/main.hcl`, 'storage "raft" { path = "/opt/vault" }');
  writeFileSync(`${folder}/seal.hcl`, seal);
  const environment = { VAULT_ADDR: server.process.address, VAULT_TOKEN: server.rootToken };
  const plan = await runCommand(["import", "-plan", `-seal=${folder}`, `${ARCHIVES}/${name}.snap`], {
    environment,
  });
  assert.match(plan.stdout, /^secrets /m, plan.stderr);
});

test("a later import takes the place of an earlier one", async () => {
  await using server = await InProcessServer.start();
  const { root } = server;
  const written = writtenTo(NEWEST);
  const entries = await entriesOf(NEWEST);
  const bring = (kept: readonly VaultEntry[]) => bringEntries(server, kept);
  const { warnings: _warnings, ...first } = await bring(entries);
  (await root.put("/v1/secret/data/made/here", { data: { a: "b" } })).expect(200);
  const { warnings, ...second } = await bring(entries);
  assert.match(String(warnings), /without -since, this import restores/);
  // Unchanged secret IDs are not written again.
  const { "secret IDs": _, ...imported } = first.imported as Record<string, number>;
  assert.deepEqual(second, { ...first, imported });

  const [gone = "", ...others] = Object.keys(written.kv1);
  const { client_token: token } = written.tokens.orphan;
  (await server.as(token).get("/v1/auth/token/lookup-self")).expect(200);
  const isGone = ({ key }: VaultEntry) =>
    key === `logical/${written.mounts["kv1/"].uuid}/${gone}` || key.startsWith("sys/token/id/");
  await bring(entries.filter((entry) => !isGone(entry)));
  (await root.get(`/v1/kv1/${gone}`)).expect(404);
  for (const path of others) (await root.get(`/v1/kv1/${path}`)).expect(200);
  (await server.as(token).get("/v1/auth/token/lookup-self")).expect(403);
  (await root.get("/v1/secret/data/made/here")).expect(200);

  const body = concatBytes(
    withLength({ shares: written.init.keys_base64, format: "entries" }),
    ...entries.map(encodeEntry),
  );
  const { id } = (await root.send({ method: "POST", path: "/v1/sys/import", body })).expect(200).data;
  const changes = async () => (await root.get(`/v1/sys/import/${id}/changes`)).expect(200).data.overwritten;
  assert.deepEqual(await changes(), []);
  (await root.put(`/v1/kv1/${others[0]}`, { since: "the plan" })).expect(204);
  (await root.put("/v1/secret/data/made/later", { data: {} })).expect(200);
  assert.deepEqual(await changes(), [`kv1/${others[0]}`]);
});

test("with -since only what has changed comes", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const { root } = server;
  const { kv1, kv2, mounts, tokens } = writtenTo(NEWEST);
  const entries = await entriesOf(NEWEST);
  const since = { since: true };
  const body = concatBytes(withLength(since), ...entries.map(encodeEntry));
  const rejected = (await root.send({ method: "POST", path: "/v1/sys/import", body })).expect(400);
  assert.match(rejected.text, /nothing was imported before: import everything first/);

  const [first = "", second = ""] = Object.keys(kv1);
  const [secret = ""] = Object.keys(kv2);
  const without = (path: string) =>
    entries.filter(({ key }) => key !== `logical/${mounts["kv1/"].uuid}/${path}`);
  await bringEntries(server, without(first));
  (await root.put(`/v1/kv1/${first}`, { made: "here" })).expect(204);
  (await root.put(`/v1/secret/data/${secret}`, { data: { made: "here" } })).expect(200);
  const later = without(second).filter(({ key }) => !key.startsWith("sys/token/id/"));
  const { removed, left_behind: _, warnings: __, ...plan } = await bringEntries(server, later, since);
  assert.deepEqual(plan, {
    imported: { secrets: 1 },
    overwritten: [`kv1/${first}`],
    obstacles: [],
  });
  assert.equal((removed as { secrets: number }).secrets, 1);
  const { data } = (await root.get(`/v1/kv1/${first}`)).expect(200).json as { data: object };
  assert.deepEqual(Object.keys(data), Object.keys(kv1[first]));
  (await root.get(`/v1/kv1/${second}`)).expect(404);
  (await server.as(tokens.orphan.client_token).get("/v1/auth/token/lookup-self")).expect(403);
  const present = (await root.get(`/v1/secret/data/${secret}`)).expect(200).json;
  assert.deepEqual((present as { data: { data: unknown } }).data.data, { made: "here" });

  // The third compares with the second.
  const third = await bringEntries(server, without(""), since);
  assert.equal((third.imported as { secrets: number }).secrets, 1);

  const kept = () => readdirSync(server.process.folder, { recursive: true }).filter(isKeptSource);
  assert.equal(kept().length, 1);
  (await root.put("/v1/sys/leases/release")).expect(204);
  await until("the old server's entries are deleted", async () => {
    (await root.get("/v1/sys/leases/release")).expect(200);
    return kept().length === 0 || undefined;
  });
});

function isKeptSource(name: string | Buffer): boolean {
  return /imported-[0-9a-f]{16}$/.test(String(name));
}

test("a plan writes nothing to the audit devices of the old server", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const log = `${server.process.folder}/audit.log`;
  const vault = await OldVault.open();
  const devices = [{ file_path: log }, { file_path: `${log}.xml`, format: "jsonx", prefix: "@cee: " }];
  const entries = devices.map((options, at) => ({ path: `file${at}/`, type: "file", options }));
  vault.put("core/audit", { entries });
  const { keys_base64: shares } = writtenTo(NEWEST).init;
  const keys = withLength({ shares, format: "entries" });
  const body = concatBytes(keys, ...vault.entries.map(encodeEntry));
  const plan = (await server.root.send({ method: "POST", path: "/v1/sys/import", body })).expect(200).data;
  const { id, left_behind: left } = plan as { id: string; left_behind: { what: string; reason: string }[] };
  const command = `vault audit enable -path=file1 file file_path=${log}.xml 'prefix=\\@cee: '`;
  assert.ok(
    left.some(({ reason }) => reason.endsWith(command)),
    JSON.stringify(left),
  );
  assert.equal(readFileSync(log, "utf8"), "");
  (await server.root.put(`/v1/sys/import/${id}`, {})).expect(204);
  (await server.root.get("/v1/sys/mounts")).expect(200);
  assert.match(readFileSync(log, "utf8"), /"path":"sys\/mounts"/);
});

test("keys that do not belong to the data are refused, and nothing changes", async () => {
  await using server = await InProcessServer.start();
  const ask = async (keys: object) => {
    const body = bodyOf("vault-2.0.1", keys);
    return (await server.root.send({ method: "POST", path: "/v1/sys/import", body })).expect(400).text;
  };
  const { keys_base64: shares } = writtenTo("vault-2.0.1").init;
  assert.match(
    await ask({ shares: shares.slice(0, 1) }),
    /2 unseal keys of the old server are needed, 1 were given/,
  );
  const others = writtenTo("openbao-2.6.2").init.keys_base64;
  assert.match(await ask({ shares: others }), /the unseal keys do not belong to this data/);
  assert.match(
    await ask({ shares: ["not a key!", "nor this"] }),
    /unseal key 1 is neither hexadecimal nor base64/,
  );
});

test("a client that leaves in the middle leaves nothing behind", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const folders = () =>
    readdirSync(server.process.folder, { recursive: true }).filter((name) =>
      /import-[0-9a-f]+/.test(String(name)),
    );
  const id = "0123456789abcdef";
  const body = bodyOf("vault-2.0.1", { shares: writtenTo("vault-2.0.1").init.keys_base64, id });
  const upload = request(`${server.process.address}/v1/sys/import`, {
    method: "POST",
    headers: { "X-Vault-Token": server.rootToken, "Content-Type": "application/octet-stream" },
  });
  upload.on("error", () => {});
  upload.write(body.subarray(0, body.length / 2));
  const progress = await until("the server says how far it is", async () => {
    const response = await server.root.get(`/v1/sys/import/${id}`);
    return response.status === 200 ? response.json : undefined;
  });
  assert.equal((progress as { data: { step: string } }).data.step, "receiving");
  upload.destroy();
  await until("everything is deleted", () => folders().length === 0 || undefined);
  (await server.root.put(`/v1/sys/import/${id}`, {})).expect(400);
});

test("an incomplete plan cannot be applied, and its ID cannot be reused", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const { root } = server;
  const id = "0123456789abcdef";
  const path = `/v1/sys/import/${id}`;
  const body = bodyOf("vault-2.0.1", { shares: writtenTo("vault-2.0.1").init.keys_base64, id });
  const planned = Promise.withResolvers<number | undefined>();
  const upload = request(
    `${server.process.address}/v1/sys/import`,
    { method: "POST", headers: { "X-Vault-Token": server.rootToken } },
    (response) => planned.resolve(response.resume().statusCode),
  );
  upload.on("error", planned.reject);
  upload.write(body.subarray(0, 1000));
  await until("the import has begun", async () => (await root.get(path)).status === 200 || undefined);
  assert.match((await root.put(path, {})).expect(400).text, /the plan is not complete/);
  assert.match((await root.get(`${path}/changes`)).expect(400).text, /the plan is not complete/);
  upload.end(body.subarray(1000));
  assert.equal(await planned.promise, 200);
  (await root.put(path, {})).expect(204);
  const repeated = await root.send({ method: "POST", path: "/v1/sys/import", body });
  assert.match(repeated.expect(400).text, /an import with this id already exists/);
});
