// Records and sample values for the mounts that every namespace has. These fixtures run again in a namespace
// that they have already filled, so each record has a fresh name.
import { join } from "node:path";
import type { Values } from "./api.ts";
import { SHARED_POLICY } from "./auth-fixtures.ts";
import { plainSecrets } from "./engine-fixtures.ts";
import type { Override, Prepare, Stage } from "./subject.ts";

const SHARED_PATH = "kv/shared";

async function createToken({ api, namespace }: Stage, body: Values = {}): Promise<Values> {
  const { auth } = (await api.write(namespace, "auth/token/create", { policies: ["default"], ...body })).json;
  return { token: auth.client_token, accessor: auth.accessor };
}

async function mountAccessor({ api, namespace }: Stage): Promise<string> {
  return (await api.must({ method: "GET", namespace, path: "sys/auth/userpass" })).data.accessor;
}

const tokenFixture: Prepare = async (stage) => {
  const { name, write, watch, namespace } = stage;
  await write(`roles/${name}`, { allowed_policies: "default" });
  const own = await createToken(stage, { ttl: "1h" });
  // Only a root token can have no TTL, and the rotation overview lists those.
  const endless = namespace === "" ? [await createToken(stage, { policies: ["root"] })] : [];
  for (const { accessor } of [own, ...endless]) watch(String(accessor), ["auth/token/"]);
  return {
    samples: { ...own, policies: ["default"] },
    overrides: [
      [/^GET lookup$/, { $query: { token: own.token } }],
      [/(renew|revoke)-self/, { $standIn: own.token }],
    ],
  };
};

const identityFixture: Prepare = async (stage) => {
  const { name, write, read, canary, unique, api, namespace, external } = stage;
  const mount_accessor = await mountAccessor(stage);
  const create = async (path: string, body: Values): Promise<string> => (await write(path, body)).data.id;
  const record = () => ({ name, policies: [SHARED_POLICY], metadata: { note: canary("value") } });
  const entity = await create("entity", record());
  const spare = await create("entity", { name: unique("spare") });
  const group = await create("group", { ...record(), type: "external" });
  const otherGroup = await create("group", { name: unique("spare"), type: "external" });
  const alias = await create("entity-alias", { name, mount_accessor, canonical_id: entity });
  const groupAlias = await create("group-alias", { name, mount_accessor, canonical_id: group });
  const methods: Readonly<Record<string, Values>> = {
    totp: { issuer: "acme", qr_size: 0 },
    duo: { secret_key: "secret", integration_key: "key", api_hostname: new URL(external).host },
    okta: { org_name: "acme", api_token: "token" },
    pingid: { settings_file_base64: pingSettings(external) },
  };
  const mfa: Override[] = [];
  for (const [type, body] of Object.entries(methods)) {
    const { method_id } = (await write(`mfa/method/${type}`, body)).data;
    mfa.push([new RegExp(`mfa/method/${type}`), { ...body, method_id }]);
  }
  const { method_id } = (await write("mfa/method/totp", methods.totp)).data;
  const enforcement = { mfa_method_ids: [method_id], identity_entity_ids: [entity] };
  await write(`mfa/login-enforcement/${name}`, enforcement);
  const key = { algorithm: "ES256", allowed_client_ids: "*" };
  for (const keyName of [name, "signing"]) await write(`oidc/key/${keyName}`, key);
  const user = await entityToken(stage);
  const client = { key: "signing", redirect_uris: `${external}/callback`, assignments: "allow_all" };
  await write(`oidc/role/${name}`, { key: "signing" });
  await write(`oidc/assignment/${name}`, { entity_ids: [entity] });
  await write(`oidc/scope/${name}`, { description: "scope" });
  await write(`oidc/client/${name}`, client);
  await write(`oidc/provider/${name}`, { allowed_client_ids: "*" });
  const { client_id } = (await read(`oidc/client/${name}`)).data;
  const authorize = { client_id, redirect_uri: client.redirect_uris, response_type: "code", scope: "openid" };
  const asking = { paths: SHARED_PATH, reason: canary("value") };
  const request = await api.must(
    { method: "POST", namespace, path: "identity/access/own", body: asking },
    user,
  );
  const asUser = { $standIn: user };
  return {
    samples: { ...enforcement, key: "signing", method_id, mount_accessor, entity_id: entity, token: "a.b.c" },
    overrides: [
      ...mfa,
      [/entity\/id|lookup\/entity/, { id: entity }],
      [/group\/id|lookup\/group/, { id: group }],
      [/ (entity-alias|alias|persona)\/id/, { id: alias }],
      [/group-alias\/id/, { id: groupAlias, name }],
      [
        /POST (entity-alias|alias|persona)$/,
        { name: unique("alias"), canonical_id: spare, entity_id: spare },
      ],
      [/POST group-alias$/, { name: unique("alias"), canonical_id: otherGroup }],
      [/batch-delete|merge/, { entity_ids: [spare], from_entity_ids: [spare], to_entity_id: entity }],
      [/access\//, { ...asking, id: request.data.id, decision: "deny" }],
      [/authorize/, { $query: authorize, $body: authorize }],
      [/access\/own|totp\/generate|oidc\/token|authorize/, asUser],
    ],
  };
};

function pingSettings(url: string): string {
  const lines = { use_base64_key: "a2V5", use_signature: true, token: "t", idp_url: url, org_alias: "acme" };
  const text = Object.entries({ ...lines, admin_url: url, authenticator_url: url });
  return Buffer.from(text.map(([name, value]) => `${name}=${value}`).join("\n")).toString("base64");
}

/** Root has no entity, so a token with one and full access to `identity/` stands in where one is needed. */
async function entityToken({ api, namespace, unique }: Stage): Promise<string> {
  const policy = 'path "identity/*" { capabilities = ["create", "read", "update", "delete", "list"] }';
  await api.write(namespace, "sys/policies/acl/identity-admin", { policy });
  const body = { policies: ["identity-admin"], entity_alias: unique("admin") };
  return (await api.write(namespace, "auth/token/create/with-entity", body)).json.auth.client_token;
}

const systemFixture: Prepare = async (stage) => {
  const { write, read, canary, unique, api, namespace } = stage;
  const rules = () =>
    [SHARED_PATH, `kv/${canary("value", ["sys/polic", `sys/policies/acl/${SHARED_POLICY}`])}`]
      .map((path) => `path "${path}" { capabilities = ["read"] }`)
      .join("\n");
  const name = canary("name", ["sys/polic"]);
  const [policy, gone, unused] = [rules(), unique("gone"), unique("unused")];
  const [engine, method, child] = [unique("engine"), unique("method"), unique("child")];
  await write(`policies/acl/${SHARED_POLICY}`, { policy: rules() });
  for (const path of [name, `folder/${name}`, gone]) await write(`policies/acl/${path}`, { policy });
  const passwords = 'length = 20\nrule "charset" { charset = "abcdefgh" }';
  await write(`policies/password/${name}`, { policy: passwords });
  for (const path of [engine, gone]) await write(`mounts/${path}`, { type: "kv" });
  for (const path of [method, gone]) await write(`auth/${path}`, { type: "approle" });
  await write(`namespaces/${child}`);
  const move = { from: unique("moving"), to: unique("moved") };
  await write(`mounts/${move.from}`, { type: "kv" });
  const { migration_id } = (await write("remount", move)).data;
  const [role] = (await api.must({ method: "LIST", namespace, path: "consul/roles" })).data.keys;
  const { lease_id } = (await api.must({ method: "GET", namespace, path: `consul/creds/${role}` })).json;
  const wrap = { $headers: { "X-Vault-Wrap-TTL": "1h" }, $body: { key: "value" } };
  const wrapping = { method: "POST", namespace, path: "sys/wrapping/wrap", body: wrap.$body };
  const wrapped = (await api.must({ ...wrapping, headers: wrap.$headers })).json.wrap_info.token;
  const entity_id = (await api.write(namespace, "identity/entity", { policies: [SHARED_POLICY] })).data.id;
  // Events are replayed from here: the writes below put canaries into them.
  const { cursor } = (await read("events/subscribe/*?wait=0")).data;
  const announced = `${unique("announced")}x`;
  stage.watch(announced, ["kv2/", `kv2/data/${announced}`]);
  await api.write(namespace, `kv2/data/${announced}`, { data: { key: "value" } });
  await write(`policies/acl/${name}`, { policy });
  const tools = { urlalgorithm: "sha2-256", urlbytes: 8, source: "platform", input: "aW5wdXQ=" };
  const lease = { lease_id, url_lease_id: lease_id, prefix: "consul/creds" };
  const lockout = { mount_accessor: await mountAccessor(stage), alias_identifier: "user" };
  return {
    samples: {
      ...tools,
      ...lease,
      ...lockout,
      ...(await createToken(stage)),
      name,
      policy,
      paths: SHARED_PATH,
    },
    before: [
      [/GET verification/, () => write("verification")],
      [/POST generate-root/, () => api.delete(namespace, "sys/generate-root/attempt")],
      [/POST (rekey|rotate\/root)\/init/, () => api.delete(namespace, "sys/rekey/init")],
    ],
    deleted: [`mounts/${gone}`, `auth/${gone}`, `policies/acl/${gone}`],
    overrides: [
      [
        / mounts\/\{path\}/,
        [engine, `auth/${method}`, gone, `auth/${gone}`, unused].map((path) => ({ path, type: "kv" })),
      ],
      [/ auth\/\{path\}/, [method, gone, unused].map((path) => ({ path, type: "approle" }))],
      [/^(GET|POST) policies\/acl\/\{/, [{ name }, { name: gone }]],
      [/^LIST polic.*\{name\}/, { name: "folder" }],
      [/policies\/password/, { policy: passwords }],
      [/remount/, { id: migration_id, from: engine, to: unique("moved") }],
      [/ui\/mounts/, { path: "kv2" }],
      [/namespaces\//, { path: child }],
      [/wrapping\/wrap/, wrap],
      [/wrapping\/(unwrap|rewrap|lookup)/, { token: wrapped, $query: { token: wrapped } }],
      [/events\/subscribe/, { type: "*", $query: { cursor, wait: 0, namespaces: "*" } }],
      [/ui\/holders/, { $query: { path: SHARED_PATH } }],
      [/ui\/secrets$/, [{}, { $query: { expiring: true } }]],
      [/ui\/folder/, { $query: { path: "kv2/" } }],
      [/ui\/rules/, { $query: { entity_id } }],
      [/ui\/activity/, { $query: { limit: 1000 } }],
      [/ui\/bookmarks/, { $standIn: await entityToken(stage) }],
      ...(await controlGroupOverrides(stage)),
      [/managed-keys/, { type: "pkcs11" }],
      [/GET leases(\/count)?$/, { $query: { type: "irrevocable" } }],
      [/compare/, ["kv/", "kv2/"].map((path) => ({ $query: { path } }))],
      ...(namespace === "" ? await clusterOverrides(stage) : []),
    ],
  };
};

/** A held write whose data is a canary, and a member of its control group. */
async function controlGroupOverrides({ api, namespace, write, unique, canary }: Stage): Promise<Override[]> {
  const [requests, approves, group] = [unique("requests"), unique("approves"), unique("approvers")];
  const factor = `factor "one" { identity { group_names = ["${group}"], approvals = 1 } }`;
  await write(`policies/acl/${requests}`, {
    policy: `path "kv/held" { capabilities = ["create", "update"], control_group = { ${factor} } }`,
  });
  await write(`policies/acl/${approves}`, {
    policy: 'path "sys/control-group/authorize" { capabilities = ["update"] }',
  });
  const tokenWith = async (policy: string) => {
    const body = { policies: [policy], entity_alias: policy };
    return (await api.write(namespace, "auth/token/create/with-entity", body)).json.auth;
  };
  const [requester, approver] = [await tokenWith(requests), await tokenWith(approves)];
  await api.write(namespace, "identity/group", { name: group, member_entity_ids: [approver.entity_id] });
  const held = { method: "POST", namespace, path: "kv/held", body: { key: canary("value") } };
  const { accessor } = (await api.must(held, requester.client_token)).json.wrap_info;
  return [
    [/ control-group\//, { accessor }],
    [/control-group\/authorize/, { $standIn: approver.client_token }],
  ];
}

/** For the routes that only the root namespace has. */
async function clusterOverrides({ write, unique, canary, directory }: Stage): Promise<Override[]> {
  const header = unique("x-header");
  const quota = { name: canary("name", ["sys/quotas"]), rate: 1e6, path: unique("limited") };
  const leaseQuota = { name: quota.name, max_leases: 1e6, path: quota.path };
  await write(`mounts/${quota.path}`, { type: "kv" });
  await write(`quotas/rate-limit/${quota.name}`, quota);
  await write(`quotas/lease-count/${quota.name}`, leaseQuota);
  await write(`config/auditing/request-headers/${header}`);
  await write(`config/ui/headers/${header}`, { values: ["value"] });
  const schedule = { interval: "24h", storage_type: "local", path_prefix: join(directory, "snapshots") };
  await write("storage/raft/snapshot-auto/config/daily", { ...schedule, local_max_space: 1e9 });
  return [
    [/quotas\/rate-limit/, quota],
    [/quotas\/lease-count/, leaseQuota],
    [/config\/control-group/, { max_ttl: "24h" }],
    [/header/, { header, values: ["value"] }],
    [/ audit(-hash)?\//, { path: "discarded", type: "file", options: { file_path: "discard" } }],
    [/snapshot-auto/, { ...schedule, local_max_space: 1e9, name: "daily" }],
    [/init$/, { secret_shares: 1, secret_threshold: 1 }],
    [/loggers/, { name: "policy", level: "info" }],
    [/config\/cors/, { allowed_origins: "*" }],
    [/inspect/, { tag: "root" }],
    [/plugins\/catalog\/\{name/, [{ name: "secret" }, { name: "kv" }]],
    [/plugins\/.*\{type/, { type: "secret", name: "kv" }],
    [/plugins\/reload/, { plugin: "kv" }],
  ];
}

export const CORE_FIXTURES: Readonly<Record<string, Prepare>> = {
  // The root token has no cubbyhole in a child namespace.
  "cubbyhole/": async (stage) => (stage.namespace === "" ? await plainSecrets(stage) : {}),
  "auth/token/": tokenFixture,
  "identity/": identityFixture,
  "sys/": systemFixture,
};
