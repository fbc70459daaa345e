// A repeated import applies only the old server's changes to AppRoles and their secret IDs.
import assert from "node:assert/strict";
import { test } from "node:test";
import { approleEngine } from "#auth/approle/approle-engine.ts";
import { encodeHex, utf8 } from "#lib/base/bytes.ts";
import { hmacSha256, sha256 } from "#lib/crypto/sha256.ts";
import { imported } from "#test/imported-mount.ts";

const hash = (text: string): string => encodeHex(hmacSha256(utf8("key"), utf8(text)));
const role = (fields = {}) => ({
  "role/web": { role_id: "web", bind_secret_id: true, hmac_key: "key", ...fields },
});
const secretId = (id: string, uses = 0) => ({
  [`secret_id/${hash("web")}/${hash(id)}`]: { secret_id_accessor: id, secret_id_num_uses: uses },
});

async function aMount(records: Parameters<typeof imported>[1]) {
  const { core, again } = await imported(approleEngine, records);
  const logsIn = async (secret_id: string, role_id = "web") =>
    (await core.post("auth/old/login", { role_id, secret_id }, null)).status === 200;
  const issue = (secret_id: string, name = "web") =>
    core.post(`auth/old/role/${name}/custom-secret-id`, { secret_id });
  return { core, again, logsIn, issue };
}

test("a secret ID that this cluster issued survives a change to its role", async () => {
  const { again, logsIn, issue } = await aMount(role());
  await issue("own");
  await again({ ...role({ token_policies: ["more"] }), ...secretId("new") });
  assert.deepEqual([await logsIn("own"), await logsIn("new")], [true, true]);
});

test("a role that the old server has created again has none of the former secret IDs", async () => {
  const { again, logsIn, issue } = await aMount({ ...role(), ...secretId("old") });
  await issue("own");
  await again(role({ hmac_key: "another" }));
  assert.deepEqual([await logsIn("own"), await logsIn("old")], [false, false]);
});

test("logins on both servers count against a secret ID", async () => {
  const { again, logsIn } = await aMount({ ...role(), ...secretId("id", 4) });
  await logsIn("id");
  await again({ ...role(), ...secretId("id", 2) });
  assert.deepEqual([await logsIn("id"), await logsIn("id")], [true, false]);
});

test("a secret ID that was destroyed here does not return when the old server uses it", async () => {
  const { core, again, logsIn } = await aMount({ ...role(), ...secretId("id", 4) });
  await core.post("auth/old/role/web/secret-id/destroy", { secret_id: "id" });
  await again({ ...role({ token_policies: ["more"] }), ...secretId("id", 3) });
  assert.equal(await logsIn("id"), false);
});

test("a secret ID that the old server has destroyed is deleted", async () => {
  const { again, logsIn } = await aMount({ ...role(), ...secretId("gone"), ...secretId("kept") });
  await again({ ...role(), ...secretId("kept") });
  assert.deepEqual([await logsIn("gone"), await logsIn("kept")], [false, true]);
});

test("a new secret ID does not restore a role that was deleted here", async () => {
  const { core, again, logsIn } = await aMount(role());
  await core.delete("auth/old/role/web");
  await again({ ...role(), ...secretId("new") });
  assert.equal(await logsIn("new"), false);
});

test("two roles can swap their role IDs", async () => {
  const job = (role_id: string) => ({ "role/job": { role_id, bind_secret_id: true, hmac_key: "other" } });
  const { again, logsIn } = await aMount({ ...role(), ...job("job"), ...secretId("id") });
  await again({ ...role({ role_id: "job" }), ...job("web"), ...secretId("id") });
  assert.deepEqual([await logsIn("id", "job"), await logsIn("id", "web")], [true, false]);
});

test("a secret ID whose accessor was deleted stays invalid", async () => {
  const index = { salt: utf8("salt-"), [`accessor/${encodeHex(sha256("salt-kept"))}`]: {} };
  const { logsIn } = await aMount({ ...role(), ...index, ...secretId("orphan"), ...secretId("kept") });
  assert.deepEqual([await logsIn("orphan"), await logsIn("kept")], [false, true]);
});

test("legacy use limits and CIDRs apply", async () => {
  const { core, logsIn } = await aMount({
    ...role({ bound_cidr_list_list: ["127.0.0.0/8"], secret_id_bound_cidrs: ["0.0.0.0/0"] }),
    [`secret_id/${hash("web")}/${hash("id")}`]: { secret_id_accessor: "id", SecretIDNumUses: 1 },
  });
  assert.deepEqual((await core.get("auth/old/role/web")).data.secret_id_bound_cidrs, ["127.0.0.0/8"]);
  assert.deepEqual([await logsIn("id"), await logsIn("id")], [true, false]);
});

test("the server's maximum TTL limits the secret IDs of an imported role", async () => {
  const { core, issue } = await aMount(role());
  await core.post("auth/old/role/web", { secret_id_ttl: "8760h" });
  assert.equal((await issue("own")).data.secret_id_ttl, 768 * 3600);
});

test("a secret ID stops working once its CIDRs exceed its role's", async () => {
  const records = {
    [`secret_id/${hash("web")}/${hash("id")}`]: { secret_id_accessor: "id", cidr_list: ["127.0.0.0/8"] },
  };
  const { again, logsIn } = await aMount({ ...role({ secret_id_bound_cidrs: ["127.0.0.0/8"] }), ...records });
  assert.equal(await logsIn("id"), true);
  await again({ ...role({ secret_id_bound_cidrs: ["127.0.0.0/24"] }), ...records });
  assert.equal(await logsIn("id"), false);
});
