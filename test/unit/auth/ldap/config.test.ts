import assert from "node:assert/strict";
import { test } from "node:test";
import { ldapEngine } from "#auth/ldap/ldap-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";

test("Active Directory's sAMAccountName is shown in small letters, with which Terraform compares it", async () => {
  const core = await aCore({ engines: [ldapEngine], mounts: [{ path: "auth/ldap/", type: "ldap" }] });
  const written = { url: "ldaps://dc-01.example.org", userattr: "sAMAccountName" };
  assert.equal((await core.post("auth/ldap/config", written)).status, 204);
  const { userattr, url } = (await core.get("auth/ldap/config")).data;
  assert.deepEqual([userattr, url], ["samaccountname", "ldaps://dc-01.example.org"]);
});

test("a lower minimum of TLS, as older servers had it, is taken, but no lower maximum", async () => {
  const core = await aCore({ engines: [ldapEngine], mounts: [{ path: "auth/ldap/", type: "ldap" }] });
  assert.equal((await core.post("auth/ldap/config", { tls_min_version: "tls10" })).status, 204);
  assert.equal((await core.get("auth/ldap/config")).data.tls_min_version, "tls10");
  const { errors } = await core.post("auth/ldap/config", { tls_max_version: "tls11" });
  assert.match(errors.join(), /invalid 'tls_max_version'/);
});
