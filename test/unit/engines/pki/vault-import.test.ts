// The CA of a Vault, with the records that it stores.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { accountById, writeAccount } from "#engines/pki/acme/accounts.ts";
import { pkiEngine } from "#engines/pki/pki-engine.ts";
import { findRevocation } from "#engines/pki/revocation/revoked.ts";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import { readRevocationList } from "#lib/crypto/x509/read-revocation-list.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";
import { imported } from "#test/imported-mount.ts";
import { done, ROOT, withPki } from "./pki-stage.ts";

const HOUR_NS = 3600 * 1e9;

test("certificates that were revoked before the move are in the first revocation list", async () => {
  const old = await withPki();
  const root = await done(old.post("pki/root/generate/exported", ROOT));
  await done(old.post("pki/roles/any", { allow_any_name: true, key_type: "ec" }));
  const { certificate, serial_number } = await done(old.post("pki/issue/any", { common_name: "a" }));
  const { core, mount } = await imported(pkiEngine, {
    "config/key/key-1": { id: "key-1", name: "", private_key: root.private_key },
    "config/issuer/issuer-1": { key_id: "key-1", certificate: root.certificate, usage: 15 },
    "config/issuers": { default: "issuer-1" },
    "config/crl": { auto_rebuild: true, auto_rebuild_grace_period: "8h", expiry: "48h", enable_delta: true },
    "acme/accounts/kid-1": {
      status: "valid",
      jwk: Buffer.from('{"kty":"OKP","crv":"Ed25519","x":"AAAA"}').toString("base64"),
      "acme-directory": "acme/",
    },
    "acme/accounts/kid-1/orders/order-1": { "order-id": "order-1", "account-id": "kid-1", status: "valid" },
    "config/auto-tidy": {
      enabled: true,
      tidy_cert_store: true,
      interval_duration: 24 * HOUR_NS,
      pause_duration: 1e9,
    },
    [`revoked/${serial_number.replaceAll(":", "-")}`]: {
      certificate_bytes:
        readCertificate(certificate)?.der &&
        Buffer.from(readCertificate(certificate)?.der ?? []).toString("base64"),
      revocation_time: 1_798_034_893,
      issuer_id: "issuer-1",
    },
  });
  const listed = async () => [...(readRevocationList((await core.get("old/crl")).body)?.entries() ?? [])];
  assert.equal((await listed()).length, 1);

  // A later import replaces them, when lists have long kept their content.
  core.clock.advanceSeconds(300);
  await done(core.get("old/crl/rotate"));
  assert.equal((await listed()).length, 1);
  await mount.change(({ storage }) => {
    const { caId, entry } = findRevocation(storage, serial_number.replaceAll(":", "")) ?? {};
    storage.delete(`crl/${caId}/${entry}`);
  });
  await pkiEngine.vaultImport?.fill(mount);
  assert.equal((await listed()).length, 1);
  assert.equal((await core.get("old/config/auto-tidy")).data.pause_duration, "1s");
});

test("a mount whose default issuer was deleted has none after the move", async () => {
  const old = await withPki();
  const { certificate } = await done(old.post("pki/root/generate/internal", ROOT));
  const { core } = await imported(pkiEngine, {
    "config/issuer/issuer-1": { key_id: "", certificate, usage: 15 },
    "config/issuers": { default: "", default_follows_latest_issuer: false },
  });
  assert.equal((await core.get("old/config/issuers")).data.default, "");
  assert.deepEqual((await core.list("old/issuers")).data.keys, ["issuer-1"]);
});

test("an imported intermediate has its chain, even if its root is imported after it", async () => {
  const root = await TestAuthority.root();
  const pems = [(await root.intermediate("CN=below")).own.pem, root.own.pem];
  const { core } = await imported(pkiEngine, {
    "config/issuer/a": { certificate: pems[0], usage: 1 },
    "config/issuer/b": { certificate: pems[1], usage: 1 },
  });
  const { ca_chain } = await done(core.get("old/issuer/a"));
  assert.deepEqual(
    ca_chain.map((pem: string) => pem.trim()),
    pems,
  );
});

test("an issuer with always_enforce_err signs no CA that outlives it", async () => {
  const old = await withPki();
  const root = await done(old.post("pki/root/generate/exported", { ...ROOT, ttl: "3h" }));
  const { csr } = await done(
    old.post("below/intermediate/generate/internal", { common_name: "Below", key_type: "ec" }),
  );
  const { core } = await imported(pkiEngine, {
    "config/key/k": { private_key: root.private_key },
    "config/issuer/i": { key_id: "k", certificate: root.certificate, usage: 15, not_after_behavior: 3 },
    "config/issuers": { default: "i" },
  });
  const sign = (ttl: string) => core.post("old/root/sign-intermediate", { csr, ttl });
  assert.match(String((await sign("50h")).errors), /beyond the expiration of the CA certificate/);
  await done(sign("1h"));
});

test("an unknown leaf_not_after_behavior stops the import", async () => {
  const { own } = await TestAuthority.root();
  const records = { "config/issuer/i": { certificate: own.pem, usage: 1, not_after_behavior: 4 } };
  await assert.rejects(imported(pkiEngine, records));
});

test("a legacy CA bundle is imported only if the old server has not converted it", async () => {
  const old = await withPki();
  const { private_key, certificate } = await done(old.post("pki/root/generate/exported", ROOT));
  const legacy = { "config/ca_bundle": { private_key, certificate } };
  const log = { hash: createHash("sha256").update(certificate).digest("hex") };
  const statuses = [];
  for (const records of [legacy, { ...legacy, "config/legacyMigrationBundleLog": log }])
    statuses.push((await (await imported(pkiEngine, records)).core.get("old/issuer/default")).status < 300);
  assert.deepEqual(statuses, [true, false]);
});

test("a revoked issuer is in its CA's CRL, even if the old server has no revocation record for it", async () => {
  const old = await withPki();
  const root = await done(old.post("pki/root/generate/exported", ROOT));
  const { csr } = await done(
    old.post("below/intermediate/generate/internal", { common_name: "Below", key_type: "ec" }),
  );
  const { certificate } = await done(old.post("pki/root/sign-intermediate", { csr, ttl: "1h" }));
  const revoked = { revoked: true, revocation_time: 1_798_034_893, usage: 13 };
  const { core } = await imported(pkiEngine, {
    "config/key/k": { private_key: root.private_key },
    "config/issuer/below": { certificate, ...revoked },
    "config/issuer/root": { key_id: "k", certificate: root.certificate, ...revoked },
    "config/issuers": { default: "root" },
  });
  const list = readRevocationList((await core.get("old/crl")).body);
  assert.equal([...(list?.entries() ?? [])].length, 1, "the root is not in its own CRL");
});

test("an ACME account that was deactivated here stays deactivated in a repeated import", async () => {
  const jwk = Buffer.from('{"kty":"OKP","crv":"Ed25519","x":"AAAA"}').toString("base64");
  const records = { "acme/accounts/kid-1": { status: "valid", jwk } };
  const { mount, again } = await imported(pkiEngine, records);
  const read = () => mount.change(({ storage }) => accountById(storage, "kid-1"));
  const account = await read();
  assert.ok(account);
  await mount.change(({ storage }) => writeAccount(storage, { ...account, status: "deactivated" }));
  const kept = await pkiEngine.vaultImport?.keepLocalItems?.(mount.change);
  await again(records);
  await kept?.finish();
  assert.equal((await read())?.status, "deactivated");
});

test("an obsolete permission that is off in an old role is not passed on as an unknown field", async (t) => {
  const { mount, again } = await imported(pkiEngine, {});
  const write = t.mock.method(mount, "write");
  await again({ "role/web": { allow_any_name: true, AllowExpirationPastCA: false } });
  const role = write.mock.calls.find(({ arguments: [path] }) => path === "roles/web");
  assert.ok(role && !("AllowExpirationPastCA" in role.arguments[1]));
});

test("a role keeps the TTLs of its legacy fields", async () => {
  const { core } = await imported(pkiEngine, {
    "role/web": { lease: "1h", lease_max: "2h", ttl: "", max_ttl: "", ttl_duration: 0, max_ttl_duration: 0 },
  });
  const { ttl, max_ttl } = await done(core.get("old/roles/web"));
  assert.deepEqual([ttl, max_ttl], [3600, 7200]);
});

test("usages and domains that have no effect in Vault are dropped", async () => {
  const { core, left } = await imported(pkiEngine, {
    "role/web": {
      key_usage_list: ["DigitalSignature", "KeyCertSign", "NonRepudiation"],
      extended_key_usage_list: ["ExtKeyUsageAny", "TimeStamping"],
      allowed_domains_list: ["bücher.example", "example.org"],
    },
  });
  const { data } = await core.get("old/roles/web");
  assert.deepEqual(
    [data.key_usage, data.ext_key_usage, data.allowed_domains, left.length],
    [["DigitalSignature"], ["TimeStamping"], ["example.org"], 3],
  );
});

test("requests cannot backdate the certificates of an imported role", async () => {
  const root = await done((await withPki()).post("pki/root/generate/exported", ROOT));
  const role = { allow_any_name: true, key_type: "ec" };
  const { core } = await imported(pkiEngine, {
    "config/ca_bundle": { private_key: root.private_key, certificate: root.certificate },
    "role/vault": role,
    "role/openbao": { ...role, not_before: "", not_before_bound: "permit" },
  });
  const request = { common_name: "a", key_type: "ec" };
  const { csr } = await done(core.post("old/intermediate/generate/internal", request));
  const statuses = [];
  for (const path of ["sign/vault", "sign-verbatim/vault", "sign/openbao"])
    statuses.push((await core.post(`old/${path}`, { csr, not_before: "2001-01-01T00:00:00Z" })).status);
  assert.deepEqual(statuses, [400, 400, 400]);
});

test("ACME cannot use an imported role with no_store", async () => {
  for (const [allowed_roles, no_store, expected] of [
    [["*"], false, ["*"]],
    [["*"], true, ["web"]],
    [["short"], true, []],
  ] as const) {
    const { core } = await imported(pkiEngine, {
      "role/short": { no_store },
      "role/web": {},
      "config/acme": {
        enabled: true,
        allowed_roles,
        "allowed_issuers=": ["*"],
        eab_policy_name: "not-required",
      },
    });
    assert.deepEqual((await core.get("old/config/acme")).data.allowed_roles, expected);
  }
});

test("a Vault role for any key type only signs", async () => {
  for (const [serverVersion, expected] of [
    ["vault-2.0.1", /require_csr/],
    ["openbao-2.6.2", /issuer/],
  ] as const) {
    const { core } = await imported(pkiEngine, { "role/any": { key_type: "any" } }, { serverVersion });
    assert.match((await core.post("old/issue/any", { key_type: "ec" })).errors.join(), expected);
  }
});

test("usages that only Vault 2 knows are dropped from a role of Vault 1 or OpenBao", async () => {
  const role = {
    key_usage_list: ["KeyUsageCertSign", "DigitalSignature"],
    extended_key_usage_list: ["MicrosoftKernelCodeSigning"],
  };
  for (const [serverVersion, expected] of [
    ["vault-1.19.0", [["DigitalSignature"], []]],
    ["openbao-2.6.2", [["DigitalSignature"], []]],
    ["vault-2.0.1", Object.values(role)],
  ] as const) {
    const { core } = await imported(pkiEngine, { "role/web": role }, { serverVersion });
    const { data } = await core.get("old/roles/web");
    assert.deepEqual([data.key_usage, data.ext_key_usage], expected);
  }
});

test("CEL roles are skipped", async () => {
  const validation_program = { expression: "ValidationOutput{}" };
  const { core, left } = await imported(pkiEngine, { "cel/role/web": { validation_program } });
  assert.deepEqual(left, ["the CEL role web"]);
  assert.equal((await core.get("old/cel/roles/web")).status, 404);
});
