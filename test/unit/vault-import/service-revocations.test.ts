// An import keeps the restrictions of both servers, also where it replaces or skips a record.
import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { test } from "node:test";
import { bringEntries, NEWEST, OldVault, planEntries, writtenTo } from "#test/old-vault.ts";
import { InProcessServer } from "#test/server/in-process-server.ts";

const folderOf = (path: string): string => `logical/${writtenTo(NEWEST).mounts[path].uuid}/`;
const HOUR_NS = 3.6e12;
const DENY = 'path "kv/a" { capabilities = ["deny"] }';

function putKey(vault: OldVault, settings: object, name = "app"): void {
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  vault.put(`${folderOf("identity/")}oidc_tokens/named_keys/${name}`, {
    signing_algorithm: "ES256",
    signing_key: { ...privateKey.export({ format: "jwk" }), kid: "first" },
    rotation_period: 24 * HOUR_NS,
    verification_ttl: 24 * HOUR_NS,
    allowed_client_ids: ["*"],
    ...settings,
  });
}

function putClient(vault: OldVault, ttl: number): void {
  vault.put(`${folderOf("identity/")}oidc_provider/client/app`, {
    client_id: "app",
    key: "app",
    id_token_ttl: ttl,
  });
}

test("repeated imports", async (t) => {
  const vault = await OldVault.open();
  putKey(vault, {});
  putClient(vault, 24 * HOUR_NS);
  await using server = await InProcessServer.start();
  const { root } = server;
  await bringEntries(server, vault.entries);
  const importChanges = () => bringEntries(server, vault.entries, { since: true });
  const obstacles = async () => String((await planEntries(server, vault.entries, { since: true })).obstacles);

  await t.test("an issuer that this cluster has revoked stays revoked", async () => {
    (await root.put("/v1/pki/issuer/default/revoke", {})).expect(200);
    for (const name of ["first", "second"]) {
      vault.put(`${folderOf("pki/")}role/${name}`, { allow_any_name: true });
      await importChanges();
      const { revoked, usage } = (await root.get("/v1/pki/issuer/default")).expect(200).data;
      assert.deepEqual([revoked, usage.includes("issuing-certificates")], [true, false]);
    }
  });

  await t.test("a key and its client can shorten their TTLs together", async () => {
    putClient(vault, HOUR_NS);
    putKey(vault, { verification_ttl: HOUR_NS, allowed_client_ids: ["app"] });
    await importChanges();
    assert.deepEqual((await root.get("/v1/identity/oidc/key/app")).data.allowed_client_ids, ["app"]);
  });

  await t.test("the default key keeps its restrictions before it has key pairs", async () => {
    putKey(vault, { signing_key: null, allowed_client_ids: ["app"] }, "default");
    assert.equal((await planEntries(server, vault.entries, { since: true })).overwritten, undefined);
    await importChanges();
    assert.deepEqual((await root.get("/v1/identity/oidc/key/default")).data.allowed_client_ids, ["app"]);
  });

  await t.test("a rejected update stops the import, because the earlier version would stay", async () => {
    putKey(vault, { signing_algorithm: "HS256", allowed_client_ids: [] });
    assert.match(await obstacles(), /the identity key app cannot be imported/);
    putKey(vault, {});
  });

  await t.test("Vault's own policies are skipped, unless they have other rules", async () => {
    (await root.get("/v1/sys/policies/acl/default-ceiling")).expect(404);
    for (const Raw of ['path "policy/default" { capabilities = ["read"] }', DENY]) {
      vault.put("sys/policy/default-ceiling", { Raw });
      await importChanges();
      assert.equal((await root.get("/v1/sys/policies/acl/default-ceiling")).expect(200).data.policy, Raw);
    }
  });

  await t.test("allow_all is built in only as an assignment", async () => {
    vault.put(`${folderOf("identity/")}oidc_provider/scope/allow_all`, { description: "all claims" });
    await importChanges();
    (await root.get("/v1/identity/oidc/scope/allow_all")).expect(200);
  });

  await t.test("an activation flag does not stop the import", async () => {
    vault.put("sys/activation-flags", { "force-identity-deduplication": true });
    assert.equal(await obstacles(), "");
  });

  await t.test("a policy with a name that Coffer reserves stops the import", async () => {
    const Raw = 'path "cubbyhole/control-group" { capabilities = ["read"] }';
    vault.put("sys/policy/control-group", { Raw });
    assert.match(await obstacles(), /the policy control-group cannot be imported/);
  });
});

test("-since after an upgrade of the old server", async (t) => {
  const vault = await OldVault.open();
  let year = 2100;
  const upgradeTo = (Version: string): void => {
    const time = `${year++}-01-01T00:00:00Z`;
    vault.put(`core/versions/${Version}`, { Version, TimestampInstalled: time, BuildDate: time });
  };
  upgradeTo("1.19.0");
  vault.put(`${folderOf("pki/")}role/web`, { key_usage_list: ["KeyUsageDigitalSignature"] });
  await using server = await InProcessServer.start();
  const { root } = server;
  await bringEntries(server, vault.entries);
  const role = async () => (await root.get("/v1/pki/roles/web")).data;
  (await root.put("/v1/pki/issuer/default/revoke", {})).expect(200);
  (await root.put("/v1/pki/roles/web", { key_usage: "KeyAgreement" })).expect(200);

  await t.test("keeps local changes if the mount converts the same", async () => {
    upgradeTo("1.20.4");
    await bringEntries(server, vault.entries, { since: true });
    assert.deepEqual((await role()).key_usage, ["KeyAgreement"]);
  });

  await t.test("converts the mount again otherwise, and keeps its revocations", async () => {
    upgradeTo("2.0.2");
    const { overwritten } = await bringEntries(server, vault.entries, { since: true });
    assert.match(String(overwritten), /pki\/roles\/web/);
    assert.deepEqual((await role()).key_usage, ["KeyUsageDigitalSignature"]);
    assert.equal((await root.get("/v1/pki/issuer/default")).data.revoked, true);
  });
});

for (const format of ["issuer", "legacy bundle"])
  test(`-since keeps this cluster's CAs next to an imported ${format}`, async () => {
    const vault = await OldVault.open();
    const folder = folderOf("pki/");
    if (format === "legacy bundle") {
      const { certificate, key_id } = vault.json(
        `${folder}config/issuer/${vault.json(`${folder}config/issuers`).default}`,
      );
      const { private_key } = vault.json(`${folder}config/key/${key_id}`);
      for (const { key } of vault.entries) if (key.startsWith(`${folder}config/`)) vault.delete(key);
      vault.put(`${folder}config/ca_bundle`, { certificate, private_key });
    }
    await using server = await InProcessServer.start();
    const { root } = server;
    await bringEntries(server, vault.entries);
    const write = async (path: string, body: object) => (await root.put(`/v1/pki/${path}`, body)).expect(200);
    await write("root/generate/internal", { common_name: "Own", key_type: "ec", issuer_name: "own" });
    await write("root/generate/existing", { common_name: "Again", key_ref: "default", issuer_name: "again" });
    await write("keys/generate/internal", { key_type: "ec", key_name: "spare" });
    await write("roles/any", { allow_any_name: true, key_type: "ec", ttl: "1m" });
    const { serial_number } = (await write("issue/any", { common_name: "a" })).data;
    await write("revoke", { serial_number });
    for (const name of ["first", "second", "third"]) {
      vault.put(`${folder}role/${name}`, { allow_any_name: true });
      const { overwritten } = await bringEntries(server, vault.entries, { since: true });
      assert.doesNotMatch(String(overwritten), /revoked/);
      for (const issuer of ["own", "again", "default"])
        await write(`issuer/${issuer}/issue/any`, { common_name: "a" });
      (await root.get("/v1/pki/key/spare")).expect(200);
    }
  });

test("-since and issuers that depend on the old server's", async (t) => {
  const vault = await OldVault.open();
  const folder = folderOf("pki/");
  const first = vault.json(`${folder}config/issuer/${vault.json(`${folder}config/issuers`).default}`);
  await using server = await InProcessServer.start();
  await bringEntries(server, vault.entries);
  const write = async (path: string, body: object) =>
    (await server.root.put(`/v1/pki/${path}`, body)).expect(200);
  const { certificate } = (await write("root/generate/existing", { common_name: "Both", key_ref: "default" }))
    .data;
  const obstacles = async () => String((await planEntries(server, vault.entries, { since: true })).obstacles);
  const id = "00000000-0000-4000-8000-000000000001";

  await t.test("roles find a certificate that both servers added by its old name and ID", async () => {
    vault.put(`${folder}config/issuer/${id}`, {
      ...first,
      id,
      name: "both",
      certificate,
      manual_chain: [id],
    });
    const role = { allow_any_name: true, key_type: "ec", key_bits: 256, ttl: 60e9 };
    vault.put(`${folder}role/by-id`, { ...role, issuer: id });
    vault.put(`${folder}role/by-name`, { ...role, issuer: "both" });
    await bringEntries(server, vault.entries, { since: true });
    for (const name of ["by-id", "by-name"])
      assert.equal((await write(`issue/${name}`, { common_name: "a" })).data.issuing_ca, certificate);
  });

  await t.test("two names for one certificate stop the import", async () => {
    vault.put(`${folder}config/issuer/${id}`, { ...first, id, name: "other", certificate });
    assert.match(await obstacles(), /same certificate under the name both/);
  });

  await t.test("a role whose issuer only this cluster still has is skipped", async () => {
    vault.delete(`${folder}config/issuer/${id}`);
    await bringEntries(server, vault.entries, { since: true });
    (await server.root.get("/v1/pki/roles/by-name")).expect(404);
  });

  await t.test("deleting the key of this cluster's issuer stops the import", async () => {
    for (const { key } of vault.entries) if (key.startsWith(`${folder}config/`)) vault.delete(key);
    assert.match(await obstacles(), /the issuer both would lose its key/);
  });
});

test("-since lists only the headers that this cluster has changed", async () => {
  const vault = await OldVault.open();
  const key = "sys/audited-headers-config/audited-headers";
  const headers = { "x-same": { hmac: false }, "x-edited": { hmac: false } };
  vault.put(key, headers);
  await using server = await InProcessServer.start();
  await bringEntries(server, vault.entries);
  for (const name of ["x-own", "x-edited"])
    (await server.root.put(`/v1/sys/config/auditing/request-headers/${name}`, { hmac: true })).expect(204);
  vault.put(key, { "x-new": { hmac: true }, ...headers });
  const { overwritten } = await bringEntries(server, vault.entries, { since: true });
  assert.deepEqual(overwritten, ["the audited header x-edited"]);
  (await server.root.get("/v1/sys/config/auditing/request-headers/x-own")).expect(200);
});
