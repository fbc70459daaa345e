import assert from "node:assert/strict";
import { test } from "node:test";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import { readOcspResponse, writeOcspRequest } from "#lib/crypto/x509/ocsp.ts";
import { readRevocationList } from "#lib/crypto/x509/read-revocation-list.ts";
import { isSignedBy } from "#lib/crypto/x509/signer.ts";
import { sequence } from "#lib/crypto/x509/write-der.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { atTime, done, openssl, ROOT, withFiles, withPki, withRole } from "./pki-stage.ts";

const { skip } = openssl;
const issue = (core: TestCore, name = "a.example.org") =>
  done(core.post("pki/issue/web", { common_name: name, ttl: "240h" }));

/** Serial numbers in the mount's list. */
async function listed(core: TestCore, path = "pki/crl"): Promise<string[]> {
  const { body } = await core.request({ method: "GET", path, token: null });
  return [...(readRevocationList(body)?.entries() ?? [])].map(({ serialNumber }) => serialNumber);
}
const plain = (serial: string) => serial.replaceAll(":", "").replace(/^0/, "");

test("openssl refuses a certificate once it is revoked", { skip }, async () => {
  const core = await withRole();
  const [good, bad] = [await issue(core), await issue(core)];
  const revoked = await done(core.post("pki/revoke", { serial_number: `${bad.serial_number}\n` }));
  assert.equal(revoked.state, "revoked");
  const { body: crl } = await core.get("pki/crl/pem");
  const verify = (certificate: string) =>
    withFiles({ "ca.pem": good.issuing_ca, "crl.pem": crl, "leaf.pem": certificate }, [
      ...["verify", "-crl_check", ...atTime(core), "-CAfile", "ca.pem", "-CRLfile", "crl.pem", "leaf.pem"],
    ]);
  assert.match(await verify(good.certificate), /: OK/);
  await assert.rejects(verify(bad.certificate), /certificate revoked/);
  const shown = (await core.get(`pki/cert/${bad.serial_number}`)).data;
  assert.equal(shown.revocation_time, revoked.revocation_time);
  assert.deepEqual((await core.list("pki/certs/revoked")).data.keys, [bad.serial_number]);
  const again = await done(core.post("pki/revoke", { certificate: bad.certificate }));
  assert.equal(again.revocation_time, revoked.revocation_time);
});

test("openssl reads the answers of the OCSP responder", { skip }, async () => {
  const core = await withRole();
  const [good, bad] = [await issue(core), await issue(core)];
  await done(core.post("pki/revoke", { serial_number: bad.serial_number }));
  const ask = async (certificate: string, how: "POST" | "GET") => {
    const files = { "ca.pem": good.issuing_ca, "leaf.pem": certificate };
    const request = questionAbout(good.issuing_ca, certificate);
    const { body } =
      how === "GET"
        ? await core.request({ method: "GET", path: `pki/ocsp/${request}`, token: null })
        : await core.request({ method: "POST", path: "pki/ocsp", body: { req: request }, token: null });
    const args = ["ocsp", "-issuer", "ca.pem", "-cert", "leaf.pem", "-CAfile", "ca.pem", "-no_nonce"];
    return withFiles({ ...files, "answer.der": body }, [...args, "-respin", "answer.der", ...atTime(core)]);
  };
  assert.match(await ask(good.certificate, "POST"), /(?:^|: )good$/m);
  assert.match(await ask(bad.certificate, "GET"), /(?:^|: )revoked$/m);
});

function questionAbout(issuer: string, certificate: string): string {
  const [ca, leaf] = [readCertificate(issuer), readCertificate(certificate)];
  assert.ok(ca && leaf);
  const question = writeOcspRequest(
    { name: sequence(ca.subject), publicKey: sequence(ca.publicKey) },
    Buffer.from(leaf.serialNumber.padStart(40, "0"), "hex"),
  );
  return Buffer.from(question).toString("base64");
}

test("the health check of Vault's CLI passes over an intermediate's root, which has no list here", async () => {
  const core = await withRole();
  const { issuing_ca: root } = await issue(core);
  const { imported_issuers } = await done(core.post("below/issuers/import/cert", { pem_bundle: root }));
  const { errors } = await core.get(`below/issuer/${imported_issuers[0]}/crl`);
  assert.match(errors[0] ?? "", /^unable to find .* no private key/, "it looks for the first words");
});

test("a complete list tells where the short one is", async () => {
  const core = await withRole();
  const pointsOf = async () => {
    const { body } = await core.get("pki/crl");
    const list = readRevocationList(body);
    return list?.extensions.find(({ oid }) => oid === "2.5.29.46")?.value;
  };
  assert.equal(await pointsOf(), undefined);
  core.clock.advanceSeconds(1);
  const url = "http://pki.example.org/v1/pki/crl/delta";
  await done(core.post("pki/config/urls", { delta_crl_distribution_points: url }));
  assert.ok(Buffer.from((await pointsOf()) ?? "").includes(url));
});

const MALFORMED = [400, "30030a0101"];
const UNAUTHORIZED = [401, "30030a0106"];

async function askOcsp(core: TestCore, req: string): Promise<[status: number, body: string]> {
  const asked = { method: "POST", path: "pki/ocsp", body: { req }, token: null } as const;
  const { status, body } = await core.request(asked);
  return [status, Buffer.from(body).toString("hex")];
}

test("K17: what is no question is answered without a signature", async () => {
  const core = await withRole();
  assert.deepEqual(await askOcsp(core, "garbage"), MALFORMED);
  assert.deepEqual(await askOcsp(core, "A".repeat(1_000_000)), MALFORMED);
  await done(core.post("pki/config/crl", { ocsp_disable: true }));
  assert.deepEqual(await askOcsp(core, "garbage"), UNAUTHORIZED);
});

test("the default issuer says of another CA's certificates that they are unknown", async () => {
  const [core, other] = [await withRole(), await withRole()];
  const { issuing_ca: issuer, certificate } = await issue(other);
  const question = questionAbout(issuer, certificate);
  const [status, body] = await askOcsp(core, question);
  const response = readOcspResponse(Buffer.from(body, "hex"));
  assert.ok(response);
  assert.deepEqual([status, response.statuses.map((one) => one.status.kind)], [200, ["unknown"]]);
  const own = readCertificate((await issue(core)).issuing_ca);
  assert.ok(own && isSignedBy(response.signature, AsymmetricKey.ofCertificate(own.native)));
  await done(core.post("pki/issuer/default", { usage: "issuing-certificates" }));
  assert.deepEqual(await askOcsp(core, question), UNAUTHORIZED, "no issuer may answer");
});

test("Terraform finds the settings of lists as it wrote them", async () => {
  const core = await withRole();
  assert.equal((await core.get("pki/config/crl")).data.max_crl_entries, 100_000);
  // As vault_pki_secret_backend_crl_config sends them.
  const written = {
    allow_expired_cert_revocation: false,
    auto_rebuild: true,
    auto_rebuild_grace_period: "12h",
    delta_rebuild_interval: "15m",
    disable: false,
    enable_delta: true,
    expiry: "72h",
    max_crl_entries: 100_000,
    ocsp_disable: false,
    ocsp_expiry: "12h",
  };
  await done(core.post("pki/config/crl", written));
  assert.deepEqual((await core.get("pki/config/crl")).data, written);
});

test("a list with more certificates than max_crl_entries is refused until more are allowed", async () => {
  const core = await withRole();
  await done(core.post("pki/config/crl", { max_crl_entries: 1 }));
  const revoke = async () =>
    done(core.post("pki/revoke", { serial_number: (await issue(core)).serial_number }));
  await revoke();
  assert.equal((await listed(core)).length, 1);
  await revoke();
  const { status, errors } = await core.get("pki/crl");
  assert.equal(status, 500);
  assert.match(errors.join(), /would have 2 entries, but config\/crl has max_crl_entries = 1/);
  await done(core.post("pki/config/crl", { max_crl_entries: -1 }));
  assert.equal((await listed(core)).length, 2);
});

test("certificates of a deleted issuer are in the default issuer's list, until their own issuer is back", async () => {
  const core = await withPki();
  const old = await done(core.post("pki/root/generate/exported", ROOT));
  await done(core.post("pki/roles/web", { key_type: "ec", allow_any_name: true }));
  const certificates = [await issue(core), await issue(core)];
  const [before = "", after = ""] = certificates.map((one) => String(one.serial_number));
  await done(core.post("pki/revoke", { serial_number: before }));
  await done(core.delete(`pki/issuer/${old.issuer_id}`));
  await done(core.post("pki/root/generate/internal", { ...ROOT, common_name: "Another Root" }));
  // Terraform revokes in this order when it destroys both.
  assert.equal((await done(core.post("pki/revoke", { serial_number: after }))).state, "revoked");
  const both = [plain(before), plain(after)].sort();
  assert.deepEqual((await listed(core)).sort(), both);
  core.clock.advanceSeconds(1);
  const bundle = { pem_bundle: `${old.private_key}\n${old.certificate}` };
  const { imported_issuers: ids } = await done(core.post("pki/issuers/import/bundle", bundle));
  assert.deepEqual(await listed(core), []);
  assert.deepEqual((await listed(core, `pki/issuer/${ids[0]}/crl/der`)).sort(), both);
});

test("K18: only certificates of this mount are revoked, with their key or by who may", async () => {
  const [core, other] = [await withRole(), await withRole()];
  const foreign = await issue(other);
  assert.match(
    (await core.post("pki/revoke", { certificate: foreign.certificate })).errors[0] ?? "",
    /not issued by/,
  );
  assert.match((await core.post("pki/revoke", { serial_number: "01:02" })).errors[0] ?? "", /not found/);
  const own = await issue(core);
  const withKey = (key: string) =>
    core.post("pki/revoke-with-key", { certificate: own.certificate, private_key: key });
  assert.match((await withKey(foreign.private_key)).errors[0] ?? "", /does not belong/);
  assert.equal((await done(withKey(own.private_key))).state, "revoked");
  const root = (await core.list("pki/issuers")).data.key_info;
  const [info] = Object.values(root) as { serial_number: string }[];
  assert.match(
    (await core.post("pki/revoke", { serial_number: info?.serial_number })).errors[0] ?? "",
    /issuer/,
  );
});

test("a certificate that was not stored is revoked by its text", async () => {
  const core = await withRole({ no_store: true });
  const { certificate, serial_number: serial } = await issue(core);
  await done(core.post("pki/revoke", { certificate }));
  assert.deepEqual(await listed(core), [plain(serial)]);
});

test("lists are made at intervals, and short ones hold what is new", async () => {
  const core = await withRole();
  const revoke = async () => {
    const { serial_number: serial } = await issue(core);
    await done(core.post("pki/revoke", { serial_number: serial }));
    return plain(serial);
  };
  const before = await revoke();
  core.clock.advanceSeconds(600);
  await done(core.post("pki/config/crl", { auto_rebuild: true, enable_delta: true }));
  assert.equal((await done(core.get("pki/crl/rotate"))).success, true);
  core.clock.advanceSeconds(600);
  const after = await revoke();
  assert.deepEqual(await listed(core), [before]);
  assert.deepEqual(await listed(core, "pki/crl/delta"), []);
  core.clock.advanceSeconds(15 * 60);
  assert.deepEqual(await listed(core), [before]);
  assert.deepEqual(await listed(core, "pki/crl/delta"), [after]);
  core.clock.advanceSeconds(60 * 3600);
  assert.deepEqual(await listed(core), [before, after]);
});

test("every thread, and a new leader, makes the same list", async () => {
  const core = await withRole();
  const { serial_number: serial } = await issue(core);
  await done(core.post("pki/revoke", { serial_number: serial }));
  const facts = async (of: TestCore) => {
    const list = readRevocationList((await of.get("pki/crl")).body);
    return [list?.thisUpdateMs, list?.extensions, [...(list?.entries() ?? [])]];
  };
  const first = await facts(core);
  assert.deepEqual(await facts(core.anotherThread()), first);
  assert.deepEqual(await facts(await core.restarted()), first);
});

test("after the sleep of a machine a list is good from the time of day on", async () => {
  const core = await withRole();
  const timesNow = async () => {
    const { thisUpdateMs = 0, nextUpdateMs = 0 } = readRevocationList((await core.get("pki/crl")).body) ?? {};
    const nowMs = core.clock.wallMs();
    return [thisUpdateMs <= nowMs, nextUpdateMs - nowMs > 60 * 3_600_000];
  };
  assert.deepEqual(await timesNow(), [true, true]);
  core.clock.jumpWallSeconds(7 * 86_400);
  assert.deepEqual(await timesNow(), [true, true]);
  core.clock.jumpWallSeconds(-14 * 86_400);
  assert.deepEqual(await timesNow(), [true, true]);
});

test("a revoked intermediate issues no more, and is in the list of its root", async () => {
  const core = await withRole();
  const { csr } = await done(
    core.post("pki/intermediate/generate/internal", { common_name: "Below", key_type: "ec" }),
  );
  const signed = await done(core.post("pki/root/sign-intermediate", { csr }));
  const { imported_issuers: ids } = await done(
    core.post("pki/intermediate/set-signed", { certificate: signed.certificate }),
  );
  const revoked = await done(core.post(`pki/issuer/${ids[0]}/revoke`));
  assert.equal(revoked.revoked, true);
  assert.deepEqual(await listed(core), [plain(signed.serial_number)]);
  const { errors } = await core.post(`pki/issuer/${ids[0]}/issue/web`, { common_name: "a.example.org" });
  assert.match(errors[0] ?? "", /issuing-certificates/);
});

test("the response to an issuer's revocation has no manual_chain unless one is set", async () => {
  const core = await withRole();
  const revoke = async () => (await done(core.post("pki/issuer/default/revoke"))).manual_chain;
  assert.deepEqual([await revoke(), await revoke()], [null, null]);
});

test("lists with one's own entries are signed, and joined with others of the same key", async () => {
  const core = await withRole();
  const sign = (serial: string, more = {}) =>
    core.post("pki/issuer/default/sign-revocation-list", {
      revoked_certs: [{ serial_number: serial, revocation_time: "2026-01-01T00:00:00Z", ...more }],
      crl_number: 7,
    } as never);
  const [one, two] = [await done(sign("0a:01")), await done(sign("0b"))];
  const joined = await done(
    core.post("pki/issuer/default/resign-crls", { crls: [one.crl, two.crl], crl_number: 8 }),
  );
  const list = readRevocationList(joined.crl);
  assert.deepEqual(
    Array.from(list?.entries() ?? [], ({ serialNumber }) => serialNumber),
    ["a01", "b"],
  );
  const other = await withRole();
  assert.match(
    (await other.post("pki/issuer/default/resign-crls", { crls: [one.crl] })).errors[0] ?? "",
    /not signed/,
  );
  assert.match((await sign("x")).errors[0] ?? "", /entry 1 needs a serial_number/);
});

test("sign-revocation-list limits the total size of extensions", async () => {
  const core = await withRole();
  const extensions = Array.from({ length: 3 }, () => ({ id: "1.2.3", value: "A".repeat(800_000) }));
  const { errors } = await core.post("pki/issuer/default/sign-revocation-list", {
    revoked_certs: [{ serial_number: "0a", revocation_time: 1, extensions }],
    extensions,
  } as never);
  assert.match(errors[0] ?? "", /exceeds the limit of 4 MiB/);
});
