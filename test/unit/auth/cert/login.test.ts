import assert from "node:assert/strict";
import { test } from "node:test";
import { certEngine } from "#auth/cert/cert-engine.ts";
import {
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  Extension,
  issue,
  newKeys,
  TestAuthority,
} from "#test/certificates/test-authority.ts";
import { START_MS } from "#test/core-harness/test-clock.ts";
import { renewsImported } from "#test/logins-of-vault.ts";
import { login, renew, saveRole, withCert } from "./cert-stage.ts";

const root = await TestAuthority.root("CN=root");
const other = await TestAuthority.root("CN=other");
const UNTRUSTED = "invalid certificate or no client certificate supplied";
const UNMET = "no chain matching all constraints could be found for this login certificate";

test("a certificate of the role's CA gets the role's token, and what it says as metadata", async () => {
  const core = await withCert();
  await saveRole(core, "Web", {
    certificate: root.own.pem,
    token_policies: "web",
    token_ttl: "1h",
    allowed_metadata_extensions: "1.2.3.45",
  });
  const client = await root.issue({ texts: { "1.2.3.45": "shop" }, serialNumber: "10" });
  const { status, auth } = await login(core, [client]);
  assert.equal(status, 200);
  assert.deepEqual([auth.token_policies, auth.lease_duration], [["default", "web"], 3600]);
  assert.deepEqual(auth.metadata, {
    cert_name: "web",
    common_name: "web",
    serial_number: "16",
    subject_key_id: "",
    authority_key_id: "",
    "1-2-3-45": "shop",
  });
});

test("a certificate of another CA, of no CA, or none at all is refused", async () => {
  const core = await withCert();
  await saveRole(core, "web", { certificate: root.own.pem });
  const forged = await issue({}, { name: "CN=root", keys: other.own.keys });
  for (const client of [await other.issue(), await issue({}), forged]) {
    const { status, errors } = await login(core, [client]);
    assert.deepEqual([status, errors], [400, [UNTRUSTED]]);
  }
  const { status, errors } = await login(core, []);
  assert.deepEqual([status, errors], [400, ["client certificate must be supplied"]]);
});

test("a certificate is good from its first to its last moment", async () => {
  const core = await withCert();
  await saveRole(core, "web", { certificate: root.own.pem });
  const client = await root.issue({
    notBefore: new Date(START_MS + 60_000),
    notAfter: new Date(START_MS + 120_000),
  });
  const statuses = [];
  for (const _minute of [0, 1, 2, 3]) {
    statuses.push((await login(core, [client])).status);
    core.clock.advanceSeconds(60);
  }
  assert.deepEqual(statuses, [400, 200, 200, 400]);
});

test("after the sleep of a machine certificates are judged by the time of day", async () => {
  const core = await withCert();
  await saveRole(core, "web", { certificate: root.own.pem });
  const hour = (at: number) => new Date(START_MS + at * 3_600_000);
  const former = await root.issue({ notBefore: hour(-1), notAfter: hour(24) });
  const current = await root.issue({ notBefore: hour(23), notAfter: hour(72) });
  core.clock.jumpWallSeconds(48 * 3600);
  assert.equal((await login(core, [former])).status, 400);
  const { status, auth } = await login(core, [current]);
  assert.equal(status, 200);
  assert.equal((await renew(core, auth.client_token, [current])).status, 200);
});

test("a CA in between may come with the client or stand in the role", async () => {
  const core = await withCert();
  const between = await root.intermediate("CN=between");
  const client = await between.issue();
  await saveRole(core, "by-root", { certificate: root.own.pem });
  assert.equal((await login(core, [client])).status, 400);
  assert.equal((await login(core, [client, between.own])).auth.metadata.cert_name, "by-root");
  await saveRole(core, "by-both", { certificate: root.own.pem + between.own.pem });
  assert.equal((await login(core, [client])).auth.metadata.cert_name, "by-both");
});

test("a client's certificate vouches for nobody, and a CA only as far as it may", async () => {
  const core = await withCert();
  await saveRole(core, "web", { certificate: root.own.pem });
  const client = await root.issue({ subject: "CN=eve" });
  const byClient = await issue({ subject: "CN=admin" }, { name: "CN=eve", keys: client.keys });
  assert.equal((await login(core, [byClient, client])).status, 400);
  const last = await root.issue({
    subject: "CN=last",
    extensions: [new BasicConstraintsExtension(true, 0, true)],
  });
  const direct = await issue({}, { name: "CN=last", keys: last.keys });
  assert.equal((await login(core, [direct, last])).status, 200);
  const beyond = await issue({ subject: "CN=beyond", isCa: true }, { name: "CN=last", keys: last.keys });
  const far = await issue({}, { name: "CN=beyond", keys: beyond.keys });
  assert.equal((await login(core, [far, beyond, last])).status, 400);
});

test("a certificate for servers alone, or with rules that are not understood, logs nobody in", async () => {
  const core = await withCert();
  await saveRole(core, "web", { certificate: root.own.pem });
  const statusWith = async (...extensions: Extension[]) =>
    (await login(core, [await root.issue({ extensions })])).status;
  const { serverAuth, clientAuth } = ExtendedKeyUsage;
  assert.equal(await statusWith(new ExtendedKeyUsageExtension([serverAuth])), 400);
  assert.equal(await statusWith(new ExtendedKeyUsageExtension([serverAuth, clientAuth])), 200);
  assert.equal(await statusWith(new Extension("1.2.3.4", true, Uint8Array.of(5, 0))), 400);
  assert.equal(await statusWith(new Extension("1.2.3.4", false, Uint8Array.of(5, 0))), 200);
});

test("a certificate that is trusted by itself is compared as a whole (CVE-2024-2048, CVE-2025-6037)", async () => {
  const core = await withCert();
  const own = await issue({ serialNumber: "0a" });
  const selfSignedCa = await issue({ subject: "CN=me", isCa: true });
  await saveRole(core, "own", { certificate: own.pem });
  await saveRole(core, "ca", { certificate: selfSignedCa.pem });
  assert.equal((await login(core, [own])).auth.metadata.cert_name, "own");
  assert.equal((await login(core, [selfSignedCa])).auth.metadata.cert_name, "ca");
  const renamed = await issue({ subject: "CN=admin", serialNumber: "0a", keys: own.keys });
  assert.equal((await login(core, [renamed])).status, 400);
});

const NAMES = [
  { type: "dns" as const, value: "web.shop.example" },
  { type: "email" as const, value: "ann@shop.example" },
  { type: "url" as const, value: "spiffe://shop/web" },
];
const constraints: [field: string, met: string, unmet: string][] = [
  ["allowed_names", "x,ann@*", "bob@*"],
  ["allowed_common_names", "w*b", "w"],
  ["allowed_dns_sans", "*.shop.example", "*.example.org"],
  ["allowed_email_sans", "*@shop.example", "ann@shop.example.org"],
  ["allowed_uri_sans", "spiffe://shop/*", "spiffe://*/db"],
  ["allowed_organizations", "Other,Ac*", "acme"],
  ["allowed_organizational_units", "x,ops", "op"],
  ["required_extensions", "1.2.3.45:sh*,hex:1.2.3.45:0c0473686F70", "1.2.3.45:shop,1.2.3.46:*"],
];
for (const [field, met, unmet] of constraints) {
  test(`${field} decides who may log in, and the audit log says so`, async () => {
    const core = await withCert();
    const client = await root.issue({
      subject: "CN=web, O=Acme, OU=dev, OU=ops",
      names: NAMES,
      texts: { "1.2.3.45": "shop" },
    });
    await saveRole(core, "web", { certificate: root.own.pem, [field]: met });
    assert.equal((await login(core, [client])).status, 200);
    await saveRole(core, "web", { [field]: unmet });
    const { status, errors, thrown } = await login(core, [client]);
    assert.deepEqual([status, errors], [400, [UNMET]]);
    assert.equal((thrown as Error).cause, `web: the certificate does not meet ${field}`);
  });
}

test("the role is the one that is named, or the first that fits", async () => {
  const core = await withCert();
  await saveRole(core, "a", { certificate: root.own.pem, allowed_common_names: "db" });
  await saveRole(core, "b", { certificate: root.own.pem });
  await saveRole(core, "c", { certificate: root.own.pem });
  const client = await root.issue();
  const roleOf = async (name?: string) =>
    (await login(core, [client], name === undefined ? {} : { name })).auth?.metadata.cert_name;
  assert.deepEqual([await roleOf(), await roleOf("C"), await roleOf("a")], ["b", "c", undefined]);
  assert.deepEqual((await login(core, [client], { name: "none" })).errors, [UNTRUSTED]);
});

test("a login is renewed for its holder alone (CVE-2026-39388)", async () => {
  const core = await withCert();
  await saveRole(core, "web", { certificate: root.own.pem, token_policies: "web", token_ttl: "1h" });
  const keys = await newKeys();
  const client = await root.issue({ keys });
  const { auth } = await login(core, [client]);
  const statusWith = async (...shown: Parameters<typeof renew>[2]) =>
    (await renew(core, auth.client_token, shown)).status;
  assert.equal(await statusWith(client), 200);
  assert.equal(await statusWith(await root.issue({ keys })), 200);
  assert.equal(await statusWith(await root.issue()), 403);
  assert.equal(await statusWith(await root.issue({ subject: "CN=admin", keys })), 403);
  assert.equal(await statusWith(), 400);
  await core.post("auth/cert/config", { disable_binding: true });
  assert.equal(await statusWith(), 200);
  await saveRole(core, "web", { token_policies: "web,more" });
  assert.equal(await statusWith(), 400);
});

test("a revoked certificate neither logs in nor renews, after a restart too (CVE-2022-41316)", async () => {
  const core = await withCert();
  await saveRole(core, "web", { certificate: root.own.pem });
  const [client, neighbour] = [
    await root.issue({ serialNumber: "00ff01" }),
    await root.issue({ serialNumber: "02" }),
  ];
  const { auth } = await login(core, [client]);
  assert.equal((await core.post("auth/cert/crls/Root", { crl: await root.revoke("00ff01") })).status, 204);
  const again = await core.restarted();
  assert.equal((await login(again, [client])).status, 400);
  assert.equal((await renew(again, auth.client_token, [client])).status, 400);
  assert.equal((await login(again, [neighbour])).status, 200);
  await again.delete("auth/cert/crls/root");
  assert.equal((await login(again, [client])).status, 200);
});

test("require_cn denies a certificate without a common name", async () => {
  const core = await withCert();
  const client = await root.issue({ subject: "O=shop", names: [{ type: "dns", value: "web" }] });
  await saveRole(core, "web", { certificate: root.own.pem, require_cn: true });
  await saveRole(core, "web", { token_ttl: "1h" });
  assert.deepEqual((await login(core, [client])).errors, [UNMET]);
  await saveRole(core, "web", { require_cn: false });
  assert.equal((await login(core, [client])).status, 200);
});

test("an imported login is renewed only with its certificate", async () => {
  const client = await root.issue({ serialNumber: "0100", subject: "CN=web" });
  const first = await withCert();
  await saveRole(first, "web", { certificate: root.own.pem });
  const { metadata } = (await login(first, [client])).body.auth;
  const core = await withCert(renewsImported(certEngine, { metadata, policies: ["default"] }));
  await saveRole(core, "web", { certificate: root.own.pem });
  const token = (await login(core, [client])).auth.client_token;
  assert.equal((await renew(core, token, [client])).status, 200);
  assert.equal((await renew(core, token, [await root.issue({ subject: "CN=web" })])).status, 403);
});
