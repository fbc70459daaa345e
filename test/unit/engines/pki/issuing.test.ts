import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { test } from "node:test";
import { extensionValue, readCertificate } from "#lib/crypto/x509/certificate.ts";
import { atTime, done, openssl, ROOT, signingRequest, withFiles, withPki, withRole } from "./pki-stage.ts";

const { skip } = openssl;

test("openssl trusts an issued certificate for its names and purposes only", { skip }, async () => {
  const core = await withRole({ key_type: "rsa" });
  const data = await done(
    core.post("pki/issue/web", { common_name: "www.example.org", ip_sans: "192.0.2.1" }),
  );
  const files = { "ca.pem": data.issuing_ca, "leaf.pem": data.certificate };
  const verify = (...options: string[]) =>
    withFiles(files, [
      "verify",
      "-x509_strict",
      ...atTime(core),
      "-CAfile",
      "ca.pem",
      ...options,
      "leaf.pem",
    ]);
  assert.match(await verify("-purpose", "sslserver", "-verify_hostname", "www.example.org"), /: OK/);
  assert.match(await verify("-purpose", "sslclient", "-verify_ip", "192.0.2.1"), /: OK/);
  await assert.rejects(verify("-verify_hostname", "other.example.org"));
  await assert.rejects(verify("-purpose", "smimesign"));
  const key = await withFiles({ "key.pem": data.private_key }, ["pkey", "-in", "key.pem", "-pubout"]);
  const leaf = new X509Certificate(data.certificate);
  assert.equal(key, leaf.publicKey.export({ format: "pem", type: "spki" }));
  assert.equal(data.private_key_type, "rsa");
  assert.equal(data.serial_number.replaceAll(":", "").toUpperCase(), leaf.serialNumber);
  assert.equal(data.expiration * 1000, leaf.validToDate.getTime());
});

test("who asks for an address by its common name alone is told where clients look for it", async () => {
  const core = await withRole({ allow_any_name: true });
  const issue = (names: object) => core.post("pki/issue/web", { common_name: "192.0.2.1", ...names });
  assert.match((await issue({})).warnings[0] ?? "", /^common_name is an IP address, .* ip_sans/);
  assert.deepEqual((await issue({ ip_sans: "192.0.2.1" })).warnings, []);
});

test("a refusal names the name, the role and the rule", async () => {
  const core = await withRole({ allowed_domains: "a.example", allow_subdomains: false });
  const rejection = async (role: object, names: object) => {
    await done(
      core.post("pki/roles/web", { key_type: "ec", allowed_domains: "a.example", ...role } as never),
    );
    return (await core.post("pki/issue/web", names as never)).errors[0];
  };
  const cn = { common_name: "x.example.org" };
  assert.equal(
    await rejection({}, cn),
    "common name x.example.org not allowed by role web: allowed_domains = [a.example]",
  );
  assert.match((await rejection({}, { common_name: "a.example" })) ?? "", /: allow_bare_domains = false$/);
  assert.match((await rejection({}, { common_name: "b.a.example" })) ?? "", /: allow_subdomains = false$/);
  const any = { allow_any_name: true };
  assert.match(
    (await rejection(any, { common_name: "a b" })) ?? "",
    /^common name \(not shown, .*\) not allowed by role web: .*visible ASCII/,
  );
  assert.match((await rejection(any, { common_name: "a_b.example" })) ?? "", /: enforce_hostnames = true$/);
  const wild = { ...any, allow_wildcard_certificates: false };
  assert.match(
    (await rejection(wild, { common_name: "*.a.example" })) ?? "",
    /: allow_wildcard_certificates = false$/,
  );
  const withAddress = { ...cn, ip_sans: "192.0.2.1" };
  assert.match(
    (await rejection({ ...any, allow_ip_sans: false }, withAddress)) ?? "",
    /: allow_ip_sans = false$/,
  );
  const network = { ...any, allowed_ip_sans_cidr: "10.0.0.0/8" };
  assert.match(
    (await rejection(network, withAddress)) ?? "",
    /192\.0\.2\.1 .*: allowed_ip_sans_cidr = \[10\.0\.0\.0\/8\]$/,
  );
  assert.match(
    (await rejection(any, { ...cn, uri_sans: "spiffe://x/y" })) ?? "",
    /: allowed_uri_sans = \[\]$/,
  );
  assert.match(
    (await rejection(
      { ...any, max_ttl: "1h", not_after_bound: "forbid" },
      { ...cn, not_after: "2099-01-01T00:00:00Z" },
    )) ?? "",
    /not_after_bound = forbid/,
  );
  assert.match(
    (await rejection({ ...any, cn_validations: "email" }, cn)) ?? "",
    /: cn_validations = \[email\]$/,
  );
});

test("names are allowed by each kind of rule", async () => {
  const core = await withRole();
  const isAllowed = async (role: object, commonName: string) => {
    await done(core.post("pki/roles/web", { key_type: "ec", ...role } as never));
    const { status } = await core.post("pki/issue/web", { common_name: commonName });
    return status === 200;
  };
  const below = { allowed_domains: "example.org", allow_subdomains: true };
  for (const [role, name, expected] of [
    [below, "a.b.example.org", true],
    [below, "WWW.Example.ORG", true],
    [below, "*.example.org", true],
    [below, "example.org", false],
    [below, "badexample.org", false],
    [below, "ann@mail.example.org", true],
    [below, "ann@evil.org", false],
    [below, "localhost", true],
    [{ ...below, allow_localhost: false }, "localhost", false],
    [{ allowed_domains: "ftp*.example.org", allow_glob_domains: true }, "ftp3.example.org", true],
    [{ allowed_domains: "ftp*.example.org", allow_glob_domains: true }, "www.example.org", false],
    [{ allowed_domains: "example.org", allow_bare_domains: true }, "example.org", true],
    [{ allowed_domains: "example.org", allow_bare_domains: true }, "bücher.example", false],
    [{ allow_any_name: true }, "bücher.example", true],
  ] as const) {
    assert.equal(await isAllowed(role, name), expected, `${JSON.stringify(role)} ${name}`);
  }
});

test("where a role asks for no names of hosts, certificates may be for people", async () => {
  const free = { allow_any_name: true, enforce_hostnames: false };
  const core = await withRole(free);
  const issue = (commonName: string) => core.post("pki/issue/web", { common_name: commonName });
  const leaf = new X509Certificate((await done(issue("Änne Example (mobile)"))).certificate);
  assert.deepEqual([leaf.subject, leaf.subjectAltName], ["CN=Änne Example (mobile)", undefined]);
  assert.match((await issue("Ann\nExample")).errors[0] ?? "", /visible ASCII/);
  await done(core.post("pki/roles/web", { ...free, key_type: "ec", cn_validations: "email" }));
  assert.match((await issue("Ann Example")).errors[0] ?? "", /cn_validations = \[email\]/);
});

test("an unknown usage is rejected, unless key_usage only repeats a purpose of the role", async () => {
  const core = await withRole();
  const errorsOf = async (usages: Record<string, unknown>) =>
    (await core.post("pki/roles/web", usages)).errors.join();
  const repeating = { key_usage: ["DigitalSignature", "ServerAuth"] };
  assert.match(
    await errorsOf({ ext_key_usage: ["ExtKeyUsageClientAuth", "constructor"] }),
    /^ext_key_usage: entry 2/,
  );
  assert.match(await errorsOf({ key_usage: ["ServerAuth"] }), /^key_usage: entry 1/);
  assert.match(await errorsOf({ ...repeating, server_flag: false }), /^key_usage: entry 2/);
  assert.equal(await errorsOf({ ...repeating, ext_key_usage: [""] }), "");
});

test("sign-verbatim adds no names to those of the request", { skip }, async () => {
  const core = await withRole();
  const csr = await signingRequest("/CN=ann");
  const { certificate } = await done(core.post("pki/sign-verbatim", { csr }));
  assert.equal(new X509Certificate(certificate).subjectAltName, undefined);
});

test("a role may leave out the subject's serial number of signing requests", { skip }, async () => {
  const core = await withRole();
  const csr = await signingRequest("/CN=a.example.org/serialNumber=17");
  assert.match((await core.post("pki/sign/web", { csr })).errors[0] ?? "", /allowed_serial_numbers/);
  const changed = await core.request({
    method: "PATCH",
    path: "pki/roles/web",
    body: { serial_number_source: "json" },
  });
  assert.equal(changed.data.serial_number_source, "json");
  const { certificate } = await done(core.post("pki/sign/web", { csr }));
  assert.equal(new X509Certificate(certificate).subject, "CN=a.example.org");
});

test("the role's limits hold for names and keys of signing requests", { skip }, async () => {
  const core = await withRole();
  const sign = async (csr: string, more = {}) => core.post("pki/sign/web", { csr, ...more });
  const good = await signingRequest("/CN=a.example.org", ["subjectAltName=DNS:b.example.org"]);
  const data = await done(sign(good));
  assert.equal(new X509Certificate(data.certificate).subjectAltName, "DNS:a.example.org, DNS:b.example.org");
  assert.equal(data.private_key, undefined);
  for (const [extension, reason] of [
    ["subjectAltName=DNS:evil.org", /evil\.org not allowed by role web/],
    ["subjectAltName=URI:spiffe://example.org/a", /allowed_uri_sans/],
    ["subjectAltName=otherName:1.2.3;UTF8:x", /allowed_other_sans/],
    ["basicConstraints=CA:TRUE", /asks for a CA/],
  ] as const) {
    const { status, errors } = await sign(await signingRequest("/CN=a.example.org", [extension]));
    assert.equal(status, 400);
    assert.match(errors[0] ?? "", reason);
  }
  await done(core.post("pki/roles/web", { key_type: "rsa", allow_any_name: true }));
  assert.match((await sign(good)).errors[0] ?? "", /type ec, but the role has key_type = rsa/);
});

test("a certificate ends with its issuer, as the issuer's setting says", async () => {
  const core = await withPki();
  const root = await done(core.post("pki/root/generate/internal", { ...ROOT, ttl: "1h" }));
  await done(core.post("pki/roles/any", { key_type: "ed25519", allow_any_name: true, ttl: "2h" }));
  const issue = () => core.post("pki/issue/any", { common_name: "a.example" });
  assert.match((await issue()).errors[0] ?? "", /beyond the expiration of the CA/);
  await done(core.post(`pki/issuer/default`, { leaf_not_after_behavior: "truncate" }));
  assert.equal((await done(issue())).expiration, root.expiration);
  await done(core.post(`pki/issuer/default`, { leaf_not_after_behavior: "permit" }));
  assert.ok((await done(issue())).expiration > root.expiration);
});

test("a root issues at once also where both have the mount's usual life", async () => {
  const core = await withPki();
  const root = await done(core.post("pki/root/generate/internal", { common_name: "Root", key_type: "ec" }));
  core.clock.advanceSeconds(60);
  await done(core.post("pki/roles/any", { key_type: "ed25519", allow_any_name: true }));
  const { data, warnings } = await core.post("pki/issue/any", { common_name: "a.example" });
  assert.equal(data.expiration, root.expiration);
  assert.match(warnings.join(), /expires with its issuer/);
});

test("formats of keys and certificates are those that were asked for", async () => {
  const core = await withRole({ key_type: "rsa" });
  const issue = (more: object) => done(core.post("pki/issue/web", { common_name: "a.example.org", ...more }));
  const plain = await issue({});
  assert.match(plain.private_key, /^-----BEGIN RSA PRIVATE KEY-----\n[\s\S]*-----END RSA PRIVATE KEY-----$/);
  assert.match((await issue({ private_key_format: "pkcs8" })).private_key, /^-----BEGIN PRIVATE KEY-----/);
  const bundle = (await issue({ format: "pem_bundle" })).certificate as string;
  assert.deepEqual(bundle.match(/BEGIN [A-Z ]+/g), [
    "BEGIN RSA PRIVATE KEY",
    "BEGIN CERTIFICATE",
    "BEGIN CERTIFICATE",
  ]);
  const der = await issue({ format: "der" });
  assert.ok(new X509Certificate(Buffer.from(der.certificate, "base64")).checkHost("a.example.org"));
  // As in Vault: programs would write an empty file.
  assert.equal("ca_chain" in (await issue({ remove_roots_from_chain: true })), false);
});

test("with no_store nothing is written, and the certificate is not listed", async () => {
  const core = await withRole({ no_store: true });
  const before = core.store.allKeys();
  const { serial_number } = await done(core.post("pki/issue/web", { common_name: "a.example.org" }));
  assert.deepEqual(core.store.allKeys(), before);
  assert.equal((await core.get(`pki/cert/${serial_number}`)).status, 404);
});

test("issued certificates can be read by everybody, and listed with who got them", async () => {
  const core = await withRole();
  const { serial_number: serial, certificate } = await done(
    core.post("pki/issue/web", { common_name: "a.example.org", ttl: "10d" }),
  );
  const open = (path: string) => core.request({ method: "GET", path, token: null });
  assert.equal((await open(`pki/cert/${serial}`)).data.certificate, certificate);
  assert.equal((await open(`pki/cert/${serial.replaceAll(":", "-")}/raw/pem`)).body, certificate);
  assert.equal((await open("pki/ca/pem")).body, (await open("pki/cert/ca")).data.certificate);
  assert.equal((await core.list("pki/certs")).data.keys.length, 2);
  const detailed = (await core.list("pki/certs/detailed")).data.key_info[serial];
  assert.deepEqual([detailed.common_name, detailed.issuer], ["a.example.org", "CN=Example Root"]);
  const expiring = (await core.list("pki/certs/expiring")).data;
  assert.deepEqual(expiring.keys, [serial]);
  assert.equal(expiring.key_info[serial].requested_by, "root");
});

test("the detailed list has all DNS names of a certificate", async () => {
  const core = await withRole();
  const names = [..."abcdefg"].map((name) => `${name}.example.org`);
  const issued = await done(core.post("pki/issue/web", { common_name: names[0], alt_names: names.join() }));
  const { key_info } = (await core.list("pki/certs/detailed")).data;
  assert.deepEqual(key_info[issued.serial_number].dns_names, names);
});

test("others that came with a request for a certificate are answered first", async () => {
  const core = await withRole({ no_store: true });
  const responses: string[] = [];
  const issued = core
    .post("pki/issue/web", { common_name: "a.example.org" })
    .then(({ status }) => responses.push(`certificate: ${status}`));
  process.nextTick(() => responses.push("others"));
  await issued;
  assert.deepEqual(responses, ["others", "certificate: 200"]);
});

test("a certificate keeps the role's key usages if its key supports none of them", async () => {
  const core = await withRole({ key_usage: "KeyEncipherment" });
  const { certificate } = await done(core.post("pki/issue/web", { common_name: "a.example.org" }));
  assert.ok(extensionValue(readCertificate(certificate)?.extensions ?? [], "keyUsage"));
});

test("use_csr_values keeps the CSR's name constraints, unless the request sets others", {
  skip,
}, async () => {
  const core = await withRole();
  const csr = await signingRequest("/CN=Below", ["nameConstraints=critical,permitted;DNS:csr.example"]);
  for (const [more, expected] of [
    [{}, "csr.example"],
    [{ permitted_dns_domains: "own.example" }, "own.example"],
  ] as const) {
    const signed = await done(
      core.post("pki/root/sign-intermediate", { csr, use_csr_values: true, ...more }),
    );
    const text = await withFiles({ "ca.pem": signed.certificate }, [
      "x509",
      "-in",
      "ca.pem",
      "-noout",
      "-text",
    ]);
    assert.deepEqual(text.match(/\w+\.example/g), [expected]);
  }
});
