// A repeated import gives the old server the last word on what it has changed, and keeps local deletions.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { encodeHex, utf8 } from "#lib/base/bytes.ts";
import { hmacSha256 } from "#lib/crypto/sha256.ts";
import { ChangingVault } from "#test/changing-vault.ts";
import { anEntity } from "#test/in-process-import.ts";
import { bringEntries, NEWEST, OldVault, planEntries, writtenTo } from "#test/old-vault.ts";
import { seededRandom } from "#test/seeded-random.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

describe("import -since", () => {
  let server: UnsealedServer;
  let vault: OldVault;
  let round = 0;
  before(async () => {
    [server, vault] = await Promise.all([UnsealedServer.start({ tls: false }), OldVault.open()]);
    const users = { "user/bob": { Policies: ["default"] }, "user/eve": { Policies: ["default"] } };
    vault.put(`${identityTokens()}roles/app`, { key: "default", client_id: "app", token_ttl: 6e10 });
    vault.mount("core/auth", "radius", users, "staff");
    await bringEntries(server, vault.entries);
  });
  after(() => server[Symbol.asyncDispose]());

  const statusOf = async (path: string) => (await server.root.get(`/v1/${path}`)).status;
  const remove = async (path: string) =>
    (await server.root.send({ method: "DELETE", path: `/v1/${path}` })).expect(204);

  const obstacles = async () => String((await planEntries(server, vault.entries, { since: true })).obstacles);

  /** Changes something unrelated in each mount, so that all of them are converted again. */
  async function importChanges() {
    const { mounts, auth } = writtenTo(NEWEST);
    const folders = (area: string, table: Record<string, { uuid: string; type: string }>) =>
      Object.values(table).flatMap(({ uuid, type }) => (type === "kv" ? [] : [`${area}/${uuid}`]));
    for (const folder of [...folders("logical", mounts), ...folders("auth", auth), "auth/made-auth-radius"])
      vault.put(`${folder}/wal/unrelated`, round++);
    // An empty bucket of the identity store: protobuf with only an unknown field.
    vault.putBytes(`logical/${mounts["identity/"].uuid}/packer/buckets/x${round}`, new Uint8Array([80, 1]));
    const plan = await bringEntries(server, vault.entries, { since: true });
    const left = plan.left_behind as { what: string; reason: string }[];
    const kept = left.filter(({ reason }) => reason === "it was deleted in this cluster");
    return { overwritten: plan.overwritten, deleted: kept.map(({ what }) => what) };
  }

  test("finds no local changes where there are none", async () => {
    assert.deepEqual(await importChanges(), { overwritten: undefined, deleted: [] });
  });

  test("deleted users, keys, entities and groups stay deleted through later imports", async () => {
    const { entity, group } = writtenTo(NEWEST).identity;
    (await server.root.put("/v1/transit/keys/aes256-gcm96/config", { deletion_allowed: true })).expect(200);
    const paths = [
      "auth/staff/users/bob",
      "transit/keys/aes256-gcm96",
      "totp/keys/gen",
      `identity/entity/id/${entity.id}`,
      `identity/group/id/${group.id}`,
    ];
    for (const path of paths) await remove(path);
    await importChanges();
    assert.equal((await importChanges()).deleted.length, paths.length);
    for (const path of paths) assert.equal(await statusOf(path), 404, path);
    assert.equal(await statusOf("auth/staff/users/eve"), 200);
  });

  test("test logins: a merged alias is kept, and a user who is disabled there loses access", async () => {
    const { mounts, auth } = writtenTo(NEWEST);
    const put = async (path: string, body: object) =>
      (await server.root.put(`/v1/${path}`, body)).expect(200, 204);
    const logIn = async (name: string, mount = "userpass") => {
      await put(`auth/${mount}/users/${name}`, { password: "pw" });
      return (await server.anybody.put(`/v1/auth/${mount}/login/${name}`, { password: "pw" })).expect(200)
        .json.auth;
    };
    const addThere = (name: string, isDisabled = false) => {
      const [bucket] = Object.values(anEntity(name, auth["userpass/"].accessor, { isDisabled }));
      vault.putBytes(`logical/${mounts["identity/"].uuid}/packer/buckets/${name}`, bucket as Uint8Array);
    };
    const statusWith = async ({ client_token: token }: { client_token: string }) =>
      (await server.as(token).get("/v1/auth/token/lookup-self")).status;
    await put("sys/auth/local", { type: "userpass" });
    const [merged, early, late] = [await logIn("robert", "local"), await logIn("early"), await logIn("late")];
    addThere("target");
    addThere("early", true);
    addThere("late");
    const changed = await logIn("changed");
    addThere("changed");
    assert.doesNotMatch(String((await importChanges()).overwritten), /the entity (?:early|late|changed)/);
    await put(`identity/entity/id/${changed.entity_id}`, { metadata: { team: "a" } });
    addThere("changed", true);
    assert.deepEqual([await statusWith(early), await statusWith(late)], [403, 200]);
    await put("identity/entity/merge", { to_entity_id: "target", from_entity_ids: [merged.entity_id] });
    addThere("late", true);
    await importChanges();
    await importChanges();
    assert.deepEqual(
      [await statusWith(early), await statusWith(late), await statusWith(changed), await statusWith(merged)],
      [403, 403, 403, 200],
    );
    assert.equal((await logIn("robert", "local")).entity_id, "target");
  });

  test("an entity of this cluster that gave up one alias keeps its others through later imports", async () => {
    const { mounts, auth } = writtenTo(NEWEST);
    const { id } = (await server.root.put("/v1/identity/entity", { name: "both" })).expect(200).data;
    const local = (await server.root.get("/v1/sys/auth/local")).expect(200).data.accessor;
    for (const mount_accessor of [local, auth["userpass/"].accessor])
      (
        await server.root.put("/v1/identity/entity-alias", {
          name: "twice",
          canonical_id: id,
          mount_accessor,
        })
      ).expect(200);
    const [bucket] = Object.values(anEntity("twice", auth["userpass/"].accessor));
    vault.putBytes(`logical/${mounts["identity/"].uuid}/packer/buckets/twice`, bucket as Uint8Array);
    await importChanges();
    await importChanges();
    (await server.root.put(`/v1/identity/entity/id/${id}`, { policies: ["default"] })).expect(204);
    assert.equal(String((await importChanges()).overwritten).includes("both"), false);
    const { aliases } = (await server.root.get("/v1/identity/entity/name/both")).expect(200).data;
    assert.equal(aliases.length, 1);
  });

  test("a used single-use secret ID stays invalid, and an unused one works", async () => {
    const role = { role_id: "once", bind_secret_id: true, hmac_key: "k" };
    const records: Record<string, object> = { "role/once": role };
    for (const id of ["used", "unused"])
      records[`secret_id/${hash("once")}/${hash(id)}`] = { secret_id_accessor: id, secret_id_num_uses: 1 };
    vault.mount("core/auth", "approle", records, "robots");
    await importChanges();
    const login = async (secret_id: string) =>
      (await server.anybody.put("/v1/auth/robots/login", { role_id: "once", secret_id })).status;
    assert.equal(await login("used"), 200);
    vault.put("auth/made-auth-approle/role/other", { ...role, role_id: "other" });
    await importChanges();
    assert.deepEqual([await login("used"), await login("unused")], [400, 200]);
  });

  test("a deleted identity token role stays deleted when another one is added", async () => {
    assert.equal(await statusOf("identity/oidc/role/app"), 200);
    await remove("identity/oidc/role/app");
    vault.put(`${identityTokens()}roles/new`, { key: "default", client_id: "new", token_ttl: 6e10 });
    await importChanges();
    assert.equal(await statusOf("identity/oidc/role/app"), 404);
    assert.equal(await statusOf("identity/oidc/role/new"), 200);
  });

  test("a deleted user that the old server has changed returns, and the plan lists it", async () => {
    await remove("auth/staff/users/eve");
    vault.put("auth/made-auth-radius/user/eve", { Policies: ["other"] });
    const { overwritten } = await importChanges();
    assert.ok((overwritten as string[]).includes("auth/staff/users/eve"));
    assert.equal(await statusOf("auth/staff/users/eve"), 200);
  });

  test("tuning and quotas that were changed on both servers are overwritten and listed", async () => {
    const quota = (name: string, rate: number) =>
      vault.put(`sys/quotas/rate-limit/${name}`, { name, rate, mount_path: `${name}/` });
    for (const name of ["kv1", "totp"]) quota(name, 1000);
    await importChanges();
    (await server.root.put("/v1/sys/auth/staff/tune", { max_lease_ttl: "1h" })).expect(204);
    (await server.root.put("/v1/sys/quotas/rate-limit/kv1", { rate: 5, path: "kv1/" })).expect(204);
    vault.changeMount("core/auth", "staff/", { description: "Staff" });
    for (const name of ["kv1", "totp"]) quota(name, 2000);
    assert.deepEqual((await importChanges()).overwritten, [
      "the rate limit kv1",
      "the tuning of auth/staff/",
    ]);
  });

  test("certificates revoked on both servers are not listed as overwritten", async () => {
    const put = async (path: string, body: object) =>
      (await server.root.put(`/v1/pki/${path}`, body)).expect(200).data;
    await put("roles/own", { allow_any_name: true, key_type: "ec", ttl: "1m" });
    const [here, there] = [
      await put("issue/own", { common_name: "a" }),
      await put("issue/own", { common_name: "b", format: "der" }),
    ];
    await put("revoke", { serial_number: here.serial_number });
    const folder = `logical/${writtenTo(NEWEST).mounts["pki/"].uuid}/revoked`;
    vault.put(`${folder}/${there.serial_number}`, {
      certificate_bytes: there.certificate,
      revocation_time: 1,
    });
    assert.equal((await importChanges()).overwritten, undefined);
    const { keys } = (await server.root.get("/v1/pki/certs/revoked?list=true")).expect(200).data;
    assert.ok(keys.includes(here.serial_number) && keys.includes(there.serial_number));
  });

  test("mounts that the old server has swapped follow", async () => {
    vault.changeMount("core/mounts", "pki/", { path: "spare/" });
    vault.changeMount("core/mounts", "ssh/", { path: "pki/" });
    vault.changeMount("core/mounts", "spare/", { path: "ssh/" });
    await importChanges();
    assert.deepEqual([await statusOf("ssh/issuer/root-1"), await statusOf("pki/config/ca")], [200, 200]);
  });

  test("an issuer that was created here stays next to the imported one", async () => {
    const request = { common_name: "own", issuer_name: "own", key_type: "ec" };
    const own = (await server.root.put("/v1/ssh/root/rotate/internal", request)).expect(200).data.issuer_id;
    await importChanges();
    const { keys } = (await server.root.get("/v1/ssh/issuers?list=true")).expect(200).data;
    assert.deepEqual(keys, [own, writtenTo(NEWEST).pki.root.issuer_id]);
  });

  test("an identity token role and a header that the old server has deleted are deleted", async () => {
    const paths = ["identity/oidc/role/new", "sys/config/ui/headers/X-Team"];
    vault.put("sys/uiconfig", { headers: { "X-Team": ["blue"] } });
    await importChanges();
    for (const path of paths) assert.equal(await statusOf(path), 200, path);
    vault.delete(`${identityTokens()}roles/new`);
    vault.put("sys/uiconfig", { headers: {} });
    await importChanges();
    for (const path of paths) assert.equal(await statusOf(path), 404, path);
  });

  test("an MFA method that was changed only here is kept when a user enrolls on the old server", async () => {
    const { mfa_method: id, entity } = writtenTo(NEWEST).identity;
    const path = `/v1/identity/mfa/method/totp/${id}`;
    (await server.root.put(path, { issuer: "here" })).expect(204);
    vault.put(`sys/mfa/totpkeys/${id}/${entity.id}`, { key: "GEZDGNBVGY3TQOJQ" });
    await importChanges();
    assert.equal((await server.root.get(path)).expect(200).data.issuer, "here");
  });

  test("a quota follows its mount, although the old server stores the former path", async () => {
    vault.changeMount("core/mounts", "totp/", { path: "codes/" });
    vault.put("sys/quotas/rate-limit/totp", { name: "totp", rate: 2000, mount_path: "totp/" });
    await importChanges();
    assert.equal((await server.root.get("/v1/sys/quotas/rate-limit/totp")).expect(200).data.path, "codes/");
  });

  test("a renewal after the plan is overwritten, but a revocation rejects the plan", async () => {
    const { client_token: token } = writtenTo(NEWEST).tokens.orphan;
    const commitAfter = async (operation: string) => {
      for (const { key } of vault.entries)
        if (key.startsWith("sys/token/id/")) vault.put(key, vault.json(key));
      const { id } = await planEntries(server, vault.entries, { since: true });
      assert.ok((await server.root.put(`/v1/auth/token/${operation}`, { token })).status < 300);
      return (await server.root.put(`/v1/sys/import/${id}`, {})).status;
    };
    assert.deepEqual([await commitAfter("renew"), await commitAfter("revoke")], [204, 400]);
    (await server.as(token).get("/v1/auth/token/lookup-self")).expect(403);
  });

  test("a change to a KV mount that was upgraded here stops the import", async () => {
    assert.ok((await server.root.put("/v1/sys/mounts/kv1/tune", { options: { version: "2" } })).status < 300);
    assert.equal(await obstacles(), "");
    const key = `logical/${writtenTo(NEWEST).mounts["kv1/"].uuid}/late`;
    vault.put(key, { a: "1" });
    assert.match(await obstacles(), /kv1\/ is KV version 2 in this cluster/);
    vault.delete(key);
  });

  test("a namespace that the old server has deleted and created again stops the import", async () => {
    const namespace = (id: string) => vault.put(`core/namespaces/${id}`, { id, uuid: id, path: "team/" });
    namespace("first");
    await importChanges();
    vault.delete("core/namespaces/first");
    namespace("second");
    assert.match(await obstacles(), /deleted the namespace team\/ and reused its path/);
  });

  test("a policy for the path of this cluster's own namespace stops the import", async () => {
    (await server.root.put("/v1/sys/namespaces/own", {})).expect(200);
    vault.put("sys/policy/wide", { Raw: 'path "own/*" { capabilities = ["read"] }' });
    assert.match(await obstacles(), /would grant access to this cluster's own namespace own\//);
  });

  test("a token that names a deleted policy stops the import if this cluster has that policy", async () => {
    (
      await server.root.put("/v1/sys/policies/acl/own", { policy: 'path "*" { capabilities = ["read"] }' })
    ).expect(204);
    vault.put("sys/token/id/dangling", { id: "dangling", policies: ["own"] });
    assert.match(await obstacles(), /the policy own, which only this cluster has/);
  });
});

test("after logins here and changes there, a repeated import equals a fresh one", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  await using fresh = await UnsealedServer.start({ tls: false });
  const random = seededRandom(62);
  const vault = new ChangingVault(await OldVault.open(), random);
  await bringEntries(server, vault.entries);
  for (let round = 0; round < 6; round++) {
    await vault.useOn(server);
    vault.change();
    await bringEntries(server, vault.entries, { since: round % 3 !== 2 });
    assert.deepEqual(await vault.accessOn(server), vault.access, `round ${round}`);
  }
  await bringEntries(fresh, vault.entries);
  assert.deepEqual(await vault.accessOn(fresh), vault.access);
});

function identityTokens(): string {
  return `logical/${writtenTo(NEWEST).mounts["identity/"].uuid}/oidc_tokens/`;
}

function hash(text: string): string {
  return encodeHex(hmacSha256(utf8("k"), utf8(text)));
}

test("of imports that are confirmed at the same time, one succeeds", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const { entries } = await OldVault.open();
  const plans = [await planEntries(server, entries), await planEntries(server, entries)];
  const responses = await Promise.all(plans.map(({ id }) => server.root.put(`/v1/sys/import/${id}`, {})));
  const [winner, loser] = responses.sort((one, other) => one.status - other.status);
  assert.equal(winner?.status, 204);
  assert.match(String(loser?.json.errors), /import again/);
  await bringEntries(server, entries, { since: true });
});

test("a plan that is confirmed twice is imported once", async () => {
  await using server = await UnsealedServer.start({ tls: false });
  const { entries } = await OldVault.open();
  const { id } = await planEntries(server, entries);
  const responses = await Promise.all([1, 2].map(() => server.root.put(`/v1/sys/import/${id}`, {})));
  assert.deepEqual(responses.map(({ status }) => status).sort(), [204, 400]);
  await Promise.all([1, 2, 3].map(() => planEntries(server, entries, { since: true })));
  await bringEntries(server, entries, { since: true });
});
