// A deny rule written for Vault also covers the paths that do the same job only in Coffer.
import assert from "node:assert/strict";
import { test } from "node:test";
import { effectiveCapabilities } from "#core/model/equivalent-paths.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { pkiEngine } from "#engines/pki/pki-engine.ts";
import { sshEngine } from "#engines/ssh/ssh-engine.ts";
import { transitEngine } from "#engines/transit/transit-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { aclOf, policyText } from "#test/policies/acl-of.ts";
import { identityCore, login, MOUNTS } from "../identity/stage/identity-core.ts";
import { loginEngine } from "../tokens/stage/login-engine.ts";

const ALL = '["create", "read", "update", "delete", "list"]';

async function isDenied(method: string, path: string, denied: string, granted = "m/*"): Promise<boolean> {
  const users = { ada: {} };
  const [type = "", rest] = path.split(" ");
  const core = await identityCore(users, {
    engines: [loginEngine(users), kvEngine, pkiEngine, sshEngine, transitEngine],
    mounts: [...MOUNTS, { path: "m/", type, ...(type === "kv" && { options: { version: "2" } }) }],
    policyTexts: {
      default: `path "${granted}" { capabilities = ${ALL} }\npath "m/${denied}" { capabilities = ["deny"] }`,
    },
  });
  const { auth } = await login(core, "ada");
  const { status } = await core.request({ method, path: `m/${rest}`, token: auth.client_token } as never);
  return status === 403;
}

for (const [method, path, denied] of [
  ["POST", "ssh issuers/import", "config/ca"],
  ["POST", "ssh issuers/import/next", "config/*"],
  ["POST", "ssh config/issuers", "config/ca"],
  ["DELETE", "ssh issuer/default", "config/ca"],
  ["POST", "pki cel/roles/web", "roles/*"],
  ["POST", "pki cel/roles/web/", "roles/web"],
  ["LIST", "kv detailed-metadata/hr", "metadata/hr/*"],
  ["LIST", "kv detailed-metadata/hr/", "metadata/hr/*"],
  ["POST", "transit derive-key/prod", "keys/*"],
  ["DELETE", "transit keys/prod/soft-delete", "keys/prod"],
] as const)
  test(`a deny rule on ${denied} denies ${method} ${path}`, async () => {
    assert.equal(await isDenied(method, path, denied), true);
    assert.equal(await isDenied(method, path, "other"), false);
  });

test("a rule for the path itself overrides a broader deny rule", async () => {
  assert.equal(await isDenied("POST", "ssh issuers/import", "*", "m/issuers/import"), false);
});

test("a rule that names Coffer's path overrides a deny rule on Vault's", async () => {
  assert.equal(await isDenied("POST", "transit derive-key/prod", "keys/*", "m/derive-key/*"), false);
});

test("a prefix written for Vault's paths does not override the deny rule", async () => {
  assert.equal(await isDenied("POST", "ssh issuers/import", "config/ca", "m/issue*"), true);
  assert.equal(await isDenied("DELETE", "ssh issuer/default", "config/ca", "m/issue*"), true);
  assert.equal(await isDenied("POST", "ssh issuers/import", "config/ca", "m/issuers*"), false);
});

test("capabilities omit a list that is denied at Vault's path, with or without a trailing slash", async () => {
  const core = await aCore({
    engines: [kvEngine],
    mounts: [{ path: "m/", type: "kv", options: { version: "2" } }],
  });
  const acl = aclOf(policyText({ "m/*": "list", "m/metadata/hr": "deny" }));
  const capabilities = ["hr", "hr/", "it/"]
    .map((folder) => `m/detailed-metadata/${folder}`)
    .map((path) => effectiveCapabilities(acl, core.thread.router.find("root", path), path));
  assert.deepEqual(capabilities, [["deny"], ["deny"], ["list"]]);
});
