import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { test } from "node:test";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { atTime, done, openssl, ROOT, withFiles, withPki, withRole } from "./pki-stage.ts";

const { skip } = openssl;

/** An intermediate at `below/`, signed by the root at `pki/`. */
async function withIntermediate(core: TestCore, more: object = {}): Promise<string> {
  const { csr } = await done(
    core.post("below/intermediate/generate/internal", { common_name: "Below", key_type: "ec" }),
  );
  const signed = await done(
    core.post("pki/root/sign-intermediate", { csr, ttl: "43800h", ...more } as never),
  );
  const imported = await done(
    core.post("below/intermediate/set-signed", { certificate: signed.ca_chain.join("\n") }),
  );
  await done(core.post("below/roles/web", { key_type: "ec", allow_any_name: true }));
  return imported.imported_issuers[0];
}

test("an intermediate issues below its root, with the whole chain", { skip }, async () => {
  const core = await withPki();
  const root = await done(core.post("pki/root/generate/internal", ROOT));
  const id = await withIntermediate(core);
  assert.equal((await core.get("below/config/issuers")).data.default, id);
  const leaf = await done(core.post("below/issue/web", { common_name: "a.example" }));
  assert.deepEqual(leaf.ca_chain[1], root.certificate);
  const files = { "root.pem": root.certificate, "below.pem": leaf.issuing_ca, "leaf.pem": leaf.certificate };
  const args = [
    "verify",
    "-x509_strict",
    ...atTime(core),
    "-CAfile",
    "root.pem",
    "-untrusted",
    "below.pem",
    "leaf.pem",
  ];
  assert.match(await withFiles(files, args), /: OK/);
});

test("a CA needs a name, but no common name; its signing request needs neither", async () => {
  const core = await withPki();
  const nameless = { ...ROOT, common_name: "" };
  const rejected = await core.post("pki/root/generate/internal", nameless);
  assert.deepEqual(rejected.errors, ["a CA requires a name: set common_name or organization"]);
  const root = await done(core.post("pki/root/generate/internal", { ...nameless, organization: "Example" }));
  assert.equal(new X509Certificate(root.certificate).subject, "O=Example");
  const { csr } = await done(core.post("below/intermediate/generate/internal", { key_type: "ec" }));
  assert.equal((await core.post("pki/root/sign-intermediate", { csr })).status, 400);
  const signed = await done(core.post("pki/root/sign-intermediate", { csr, common_name: "Below" }));
  assert.equal(new X509Certificate(signed.certificate).subject, "CN=Below");
  const last = await core.post("pki/root/sign-intermediate", {
    csr,
    common_name: "Last",
    max_path_length: 0,
  });
  assert.deepEqual(
    last.warnings.map((warning) => warning.split(":")[0]),
    ["config/urls is empty", "max_path_length is 0"],
  );
  const key = await done(core.post("pki/keys/generate/exported", { key_name: "first", key_type: "ec" }));
  const again = await core.post("pki/keys/import", { key_name: "second", pem_bundle: key.private_key });
  assert.equal(again.data.key_name, "first");
  assert.match(again.warnings[0] ?? "", /its name is unchanged/);
});

test("a CA's further names are those of the parameters, or with use_csr_values those of its request", async () => {
  const core = await withPki();
  await done(core.post("pki/root/generate/internal", ROOT));
  const asked = { common_name: "Below", alt_names: "asked.example.org", key_type: "ec" };
  const { csr } = await done(core.post("below/intermediate/generate/internal", asked));
  const namesWith = async (more: object) => {
    const signed = await done(core.post("pki/root/sign-intermediate", { csr, ...more }));
    return new X509Certificate(signed.certificate).subjectAltName;
  };
  const given = { common_name: "Example Below", alt_names: "ca.example.org", ip_sans: "192.0.2.1" };
  assert.equal(await namesWith(given), "DNS:ca.example.org, IP Address:192.0.2.1");
  assert.equal(await namesWith({ common_name: "Example Below" }), undefined);
  const requested = new X509Certificate(
    (await done(core.post("pki/root/sign-intermediate", { csr, use_csr_values: true }))).certificate,
  );
  assert.equal(requested.subjectAltName, "DNS:Below, DNS:asked.example.org");
  const { certificate } = await done(
    core.post("pki/root/sign-intermediate", { csr, common_name: "Below", format: "pem_bundle" }),
  );
  assert.equal(certificate.match(/BEGIN CERTIFICATE/g).length, 2, "the new CA once, and the root");
});

test("constraints of a CA hold for those below it, and it signs nothing that clients would refuse", {
  skip,
}, async () => {
  const core = await withPki();
  const root = await done(core.post("pki/root/generate/internal", { ...ROOT, max_path_length: 1 }));
  await withIntermediate(core, {
    permitted_dns_domains: "example.org",
    excluded_dns_domains: "secret.example.org",
    permitted_ip_ranges: "10.1.2.3/8,fd00::/8",
    excluded_email_addresses: "root@example.org",
    permitted_uri_domains: ".example.org",
  });
  await done(core.post("below/roles/web", { key_type: "ec", allow_any_name: true, allowed_uri_sans: "*" }));
  const issue = (names: object) => core.post("below/issue/web", names as never);
  const good = {
    common_name: "a.example.org",
    ip_sans: "10.9.9.9,fd12::1",
    alt_names: "ann@example.org",
    uri_sans: "https://a.example.org/",
  };
  const leaf = await done(issue(good));
  const files = { "root.pem": root.certificate, "below.pem": leaf.issuing_ca, "leaf.pem": leaf.certificate };
  const chain = ["-CAfile", "root.pem", "-untrusted", "below.pem", "leaf.pem"];
  assert.match(await withFiles(files, ["verify", ...atTime(core), ...chain]), /: OK/);
  const text = await withFiles(files, ["x509", "-in", "below.pem", "-noout", "-text"]);
  assert.match(text, /Permitted:\s+DNS:example\.org\s+URI:\.example\.org\s+IP:10\.0\.0\.0\/255\.0\.0\.0/);
  assert.match(text, /Excluded:\s+DNS:secret\.example\.org\s+email:root@example\.org/);
  for (const names of [
    { common_name: "a.example.com" },
    { common_name: "a.example.com", exclude_cn_from_sans: true },
    { common_name: "x.secret.example.org" },
    { ...good, ip_sans: "192.0.2.1" },
    { ...good, alt_names: "root@example.org" },
    { ...good, uri_sans: "https://a.example.com/" },
  ]) {
    const { status, errors } = await issue(names);
    assert.equal(status, 400, JSON.stringify(names));
    assert.match(
      errors[0] ?? "",
      /name constraints of the issuer: permitted = \[example\.org, .*10\.0\.0\.0\/8/,
    );
  }
  const { csr } = await done(
    core.post("pki/intermediate/generate/internal", { common_name: "x", key_type: "ec" }),
  );
  const { errors } = await core.post("below/issuer/default/sign-intermediate", { csr });
  assert.match(errors[0] ?? "", /max_path_length = 0/);
});

test("a root is rotated, and clients of the old one trust the new one by cross-signing", {
  skip,
}, async () => {
  const core = await withRole();
  const old = (await core.get("pki/cert/ca")).data.certificate;
  assert.match((await core.post("pki/root/replace")).errors[0] ?? "", /no issuer is named next/);
  const next = await done(core.post("pki/root/rotate/internal", { ...ROOT, common_name: "Next Root" }));
  assert.equal(next.issuer_name, "next");
  const { csr } = await done(
    core.post("pki/intermediate/cross-sign", { common_name: "Next Root", key_ref: next.key_id }),
  );
  const crossed = await done(core.post("pki/root/sign-intermediate", { csr, ttl: "8000h" }));
  await done(core.post("pki/issuers/import/cert", { pem_bundle: crossed.certificate }));
  await done(core.post("pki/root/replace"));
  assert.equal((await core.get("pki/config/issuers")).data.default, next.issuer_id);
  assert.match((await core.post("pki/root/replace")).warnings[0] ?? "", /is already the default/);
  const leaf = await done(
    core.post("pki/issue/web", { common_name: "a.example.org", remove_roots_from_chain: true }),
  );
  assert.equal(leaf.issuing_ca, next.certificate);
  const files = { "old.pem": old, "chain.pem": leaf.ca_chain.join("\n"), "leaf.pem": leaf.certificate };
  const args = ["verify", ...atTime(core), "-CAfile", "old.pem", "-untrusted", "chain.pem", "leaf.pem"];
  assert.match(await withFiles(files, args), /: OK/);
});

test("another root is signed as it is, by those who may sudo", async () => {
  const core = await withPki();
  await done(core.post("pki/root/generate/internal", ROOT));
  const other = await done(core.post("below/root/generate/internal", { ...ROOT, common_name: "Other" }));
  const { certificate } = await done(
    core.post("pki/root/sign-self-issued", { certificate: other.certificate }),
  );
  const imported = await done(core.post("below/issuers/import/cert", { pem_bundle: certificate }));
  const [id] = imported.imported_issuers;
  assert.equal((await core.get(`below/issuer/${id}`)).data.key_id, other.key_id);
  const { errors } = await core.post("pki/issuer/default/sign-self-issued", { certificate });
  assert.match(errors[0] ?? "", /not self-issued/);
});

test("issuers and keys move between mounts as a bundle", async () => {
  const core = await withPki();
  const made = await done(
    core.post("pki/root/generate/exported", { ...ROOT, key_type: "rsa", key_name: "main" }),
  );
  const bundle = { pem_bundle: `${made.private_key}\n${made.certificate}` };
  const first = await done(core.post("below/config/ca", bundle));
  assert.deepEqual([first.imported_keys.length, first.imported_issuers.length], [1, 1]);
  assert.deepEqual(first.mapping, { [first.imported_issuers[0]]: first.imported_keys[0] });
  const again = await done(core.post("below/issuers/import/bundle", bundle));
  assert.deepEqual(
    [again.existing_keys, again.existing_issuers],
    [first.imported_keys, first.imported_issuers],
  );
  assert.match((await core.post("below/issuers/import/cert", bundle)).errors[0] ?? "", /private key/);
  await done(core.post("below/roles/any", { key_type: "ec", allow_any_name: true }));
  const leaf = await done(core.post("below/issue/any", { common_name: "a.example" }));
  assert.equal(leaf.issuing_ca, made.certificate);
});

test("a bundle is read as people have it, and a damaged one is refused whole", { skip }, async () => {
  const core = await withPki();
  const root = await done(core.post("pki/root/generate/exported", { ...ROOT, key_type: "rsa" }));
  const { csr, private_key: key } = await done(
    core.post("pki/intermediate/generate/exported", { common_name: "Below", key_type: "ec" }),
  );
  const { certificate: below } = await done(core.post("pki/root/sign-intermediate", { csr }));
  const described = await withFiles({ "ca.pem": below }, ["x509", "-in", "ca.pem", "-text"]);
  const bundle = `Bag Attributes\n  friendlyName: ca\n${root.certificate}\n${described}\n${key}\n`;
  const encrypted = await withFiles({ "key.pem": root.private_key }, [
    ...["rsa", "-in", "key.pem", "-traditional", "-aes128", "-passout", "pass:for-tests"],
  ]);
  const p7 = await withFiles({ "ca.pem": below }, ["crl2pkcs7", "-nocrl", "-certfile", "ca.pem"]);
  for (const [pem_bundle, reason] of [
    [`${below}\n${encrypted}`, /encrypted: remove its passphrase/],
    [`${root.certificate}\n${below.replace(/\n-----END/, "*\n-----END")}`, /block 2 of the PEM is corrupt/],
    [p7, /openssl pkcs7 -print_certs/],
    [csr, /CSR/],
    ["ca.pem", /not DER or a file name/],
  ] as const) {
    assert.match((await core.post("below/config/ca", { pem_bundle })).errors[0] ?? "", reason);
  }
  assert.equal((await core.list("below/issuers")).status, 404);
  const imported = await done(core.post("below/config/ca", { pem_bundle: bundle.replaceAll("\n", "\r\n") }));
  const [rootId, belowId] = imported.imported_issuers;
  assert.deepEqual(Object.values(imported.mapping), ["", imported.imported_keys[0]]);
  // The root came first, but cannot sign here.
  assert.equal((await core.get("below/config/issuers")).data.default, belowId);
  assert.deepEqual((await core.get(`below/issuer/${belowId}`)).data.ca_chain.length, 2);
  assert.notEqual(rootId, belowId);
});

test("a revoked issuer never issues again, and none does what its certificate does not allow", async () => {
  const core = await withRole();
  const { errors } = await core.post("pki/issuer/default", { usage: "issuing-certificates,crl-signing" });
  assert.deepEqual(errors, []);
  await done(core.post("pki/issuer/default/revoke"));
  const change = (method: "PATCH" | "POST", body: object) =>
    core.request({ method, path: "pki/issuer/default", body: body as never });
  for (const method of ["PATCH", "POST"] as const) {
    const rejected = await change(method, { usage: "issuing-certificates" });
    assert.match(rejected.errors[0] ?? "", /the issuer is revoked/);
    const { usage } = await done(change(method, { issuer_name: "old" }));
    assert.equal(usage.includes("issuing-certificates"), false);
  }
  assert.equal((await core.post("pki/issue/web", { common_name: "a.example.org" })).status, 400);
});

test("a patch keeps the algorithm of revocation lists, a whole update without one resets it", async () => {
  const core = await withRole();
  const change = async (method: "PATCH" | "POST", body: object) => {
    const response = core.request({ method, path: "pki/issuer/default", body: body as never });
    return (await done(response)).revocation_signature_algorithm;
  };
  const algorithm = "ECDSAWithSHA512";
  assert.equal(await change("POST", { revocation_signature_algorithm: algorithm }), algorithm);
  assert.equal(await change("PATCH", { issuer_name: "main" }), algorithm);
  assert.equal(await change("POST", { issuer_name: "main" }), "");
});

test("issuers and keys are named, renamed and deleted", async () => {
  const core = await withPki();
  const one = await done(
    core.post("pki/root/generate/internal", { ...ROOT, issuer_name: "one", key_name: "k" }),
  );
  const two = await done(
    core.post("pki/root/generate/existing", { common_name: "Two", key_ref: "k", issuer_name: "two" }),
  );
  assert.equal(two.key_id, one.key_id);
  assert.deepEqual((await core.post("pki/issuer/two", { issuer_name: "one" })).errors, [
    "issuer_name is already in use",
  ]);
  assert.equal((await done(core.post("pki/issuer/two", { issuer_name: "b" }))).issuer_name, "b");
  assert.match((await core.delete("pki/key/k")).errors[0] ?? "", /2 issuers use this key/);
  assert.equal((await core.delete("pki/issuer/one")).warnings.length, 1);
  const any = { key_type: "ec", allow_any_name: true };
  await done(core.post("pki/roles/of-b", { ...any, issuer_ref: "b" }));
  assert.match(
    (await core.post("pki/issuer/b", { issuer_name: "c" })).warnings[0] ?? "",
    /^1 roles can no longer sign.*: of-b$/,
  );
  await done(core.post("pki/issuer/c", { issuer_name: "b" }));
  await done(core.post("pki/roles/any", any));
  assert.match(
    (await core.post("pki/issue/any", { common_name: "a.example" })).errors[0] ?? "",
    /no default issuer/,
  );
  assert.equal((await core.post("pki/issuer/b/issue/any", { common_name: "a.example" })).status, 200);
  await done(core.request({ method: "PATCH", path: "pki/issuer/b", body: { usage: "crl-signing" } }));
  const { errors } = await core.post("pki/issuer/b/issue/any", { common_name: "a.example" });
  assert.match(errors[0] ?? "", /its usage lacks issuing-certificates/);
  await done(core.delete("pki/root"));
  assert.equal((await core.list("pki/keys")).status, 404);
});

test("certificates name the addresses of their issuer", { skip }, async () => {
  const core = await withRole();
  await done(
    core.post("pki/config/cluster", {
      path: "https://v.example/v1/pki",
      aia_path: "http://v.example/v1/pki",
    }),
  );
  await done(
    core.post("pki/config/urls", {
      issuing_certificates: "{{cluster_aia_path}}/issuer/{{issuer_id}}/der",
      crl_distribution_points: "{{cluster_aia_path}}/issuer/{{issuer_id}}/crl/der",
      ocsp_servers: "{{cluster_path}}/ocsp",
      enable_templating: true,
    }),
  );
  const { certificate } = await done(core.post("pki/issue/web", { common_name: "a.example.org" }));
  const text = await withFiles({ "leaf.pem": certificate }, ["x509", "-in", "leaf.pem", "-noout", "-text"]);
  const id = (await core.get("pki/config/issuers")).data.default;
  assert.ok(text.includes(`CA Issuers - URI:http://v.example/v1/pki/issuer/${id}/der`));
  assert.ok(text.includes("OCSP - URI:https://v.example/v1/pki/ocsp"));
  assert.ok(text.includes(`URI:http://v.example/v1/pki/issuer/${id}/crl/der`));
});

test("a mount has keys of all types side by side", async () => {
  const core = await withPki();
  const types = ["ec", "rsa", "ed25519", "ec", "rsa"];
  for (const key_type of types) await done(core.post("pki/root/generate/internal", { ...ROOT, key_type }));
  // Another thread has none of the keys open yet.
  const other = core.anotherThread();
  const { csr } = await done(other.post("pki/intermediate/generate/internal", { common_name: "Below" }));
  const { certificate } = await done(other.post("pki/root/sign-intermediate", { csr }));
  const imported = await done(other.post("pki/intermediate/set-signed", { certificate }));
  assert.notEqual(Object.values(imported.mapping)[0], "");
  assert.equal((await other.list("pki/keys")).data.keys.length, types.length + 1);
});

test("who reads a deleted issuer is told so in Vault's words, by which Terraform makes it anew", async () => {
  const core = await withRole();
  const [id] = (await core.list("pki/issuers")).data.keys;
  await core.request({ method: "DELETE", path: `pki/issuer/${id}` });
  for (const path of [`pki/issuer/${id}`, `pki/issuer/${id}/json`, `pki/issuer/${id}/pem`]) {
    const { status, errors } = await core.get(path);
    assert.equal(status, 500);
    assert.match(errors[0] ?? "", /unable to find PKI issuer for reference/);
  }
});

test("a CA below may outlive its issuer, unless the issuer's rule is to hold", async () => {
  const core = await withPki();
  await done(core.post("pki/root/generate/internal", { ...ROOT, ttl: "3h" }));
  const asked = { common_name: "Below", key_type: "ec" };
  const { csr } = await done(core.post("below/intermediate/generate/internal", asked));
  const sign = (more: object) => core.post("pki/root/sign-intermediate", { csr, ttl: "50h", ...more });
  assert.equal((await sign({})).status, 200);
  const enforced = { enforce_leaf_not_after_behavior: true };
  assert.match(`${(await sign(enforced)).errors}`, /beyond the expiration of the CA certificate/);
  await done(core.post("pki/issuer/default", { leaf_not_after_behavior: "truncate" }));
  const { expiration } = await done(sign(enforced));
  assert.ok(expiration * 1000 <= core.clock.wallMs() + 3 * 3_600_000);
  await done(core.post("pki/issuer/default", { leaf_not_after_behavior: "always_enforce_err" }));
  assert.match(`${(await sign({})).errors}`, /beyond the expiration of the CA certificate/);
});

test("a request says which key usages it wants, if it was told to", { skip }, async () => {
  const core = await withPki();
  const textOf = async (more: object) => {
    const asked = { common_name: "Below", key_type: "ec", ...more };
    const { csr } = await done(core.post("below/intermediate/generate/internal", asked));
    return execFileSync("openssl", ["req", "-noout", "-text"], { input: csr, encoding: "utf8" });
  };
  assert.match(
    await textOf({ key_usage: "CertSign,CRLSign" }),
    /Key Usage: critical\s+Certificate Sign, CRL Sign/,
  );
  assert.doesNotMatch(await textOf({}), /Key Usage/);
});

test("deleting an issuer names only the roles that the caller may read", async () => {
  const policies = { ca: { "pki/issuer/*": ["delete"], "pki/roles/web": ["read"] } } as const;
  const core = await withRole({}, { policies });
  const { issuer_id } = await done(core.post("pki/issuer/default", { issuer_name: "root" }));
  for (const name of ["web", "hidden"]) await done(core.post(`pki/roles/${name}`, { issuer_ref: issuer_id }));
  const token = (await core.post("auth/token/create", { policies: ["ca"] })).auth.client_token;
  const { warnings } = await core.delete("pki/issuer/root", token);
  assert.match(warnings[0] ?? "", /^2 roles can no longer sign.*: web$/);
});
