import assert from "node:assert/strict";
import { test } from "node:test";
import { type ExportItem, put, sendWrite } from "#apps/cli/commands/export/export-item.ts";
import { exportedData } from "#apps/cli/commands/export/exported-data.ts";
import { parseJson } from "#lib/client/json-text.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { done, ROOT, withPki } from "../../../engines/pki/pki-stage.ts";

test("export rejects an -only path that is not a mount", async () => {
  const client = { read: async () => ({ data: { "a/": { type: "kv" } } }) } as unknown as VaultClient;
  await assert.rejects(exportedData({ source: client, target: client }, ["a/,b/"]).next(), {
    name: "CliError",
    message: /no secrets engine at a\/,b\//,
  });
});

/** Responds to reads and lists from a table. */
function serverWith(responses: Readonly<Record<string, object>>): VaultClient {
  const read = async (path: string) => ({ data: responses[path] });
  const client = { read, list: read, with: () => client };
  return client as unknown as VaultClient;
}

async function sourceWithAllKeyTypes(): Promise<VaultClient> {
  const pki = await withPki();
  const root = (key_type: string) => done(pki.post("pki/root/generate/internal", { ...ROOT, key_type }));
  const types = ["ed25519", "hmac", "ml-dsa", "mldsa-44", "xchacha20-poly1305"];
  const settings = { exportable: true, allow_plaintext_backup: true };
  return serverWith({
    "sys/mounts": { "t/": { type: "transit" }, "p/": { type: "pki" } },
    "t/keys": { keys: types },
    ...Object.fromEntries(types.map((type) => [`t/keys/${type}`, { type, ...settings }])),
    "p/issuers": { keys: ["ec", "pq"] },
    "p/issuer/ec": { certificate: (await root("ec")).certificate },
    "p/issuer/pq": { certificate: (await root("mldsa")).certificate },
    "p/roles": { keys: ["rsa", "device"] },
    "p/roles/rsa": { key_type: "rsa" },
    "p/roles/device": { key_type: "mldsa" },
  });
}

const ML_DSA = ["t/ml-dsa", "t/mldsa-44", "p/pq", "p/device"];

for (const [product, status, skipped] of [
  ["Vault 2.0", { version: "2.0.1", enterprise: false }, [...ML_DSA, "t/xchacha20-poly1305"]],
  ["Vault 1.14", { version: "1.14.0" }, [...ML_DSA, "t/xchacha20-poly1305"]],
  ["OpenBao 2.6", { version: "2.6.2" }, [...ML_DSA, "t/hmac"]],
  ["OpenBao 2.10", { version: "2.10.0" }, ["t/hmac"]],
  ["Coffer", { version: "1.21.4", enterprise: false, coffer_version: "0.7.0" }, []],
] as const)
  test(`export skips only the key types that ${product} cannot use`, async () => {
    const target = serverWith({ "sys/seal-status": status, "sys/health": status });
    const items = await Array.fromAsync(exportedData({ source: await sourceWithAllKeyTypes(), target }, []));
    const names = items.filter(({ writes }) => !writes).map(({ what }) => what.split(" ").at(-1));
    assert.deepEqual(names.toSorted(), skipped.toSorted());
  });

const RULES: Readonly<Record<string, string>> = {
  plain: 'capabilities = ["read"], comment = "scan, control_group"',
  scan: 'capabilities = ["scan"]',
  filter: 'capabilities = ["list"], list_scan_response_keys_filter_path = "{{ .key }}"',
  pages: 'capabilities = ["list"], pagination_limit = 5',
  recover: 'capabilities = ["recover"]',
  events: 'capabilities = ["read"], subscribe_event_types = ["*"]',
  approval: 'capabilities = ["read"], control_group = { ttl = "1h" }',
  scanFilter: 'capabilities = ["scan"], list_scan_response_keys_filter_path = "{{ .key }}"',
  denyFilter: 'capabilities = ["deny"], list_scan_response_keys_filter_path = "{{ .key }}"',
  legacyFilter: 'policy = "read", list_scan_response_keys_filter_path = "{{ .key }}"',
  emptyFilter: 'capabilities = ["read"], list_scan_response_keys_filter_path = ""',
};
const MORE_FILTERS = ["scanFilter", "denyFilter", "legacyFilter", "emptyFilter"];

for (const [product, status, skipped] of [
  [
    "Vault",
    { version: "2.0.1", enterprise: false },
    ["scan", "filter", "pages", "approval", ...MORE_FILTERS],
  ],
  ["Vault Enterprise", { version: "1.14.0+ent" }, ["scan", "filter", "pages", ...MORE_FILTERS]],
  ["OpenBao 2.6", { version: "2.6.2" }, ["recover", "events", "approval", "scanFilter"]],
  ["OpenBao 2.7", { version: "2.7.0" }, ["recover", "events", "approval", "scanFilter"]],
  ["Coffer", { coffer_version: "0.7.0" }, []],
] as const)
  test(`export skips only the policies that ${product} does not support`, async () => {
    const policies = Object.entries(RULES).map(([name, rule]) => [
      `sys/policies/acl/${name}`,
      { policy: `path "a/*" { ${rule} }` },
    ]);
    const names = { "sys/policies/acl": { keys: Object.keys(RULES) } };
    const source = serverWith({ ...names, ...Object.fromEntries(policies) });
    const target = serverWith({ "sys/seal-status": status, "sys/health": status });
    const items = await Array.fromAsync(exportedData({ source, target }, []));
    assert.deepEqual(
      items.filter(({ writes }) => !writes).map(({ what }) => what.split(" ").at(-1)),
      skipped,
    );
  });

test("an exported PKI role can be written to Coffer", async () => {
  const pki = await withPki();
  const role = await done(pki.post("pki/roles/web", { allowed_domains: ["example.org"] }));
  const source = serverWith({
    "sys/mounts": { "pki/": { type: "pki" } },
    "pki/roles": { keys: ["copy"] },
    "pki/roles/copy": role,
  });
  const items = await Array.fromAsync(exportedData({ source, target: serverWith({}) }, ["pki/"]));
  const writes = items.at(-1)?.writes;
  assert.ok(Array.isArray(writes));
  assert.deepEqual(await done(pki.post(writes[0].path, writes[0].json)), role);
});

function exportOfExistingMount(
  source: Readonly<Record<string, object>>,
  target: Readonly<Record<string, object>>,
): Promise<ExportItem[]> {
  const mounts = { "sys/mounts": { "kv/": { type: "kv", options: { version: "2" } } } };
  const servers = {
    source: serverWith({ ...mounts, ...source }),
    target: serverWith({ ...mounts, ...target }),
  };
  return Array.fromAsync(exportedData(servers, ["kv/"]));
}

test("export raises max_versions of an existing mount, and never lowers it", async () => {
  const many = { "kv/config": { max_versions: 30 } };
  const [raised] = await exportOfExistingMount(many, {});
  assert.deepEqual(raised?.writes, [{ method: "PUT", path: "kv/config", json: { max_versions: 30 } }]);
  assert.deepEqual(await exportOfExistingMount({ "kv/config": { max_versions: 2 } }, many), []);
});

test("export lists the other settings of an existing mount as not exported", async () => {
  const [item] = await exportOfExistingMount({ "kv/config": { cas_required: true } }, {});
  assert.match(item?.reason ?? "", /set cas_required manually/);
});

test("export writes changed metadata of a secret whose value is unchanged", async () => {
  const secret = (metadata: object): Record<string, object> => ({
    "kv/metadata/": { keys: ["db"] },
    "kv/metadata/db": { versions: { 1: {} }, max_versions: 5, ...metadata },
    "kv/data/db": { data: { password: "same" } },
  });
  const [item] = await exportOfExistingMount(secret({ cas_required: true, custom_metadata: {} }), secret({}));
  assert.deepEqual(item?.writes, [{ method: "PUT", path: "kv/metadata/db", json: { cas_required: true } }]);
});

/** Responses for the secret `kv/db`, whose versions all have `value`. `undefined`: they are deleted. */
function secretWith(count: number, value: string | undefined, metadata: object = {}): Record<string, object> {
  const versions = Object.fromEntries(Array.from({ length: count }, (_, at) => [at + 1, {}]));
  return {
    "kv/metadata/": { keys: ["db"] },
    "kv/metadata/db": { versions, current_version: count, ...metadata },
    "kv/data/db": { data: value && { value } },
  };
}

for (const [limit, source, target, needed] of [
  ["the default limit", secretWith(10, "new"), secretWith(1, "own"), 11],
  ["the secret's limit", secretWith(4, "new"), secretWith(1, "own", { max_versions: 2 }), 10],
  [
    "the mount's limit",
    { ...secretWith(2, "new"), "kv/config": { max_versions: 2 } },
    { ...secretWith(1, "own"), "kv/config": { max_versions: 2 } },
    3,
  ],
] as const)
  test(`export raises max_versions if ${limit} would delete the target's versions`, async () => {
    const writes = (await exportOfExistingMount(source, target))[0]?.writes;
    assert.ok(Array.isArray(writes));
    assert.deepEqual(writes[0], { method: "PUT", path: "kv/metadata/db", json: { max_versions: needed } });
  });

test("export omits a secret's max_versions below that of the target mount", async () => {
  const config = { "kv/config": { max_versions: 5 } };
  const source = { ...secretWith(1, "same", { max_versions: 2 }), ...config };
  assert.deepEqual(await exportOfExistingMount(source, { ...secretWith(1, "same"), ...config }), []);
});

test("export never lowers max_versions of an existing secret", async () => {
  const source = secretWith(1, "same", { max_versions: 1 });
  assert.deepEqual(await exportOfExistingMount(source, secretWith(3, "same")), []);
});

function parametersOf(item: ExportItem | undefined): object {
  assert.ok(Array.isArray(item?.writes));
  return item.writes[0].json;
}

function exportOfExistingRole(role: object, there: object): Promise<ExportItem[]> {
  const shared = { "sys/mounts": { "pki/": { type: "pki" } }, "pki/roles": { keys: ["web"] } };
  const servers = {
    source: serverWith({ ...shared, "pki/roles/web": role }),
    target: serverWith({ ...shared, "pki/roles/web": there }),
  };
  return Array.fromAsync(exportedData(servers, ["pki/"]));
}

test("export lists a PKI role that it replaces", async () => {
  const [item] = await exportOfExistingRole({ allow_any_name: true }, { allow_any_name: false });
  assert.equal(item?.replaces, "different settings");
});

test("export keeps the issuer of a PKI role that it replaces", async () => {
  const [item] = await exportOfExistingRole({ ttl: 1, issuer_ref: "a" }, { ttl: 2, issuer_ref: "b" });
  assert.deepEqual(parametersOf(item), { ttl: 1, issuer_ref: "b" });
});

test("export skips a PKI role whose settings the target already has", async () => {
  const role = { ttl: 1, signature_bits: 0, not_after_bound: "permit", ou: [] };
  const there = { ttl: 1, signature_bits: 256, ou: null, issuer_ref: "b" };
  assert.deepEqual(await exportOfExistingRole(role, there), []);
});

test("export resumes a secret whose newest version is deleted", async () => {
  const [item] = await exportOfExistingMount(secretWith(3, undefined), secretWith(0, undefined));
  assert.equal(item?.earlierVersions, 2);
});

const VAULT = { "sys/health": { version: "2.0.1", enterprise: false } };
const TEMPORARY = { policy: 'path "a" { capabilities = ["read"] }', expiration: "2099-01-01T00:00:00.000Z" };

function exportOfPolicy(policy: object, there: Readonly<Record<string, object>>): Promise<ExportItem[]> {
  const names = { "sys/policies/acl": { keys: ["p"] } };
  const source = serverWith({ ...names, "sys/policies/acl/p": policy });
  return Array.fromAsync(exportedData({ source, target: serverWith({ ...names, ...there }) }, []));
}

test("export writes a policy's settings even if the target has the same rules", async () => {
  const json = { ...TEMPORARY, allow_slashes_in_identity_templates: true };
  const there = { "sys/health": { version: "2.7.2" }, "sys/policies/acl/p": { policy: json.policy } };
  const [item] = await exportOfPolicy(json, there);
  assert.deepEqual(parametersOf(item), json);
});

for (const [version, isSkipped] of [
  ["1.20.4", false],
  ["1.21.0", true],
] as const)
  test(`export ${isSkipped ? "skips" : "writes"} a policy with exact matching for Vault ${version}`, async () => {
    const policy = { policy: TEMPORARY.policy, exact_allowed_parameters: true };
    const [item] = await exportOfPolicy(policy, { "sys/health": { version, enterprise: false } });
    assert.equal(/exact_allowed_parameters/.test(item?.reason ?? ""), isSkipped);
  });

test("export skips an expiring policy that would be permanent on the target", async () => {
  const [item] = await exportOfPolicy(TEMPORARY, VAULT);
  assert.match(item?.reason ?? "", /does not support Coffer's expiration/);
});

test("export skips a PKI role whose restrictions the target would ignore", async () => {
  const source = serverWith({
    "sys/mounts": { "pki/": { type: "pki" } },
    "pki/roles": { keys: ["web"] },
    "pki/roles/web": {
      allowed_ip_sans_cidr: ["10.0.0.0/8"],
      not_after_bound: "forbid",
      not_before: "2099-01-01T00:00:00Z",
    },
  });
  const items = await Array.fromAsync(exportedData({ source, target: serverWith(VAULT) }, []));
  assert.match(items.at(-1)?.reason ?? "", /allowed_ip_sans_cidr, not_after_bound, not_before/);
});

test("export keeps the maximum lease TTL of a mount that it enables", async () => {
  const source = serverWith({ "sys/mounts": { "pki/": { type: "pki", config: { max_lease_ttl: 60 } } } });
  const [item] = await Array.fromAsync(exportedData({ source, target: serverWith({}) }, []));
  assert.ok(Array.isArray(item?.writes));
  assert.deepEqual(item.writes[0].json.config, { max_lease_ttl: "60s" });
});

test("export retries a write while the target initializes a KV v2 mount", async (t) => {
  const envelope = t.mock.fn(async () => {});
  envelope.mock.mockImplementationOnce(async () => {
    throw new Error("Upgrading from non-versioned to versioned data.");
  });
  await sendWrite({ envelope } as unknown as VaultClient, put("kv/data/a", {}), async () => {});
  assert.equal(envelope.mock.callCount(), 2);
});

test("export skips a soft-deleted transit key", async () => {
  const source = serverWith({
    "sys/mounts": { "t/": { type: "transit" } },
    "t/keys": { keys: ["old"] },
    "t/keys/old": { exportable: true, allow_plaintext_backup: true, soft_deleted: true },
  });
  const items = await Array.fromAsync(exportedData({ source, target: serverWith({}) }, []));
  assert.equal(items.at(-1)?.reason, "it is soft-deleted");
});

test("export tunes a default lease TTL that may exceed the target's system maximum", async () => {
  const source = serverWith({ "sys/mounts": { "pki/": { type: "pki", config: { default_lease_ttl: 60 } } } });
  const [item] = await Array.fromAsync(exportedData({ source, target: serverWith({}) }, []));
  assert.ok(Array.isArray(item?.writes));
  assert.deepEqual(item.writes[1], put("sys/mounts/pki/tune", { default_lease_ttl: "60s" }));
});

test("export omits the role fields that only Coffer has, if they are unset", async () => {
  const [item] = await exportOfExistingRole(
    { ttl: 1, allow_token_displayname: false, require_csr: false },
    { ttl: 2 },
  );
  assert.deepEqual(parametersOf(item), { ttl: 1, issuer_ref: "default" });
});

test("export replaces a policy with cas_required, and keeps that setting", async () => {
  const there = { "sys/policies/acl/p": { policy: "#", cas_required: true, version: 3 } };
  const [item] = await exportOfPolicy({ policy: TEMPORARY.policy }, there);
  assert.deepEqual(parametersOf(item), { policy: TEMPORARY.policy, cas_required: true, cas: 3 });
});

for (const [value, isSkipped] of [
  ["name", true],
  ["metadata.team", true],
  ["id", false],
] as const)
  test(`export to Vault ${isSkipped ? "skips" : "writes"} a template with an entity's ${value}`, async () => {
    const policy = `path "a/{{identity.entity.${value}}}" { capabilities = ["read"] }`;
    const [item] = await exportOfPolicy({ policy }, VAULT);
    assert.equal(item?.writes === undefined, isSkipped);
  });

/** @returns the items that are not exported */
async function omissions(
  source: Record<string, object>,
  target: Record<string, object> = {},
): Promise<string[]> {
  const items = exportedData({ source: serverWith(source), target: serverWith(target) }, []);
  return (await Array.fromAsync(items)).filter(({ reason }) => reason).map(({ what }) => what);
}

const pkiMount = (config: object = {}): Record<string, object> => ({
  "sys/mounts": { "p/": { type: "pki", config } },
});

test("export lists the tuning and CEL roles that it omits", async () => {
  const source = { ...pkiMount({ listing_visibility: "hidden" }), "p/cel/roles": { keys: ["c"] } };
  assert.deepEqual(await omissions(source), ["listing_visibility of p/", "the CEL role p/c"]);
});

test("export stops at an unknown mount setting", async () => {
  await assert.rejects(omissions(pkiMount({ new_limit: 1 })), /unknown settings .*new_limit/);
});

test("export skips a role that relies on a maximum TTL that the target mount lacks", async () => {
  const roles = { "p/roles": { keys: ["open", "short"] }, "p/roles/short": { max_ttl: 60 } };
  const omitted = await omissions({ ...pkiMount({ max_lease_ttl: 60 }), ...roles }, pkiMount());
  assert.deepEqual(omitted, ["max_lease_ttl of p/", "the role p/open"]);
});

test("export keeps disable_upsert of a transit mount that it enables", async () => {
  const config = { disable_upsert: true };
  const source = serverWith({ "sys/mounts": { "t/": { type: "transit" } }, "t/config/keys": config });
  const items = await Array.fromAsync(exportedData({ source, target: serverWith({}) }, []));
  assert.deepEqual(items.at(-1)?.writes, [put("t/config/keys", config)]);
});

test("export adds the prefix length that OpenBao requires in allowed_ip_sans_cidr", async () => {
  const source = serverWith({
    ...pkiMount(),
    "p/roles": { keys: ["r"] },
    "p/roles/r": { allowed_ip_sans_cidr: ["::1"] },
  });
  const target = serverWith({ "sys/health": { version: "2.7.2" } });
  const items = await Array.fromAsync(exportedData({ source, target }, []));
  assert.deepEqual(parametersOf(items.at(-1)), { allowed_ip_sans_cidr: ["::1/128"], issuer_ref: "default" });
});

test("export adds no versions to a secret whose numbers Vault has reformatted", async () => {
  const withData = (text: string) =>
    serverWith({
      "sys/mounts": { "kv/": { type: "kv", options: { version: "2" } } },
      "kv/metadata/": { keys: ["app"] },
      "kv/metadata/app": { versions: { 1: {}, 2: {} }, current_version: 2 },
      "kv/data/app": { data: parseJson(text) },
    });
  const source = withData('{"a":1.0,"b":[1e3,-0.0],"c":12345678901234567891}');
  const countFor = async (text: string) =>
    (await Array.fromAsync(exportedData({ source, target: withData(text) }, ["kv/"]))).length;
  assert.equal(await countFor('{"a":1,"b":[1000,-0],"c":12345678901234567000}'), 0);
  assert.equal(await countFor('{"a":1.0,"b":[1e3,-0.0],"c":12345678901234567892}'), 1);
});

test("export turns off slashes in template values if only the target allows them", async () => {
  const { policy } = TEMPORARY;
  const slashes = "allow_slashes_in_identity_templates";
  const [item] = await exportOfPolicy(
    { policy, [slashes]: false },
    { "sys/policies/acl/p": { policy, [slashes]: true } },
  );
  assert.deepEqual(parametersOf(item), { policy, [slashes]: false });
});
