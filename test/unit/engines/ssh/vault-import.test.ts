// An SSH mount with the records that OpenBao stores.
import assert from "node:assert/strict";
import { createHash, generateKeyPairSync } from "node:crypto";
import { test } from "node:test";
import { storedRoles } from "#engines/ssh/roles/role.ts";
import { sshEngine } from "#engines/ssh/ssh-engine.ts";
import { imported } from "#test/imported-mount.ts";

const ID = "0eac03f9-420b-fe09-5a2d-e786efebe41d";

function aKey(): string {
  return String(generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" }));
}

const ISSUER = { name: "prod", private_key: aKey() };
const WITHOUT_DEFAULT = { [`config/issuer/${ID}`]: ISSUER };
const WITH_DEFAULT = { ...WITHOUT_DEFAULT, "config/issuers": { default: ID } };

test("a converted legacy key does not replace the issuers", async () => {
  const key = aKey();
  const { core } = await imported(sshEngine, {
    ...WITH_DEFAULT,
    "config/ca_private_key": { key },
    "config/migrationLog": { hash: createHash("sha256").update(key).digest("hex") },
  });
  assert.deepEqual((await core.list("old/issuers")).data.keys, [ID]);
});

test("the default issuer keeps its ID", async () => {
  const { core } = await imported(sshEngine, WITH_DEFAULT);
  assert.equal((await core.get("old/config/ca")).data.issuer_id, ID);
});

test("a mount without a default issuer gets none", async () => {
  const { core } = await imported(sshEngine, WITHOUT_DEFAULT);
  assert.match((await core.get("old/config/issuers")).errors.join(), /no default issuer/);
});

test("importing an issuer's key again finds that issuer", async () => {
  const { core } = await imported(sshEngine, WITH_DEFAULT);
  const { data } = await core.post("old/issuers/import", { private_key: ISSUER.private_key });
  assert.equal(data.issuer_id, ID);
});

test("an issuer with an unsupported key is listed", async () => {
  const { left } = await imported(sshEngine, { [`config/issuer/${ID}`]: { ...ISSUER, private_key: "?" } });
  assert.deepEqual(left, ["the issuer prod"]);
});

test("the imported roles among those for any address keep that right", async () => {
  const { core } = await imported(sshEngine, {
    "roles/any": { key_type: "otp", default_user: "ada" },
    "config/zeroaddress": { roles: ["any", "skipped"] },
  });
  assert.deepEqual((await core.get("old/config/zeroaddress")).data.roles, ["any"]);
});

/** Both clusters generate a default issuer named `prod` after the first import. */
async function generatedOnBothSides() {
  const { core, again } = await imported(sshEngine, {});
  const { data } = await core.post("old/issuers/import/prod", { private_key: aKey() });
  await again(WITH_DEFAULT);
  return { core, ownId: data.issuer_id };
}

test("a repeated import keeps the default issuer that this cluster generated", async () => {
  const { core, ownId } = await generatedOnBothSides();
  assert.equal((await core.get("old/config/ca")).data.issuer_id, ownId);
});

test("an imported issuer does not take the name of this cluster's issuer", async () => {
  const { core } = await generatedOnBothSides();
  assert.equal((await core.get(`old/issuer/${ID}`)).data.issuer_name, "");
});

test("an imported role never signs with a named issuer of this cluster", async () => {
  const { core, left, again } = await imported(sshEngine, {});
  for (const name of ["prod", "own"]) await core.post(`old/issuers/import/${name}`, { private_key: aKey() });
  const role = { key_type: "ca", allow_user_certificates: true };
  await again({
    ...WITH_DEFAULT,
    "roles/taken": { ...role, issuer_ref: "prod" },
    "roles/dangling": { ...role, issuer_ref: "own" },
  });
  assert.equal((await core.get("old/roles/taken")).data.issuer_ref, ID);
  assert.equal((await core.get("old/roles/dangling")).status, 404);
  assert.ok(left.includes("the role dangling"));
});

test("a default user whom Vault denies gets no certificate", async () => {
  const role = { key_type: "ca", allow_user_certificates: true, default_user: "root", allowed_users: "" };
  const { core, left } = await imported(sshEngine, {
    ...WITH_DEFAULT,
    "roles/denied": { ...role, allow_empty_principals: true },
    "roles/allowed": { ...role, allowed_users: "root" },
  });
  assert.deepEqual(left, ["default_user of the role denied"]);
  const issue = async (name: string) =>
    (await core.post(`old/issue/${name}`, { key_type: "ed25519" })).status;
  assert.deepEqual([await issue("denied"), await issue("allowed")], [400, 200]);
});

const CA = { key_type: "ca", allow_user_certificates: true };
const OTP = { key_type: "otp", default_user: "ada" };

for (const [role, field, stored, kept] of [
  [CA, "allowed_users", "ada, bob", "ada, bob"],
  [CA, "allowed_users", "ada,bob\nroot", "ada"],
  [CA, "allowed_users", "*\n", ""],
  [CA, "allowed_domains", "*,a\nb", ""],
  [CA, "allowed_extensions", "permit-pty, permit-port-forwarding", "permit-pty"],
  [CA, "allowed_extensions", "*", "*"],
  [CA, "allowed_critical_options", "source-address, force-command", "source-address"],
  [OTP, "cidr_list", "10.0.0.0/8, 192.168.0.0/16,172.16.0.0/12", "10.0.0.0/8"],
] as const)
  test(`${field}=${JSON.stringify(stored)} keeps the items that match in Vault`, async () => {
    const { core, left } = await imported(sshEngine, { "roles/a": { ...role, [field]: stored } });
    assert.equal((await core.get("old/roles/a")).data[field], kept);
    assert.equal(left.length, kept === stored ? 0 : 1);
  });

test("a role whose critical options all match nothing is skipped", async () => {
  const { core } = await imported(sshEngine, { "roles/a": { ...CA, allowed_critical_options: " x" } });
  assert.equal((await core.get("old/roles/a")).status, 404);
});

test("a role whose excluded networks Vault cannot parse allows no address", async () => {
  const role = { ...OTP, cidr_list: "10.0.0.0/8", exclude_cidr_list: "10.1.0.0/16, 10.2.0.0/16" };
  const { core } = await imported(sshEngine, { "roles/a": role });
  assert.equal((await core.post("old/creds/a", { ip: "10.0.0.1" })).status, 400);
});

test("a role without templates is stored as a write stores it, so that it can be recovered", async () => {
  const { core, mount } = await imported(sshEngine, { "roles/a": { ...CA, allowed_users: "*" } });
  await core.post("old/roles/b", (await core.get("old/roles/a")).data);
  const [a, b] = await mount.change(({ cachedStorage }) =>
    ["a", "b"].map((name) => storedRoles.find(cachedStorage, name)),
  );
  assert.deepEqual(a, b);
});

test("replacing an imported role keeps Vault's handling of its templates", async () => {
  const templated = { allowed_users: "{{identity.entity.name}}", allowed_users_template: true };
  const { core, mount } = await imported(sshEngine, { "roles/a": { ...CA, ...templated } });
  await core.post("old/roles/a", { key_type: "ca", allow_user_certificates: true, ttl: 77, ...templated });
  const role = await mount.change(({ cachedStorage }) => storedRoles.find(cachedStorage, "a"));
  assert.partialDeepStrictEqual(role, {
    ttl: 77,
    requiresValues: true,
    allow_commas_in_identity_templates: true,
  });
});
