import assert from "node:assert/strict";
import { test } from "node:test";
import { roleRecord } from "#auth/cert/role.ts";
import { utf8 } from "#lib/base/bytes.ts";
import {
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  issue,
  TestAuthority,
} from "#test/certificates/test-authority.ts";
import { saveRole, withCert } from "./cert-stage.ts";

const root = await TestAuthority.root();

test("a role is made, changed, shown, listed and removed", async () => {
  const core = await withCert();
  await saveRole(core, "Web", {
    certificate: root.own.pem,
    allowed_dns_sans: "a,b",
    ttl: 60,
    policies: "web",
  });
  await saveRole(core, "web", { display_name: "shop", period: "1h", ocsp_fail_open: true });
  const { data } = await core.get("auth/cert/certs/WEB");
  assert.deepEqual(data, {
    certificate: root.own.pem,
    display_name: "shop",
    allowed_names: [],
    allowed_common_names: [],
    allowed_dns_sans: ["a", "b"],
    allowed_email_sans: [],
    allowed_uri_sans: [],
    allowed_organizations: [],
    allowed_organizational_units: [],
    allowed_metadata_extensions: [],
    required_extensions: [],
    ocsp_enabled: false,
    ocsp_ca_certificates: "",
    ocsp_servers_override: [],
    ocsp_fail_open: true,
    ocsp_query_all_servers: false,
    ocsp_max_retries: 4,
    ocsp_this_update_max_age: 0,
    policies: ["web"],
    ttl: 60,
    period: 3600,
    alias_metadata: {},
    token_bound_cidrs: [],
    token_explicit_max_ttl: 0,
    token_max_ttl: 0,
    token_no_default_policy: false,
    token_num_uses: 0,
    token_period: 3600,
    token_policies: ["web"],
    token_strictly_bind_ip: false,
    token_ttl: 60,
    token_type: "default",
  });
  assert.deepEqual((await core.list("auth/cert/certs")).data.keys, ["web"]);
  assert.equal((await core.delete("auth/cert/certs/web")).status, 204);
  assert.equal((await core.get("auth/cert/certs/web")).status, 404);
});

const forServers = await issue({
  extensions: [new ExtendedKeyUsageExtension([ExtendedKeyUsage.serverAuth])],
});
const rejected: [string, object, RegExp][] = [
  ["no certificate", {}, /failed to parse certificate: expected PEM/],
  ["a key for a certificate", { certificate: root.own.keyPem }, /failed to parse certificate: expected PEM/],
  [
    "a damaged certificate among others",
    { certificate: `${root.own.pem}\n${root.own.pem.replace("MII", "MIJ").replace(/\n.{20}/, "\n")}` },
    /certificate 2 of 2 cannot be read/,
  ],
  ["a server's certificate", { certificate: forServers.pem }, /TLS client authentication/],
  [
    "no address for an OCSP server",
    { certificate: root.own.pem, ocsp_servers_override: "ftp://ca" },
    /expected http/,
  ],
  [
    "no PEM for OCSP",
    { certificate: root.own.pem, ocsp_ca_certificates: "x" },
    /ocsp_ca_certificates: expected/,
  ],
  [
    "an extension without value",
    { certificate: root.own.pem, required_extensions: "1.2.3" },
    /1\.2\.3\.4:text/,
  ],
  ["root", { certificate: root.own.pem, token_policies: "root" }, /cannot assign policy "root"/],
];
for (const [what, body, reason] of rejected) {
  test(`a role with ${what} is refused`, async () => {
    const core = await withCert();
    const { status, errors } = await core.post("auth/cert/certs/web", { ...body });
    assert.equal(status, 400);
    assert.match(errors.join(), reason);
    assert.equal((await core.get("auth/cert/certs/web")).status, 404);
  });
}

test("revocation lists are uploaded, shown, listed and removed", async () => {
  const core = await withCert();
  const crl = await root.revoke("10", "00ff");
  await core.post("auth/cert/crls/Root", { crl });
  const { data } = await core.get("auth/cert/crls/root");
  assert.deepEqual(data, { cdp: null, serials: { 16: {}, 255: {} } });
  assert.deepEqual((await core.list("auth/cert/crls")).data.keys, ["root"]);
  assert.equal((await core.delete("auth/cert/crls/root")).status, 204);
  for (const { status, errors } of [
    await core.get("auth/cert/crls/root"),
    await core.delete("auth/cert/crls/root"),
  ]) {
    assert.deepEqual([status, errors], [400, ["no such CRL"]]);
  }
  const other = await (await TestAuthority.root("CN=other")).revoke("07");
  await core.post("auth/cert/crls/both", { crl: crl.trim() + other });
  assert.deepEqual(Object.keys((await core.get("auth/cert/crls/both")).data.serials), ["7", "16", "255"]);
  const withoutEntries = await root.revoke();
  assert.equal((await core.post("auth/cert/crls/empty", { crl: withoutEntries })).status, 204);
  for (const [body, reason] of [
    [{}, /one of 'crl' or 'url'/],
    [{ crl: root.own.pem }, /failed to parse CRL/],
    [{ crl: crl.slice(0, -150) }, /failed to parse CRL/],
    [{ crl: crl + other.slice(0, -150) }, /failed to parse CRL/],
    [{ url: "ca.example/crl" }, /invalid CRL url/],
    [{ url: "" }, /empty CRL url/],
    [{ url: "http://127.0.0.1:1/crl", crl }, /only one of/],
  ] as const) {
    assert.match((await core.post("auth/cert/crls/root", body)).errors.join(), reason);
  }
});

test("the mount's settings keep what is not given", async () => {
  const core = await withCert();
  await core.post("auth/cert/config", { ocsp_cache_size: 7 });
  await core.post("auth/cert/config", { enable_identity_alias_metadata: true });
  assert.deepEqual((await core.get("auth/cert/config")).data, {
    disable_binding: false,
    enable_identity_alias_metadata: true,
    enable_metadata_on_failures: false,
    ocsp_cache_size: 7,
    role_cache_size: 200,
  });
  assert.equal((await core.post("auth/cert/config", { ocsp_cache_size: 1 })).status, 400);
  assert.equal((await core.post("auth/cert/config", { role_cache_size: -1 })).status, 204);
  assert.equal((await core.post("auth/cert/config", { role_cache_size: -2 })).status, 400);
});

test("a role that was stored without organizations has none", () => {
  const stored = utf8('cert-role/2\n{"constraints":{"allowed_names":["a"]},"ocsp":{}}');
  assert.deepEqual(roleRecord.decode(stored).constraints, {
    allowed_names: ["a"],
    allowed_organizations: [],
  });
});
