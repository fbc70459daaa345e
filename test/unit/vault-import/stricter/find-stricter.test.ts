import assert from "node:assert/strict";
import { test } from "node:test";
import { policyText } from "#test/policies/acl-of.ts";
import { stricterInMount, stricterPolicies } from "#vault-import/stricter/find-stricter.ts";

/** Serves `objects` by path, and lists their folders. */
const serving = (objects: Record<string, object>) => async (how: string, path: string) => {
  if (how === "read") return objects[path] ?? {};
  const folder = path.replace(/\/?$/, "/");
  return {
    keys: Object.keys(objects).flatMap((one) => (one.startsWith(folder) ? one.slice(folder.length) : [])),
  };
};

const PKI = {
  max_ttl: 3600,
  key_usage: [],
  ext_key_usage: [],
  ext_key_usage_oids: [],
  not_before_bound: "duration",
};
const mssql = (query: string) => ({
  plugin_name: "mssql-database-plugin",
  connection_details: { connection_url: `sqlserver://a:b@db:1433?${query}` },
});

const ROWS: [mount: string, path: string, affected: object, unaffected: object, effect: RegExp][] = [
  [
    "auth/oidc",
    "role/a",
    { groups_claim: "g" },
    { groups_claim: "g", require_groups_claim: true },
    /groups claim/,
  ],
  [
    "auth/kubernetes",
    "config",
    { kubernetes_host: "https://proxy" },
    { kubernetes_host: "https://kubernetes.default.svc:443" },
    /pod token/,
  ],
  ["auth/kubernetes", "role/a", { audience: "" }, { audience: "web" }, /audience/],
  ["secret/kubernetes", "config", {}, { secrets_set: ["service_account_jwt"] }, /pod token/],
  ["secret/aws", "config/root", { region: "eu" }, { access_key: "id" }, /cloud identity/],
  ["auth/gcp", "config", {}, { secrets_set: ["credentials"] }, /cloud identity/],
  [
    "secret/kmip",
    "config",
    { listen_addrs: [":443"] },
    { listen_addrs: ["[::]:5696"] },
    /kmip_namespace_ports/,
  ],
  [
    "secret/ssh",
    "roles/a",
    { default_critical_options: { "force-command": "ls" } },
    { default_critical_options: { a: "b" }, allowed_critical_options: "c, a" },
    /default option/,
  ],
  ["secret/pki", "roles/a", { ...PKI, not_before_bound: "permit" }, PKI, /not_before/],
  ["secret/pki", "roles/a", { ...PKI, max_ttl: 0 }, PKI, /not_after/],
  ["secret/pki", "roles/a", { ...PKI, ext_key_usage: ["SeverAuth"] }, PKI, /next write fails: ext_key_usage/],
  [
    "secret/database",
    "roles/a",
    { creation_statements: ["'{{ password }}'"] },
    { creation_statements: ["'{{password}}'"] },
    /no value for/,
  ],
  [
    "secret/database",
    "config/a",
    mssql("encrypt=false"),
    mssql("encrypt=false&TrustServerCertificate=true"),
    /is verified/,
  ],
  ["secret/broker", "services/a", { place: "path" }, { place: "header" }, /next write fails: place_format/],
];

for (const [mount, path, affected, unaffected, effect] of ROWS)
  test(`${mount} ${path} is named only if it is affected: ${effect.source}`, async () => {
    const [kind = "", type = ""] = mount.split("/");
    const find = (shown: object) =>
      stricterInMount(
        serving({ [`m/${path}`]: shown }),
        { kind, type, path: "m/" },
        { isInNamespace: true, isImport: false },
      );
    const found = await find(affected);
    assert.deepEqual([found.map(({ paths }) => paths), await find(unaffected)], [[[`m/${path}`]], []]);
    assert.match(found[0]?.effect ?? "", effect);
  });

for (const [rules, effect] of [
  [{ "kv/*": "read", "kv/+/prod/*": "deny" }, /takes effect/],
  [{ "kv/*/prod": "deny" }, /next write fails/],
  [{ "*": "update sudo", "identity/*": "update" }, /merge needs sudo/],
  [{ "sys/mounts/*": "update", "sys/auth/other/*": "update sudo" }, /tuning an auth method needs sudo/],
  [{ "kv/{{identity.entity.aliases.auth_a.metadata.host}}": "read" }, /own login/],
  [{ "sys/mounts/*": "update", "sys/auth/*": "update sudo", "identity/entity/name/*": "update" }, /^$/],
] as const)
  test(`a policy with ${JSON.stringify(rules)} gets the finding ${effect}`, async () => {
    const found = await stricterPolicies(
      serving({ "sys/auth": { "approle/": {} }, "sys/policies/acl/a": { policy: policyText(rules) } }),
    );
    assert.match(found.map((one) => one.effect).join(), effect);
  });
