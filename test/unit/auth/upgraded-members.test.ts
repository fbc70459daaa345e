import assert from "node:assert/strict";
import { test } from "node:test";
import { certEngine } from "#auth/cert/cert-engine.ts";
import { jwtEngine } from "#auth/jwt/jwt-engine.ts";
import { ldapEngine } from "#auth/ldap/ldap-engine.ts";
import { oktaEngine } from "#auth/okta/okta-engine.ts";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { aCore } from "#test/core-harness/a-core.ts";

const { certificatePem } = await makeSelfSignedCertificate({ names: ["localhost"], addresses: [] });
const JWT_ROLE = { role_type: "jwt", user_claim: "sub", bound_subject: "a" };

for (const [engine, path, usual, added] of [
  [certEngine, "certs/a", { certificate: certificatePem }, { require_cn: true }],
  [jwtEngine, "role/a", JWT_ROLE, { groups_claim: "groups" }],
  [ldapEngine, "config", { url: "ldap://127.0.0.1:1" }, { login_compatibility: "vault-2.0.1" }],
  [oktaEngine, "config", { org_name: "example" }, { require_mfa_on_renewal: true }],
] as const)
  test(`${Object.keys(added)} is rejected while a member runs an earlier release`, async () => {
    const core = await aCore({ engines: [engine], mounts: [{ path: "auth/m/", type: engine.type }] });
    core.thread.outdatedMembers.push("node-2");
    assert.deepEqual((await core.post(`auth/m/${path}`, usual)).errors, []);
    assert.match((await core.post(`auth/m/${path}`, { ...usual, ...added })).errors.join(), /node-2/);
  });
