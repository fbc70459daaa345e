// Records and sample values for each secrets engine.
import { TestAuthority } from "#test/certificates/test-authority.ts";
import { freePort } from "#test/server/free-port.ts";
import { CSR, pkiFixture, sshFixture, transitFixture } from "./key-fixtures.ts";
import { type Prepare, records, type Stage } from "./subject.ts";

/** A kv secret for references and broker services to point to. @returns its name */
async function linkedSecret({ api, namespace, canary, unique }: Stage): Promise<string> {
  const name = unique("linked");
  await api.write(namespace, `kv2/data/${name}`, { data: { key: canary("value", [`kv2/data/${name}`]) } });
  return name;
}

/** kv version 1 and cubbyhole. */
export const plainSecrets: Prepare = async ({ name, write, canary }) => {
  const paths = [name, `folder/${canary("name")}`];
  const $body = { key: canary("value") };
  for (const path of paths) await write(path, $body);
  return {
    overrides: [
      [/^(GET|POST|DELETE)/, paths.map((path) => ({ path, $body }))],
      [/^LIST/, [{ path: "" }, { path: "folder" }]],
    ],
  };
};

export const ENGINE_FIXTURES: Readonly<Record<string, Prepare>> = {
  "kv/": plainSecrets,

  async "kv2/"({ name, write, canary, mount }) {
    // A secret named like a route of the mount shows when one name is checked and another is used.
    const paths = [name, `folder/${canary("name")}`, "config"];
    for (const path of paths) {
      await write(`data/${path}`, { data: { key: canary("value", [`${mount}data/${path}`]) } });
      const custom_metadata = { owner: canary("name"), expires_at: "2999-01-01" };
      await write(`metadata/${path}`, { custom_metadata });
    }
    return {
      samples: { data: { key: "changed" }, versions: [1] },
      overrides: [
        [/^(GET|POST) (meta)?data/, paths.map((path) => ({ path }))],
        [/^LIST/, [{ path: "" }, { path: "folder" }]],
      ],
    };
  },

  async "broker/"(stage) {
    const { name, write, api, namespace, mount, unique } = stage;
    const source = `kv2/data/${await linkedSecret(stage)}`;
    const service = { hosts: "api.example.com", source, approve: "POST /*" };
    await write(`services/${name}`, service);
    const policy = unique("program");
    await api.write(namespace, `sys/policies/acl/${policy}`, {
      policy: `path "${mount}use/*" { capabilities = ["update"] }`,
    });
    const { auth } = (await api.write(namespace, "auth/token/create", { policies: [policy] })).json;
    const use = { host: "api.example.com", method: "GET", path: "/user" };
    const asking = {
      method: "POST",
      namespace,
      path: `${mount}use/${name}`,
      body: { ...use, method: "POST" },
    };
    await api.must(asking, auth.client_token);
    const [id] = (await api.must({ method: "LIST", namespace, path: `${mount}approvals` })).data.keys;
    await stage.read("ca");
    const program = { token: auth.client_token, accessor: auth.accessor, address: "127.0.0.1" };
    const uses = [{ service: name, accessor: auth.accessor, method: "GET", path: "/user" }];
    return { samples: { ...service, ...use, ...program, id, uses, decision: "allow" } };
  },

  async "config/"(stage) {
    const { name, write, canary, unique } = stage;
    const place = `${name}/default/application`;
    const items = { plain: canary("value"), linked: `\${secret:kv2/${await linkedSecret(stage)}#key}` };
    for (const application of [name, "empty"]) await write(`apps/${application}`);
    await write(`access-keys/${name}/plain`, { policies: ["shared"] });
    await write(`namespaces/${name}/application`);
    for (const release of [{ ...items, old: "1" }, items]) {
      await write(`draft/${place}`, { items: release });
      await write(`releases/${place}`);
    }
    await write(`releases/${place}`, { labels: ["first"] });
    await write(`items/${place}/size`, { value: "10" });
    const names = { cluster: "default", namespace: "application", item: "plain", key: "plain", env: "DEV" };
    return {
      samples: { ...names, number: 1, items, value: "changed", policies: ["shared"] },
      overrides: [
        [/DELETE apps/, { application: "empty" }],
        [/POST apollo.*items$/, { key: unique("item") }],
        [/POST apollo.*(clusters|appnamespaces)$/, { name: unique("new") }],
      ],
    };
  },

  async "kmip/"({ name, write }) {
    const role = `scope/${name}/role/${name}`;
    const address = `127.0.0.1:${await freePort(0)}`;
    await write("config", { listen_addrs: [] });
    for (const ca of [name, "unused"]) await write(`ca/${ca}/generate`);
    await write(`listener/${name}`, { ca: name, address });
    await write(`scope/${name}`);
    await write(role, { operation_get: true });
    const { serial_number } = (await write(`${role}/credential/generate`)).data;
    return {
      samples: {
        serial_number,
        address,
        csr: CSR,
        ca: name,
        serial: "7",
        operations: "get",
        operation_get: true,
      },
      overrides: [
        [/POST config/, { listen_addrs: [] }],
        [/import/, { ca_pem: (await TestAuthority.root()).own.pem, scope_name: name, role_name: name }],
        [/DELETE ca/, { name: "unused" }],
        [/lookup/, { $query: { serial_number } }],
        [/POST (ca\/|scope\/\{scope\}$)/, { name: "second", scope: "second" }],
        [/DELETE scope\/\{scope\}$/, { $query: { force: true } }],
      ],
    };
  },

  "pki/": pkiFixture,
  "ssh/": sshFixture,
  "transit/": transitFixture,

  "totp/": records(
    ({ name }) => ({ [`keys/${name}`]: { generate: true, issuer: "acme", account_name: "ann", qr_size: 0 } }),
    { samples: { code: "123456" } },
  ),

  "alicloud/": records(({ name }) => ({
    config: { access_key: "LTAIEXAMPLE", secret_key: "secret" },
    [`role/${name}`]: { remote_policies: ["name:AliyunOSSReadOnlyAccess,type:System"] },
  })),

  "aws/": records(({ name, external }) => ({
    "config/root": {
      ...{ access_key: "AKIDEXAMPLE", secret_key: "secret", max_retries: 0 },
      ...{ iam_endpoint: external, sts_endpoint: external },
    },
    "config/lease": { lease: "30m", lease_max: "1h" },
    [`roles/${name}`]: { credential_type: "iam_user", policy_document: "{}" },
    [`static-roles/${name}`]: { username: "robot", rotation_period: "24h" },
  })),

  "azure/": records(() => ({
    config: { tenant_id: "tenant", subscription_id: "sub", client_id: "client", client_secret: "secret" },
  })),

  "consul/": records(({ name, external }) => ({
    "config/access": { address: new URL(external).host, scheme: "http", token: "token" },
    [`roles/${name}`]: { consul_policies: "reader" },
  })),

  "database/": records(
    ({ name, redisPort }) => ({
      [`config/${name}`]: {
        ...{ plugin_name: "redis-database-plugin", host: "127.0.0.1", port: redisPort },
        ...{ username: "admin", password: "secret", allowed_roles: "*", verify_connection: false },
      },
      [`roles/${name}`]: { db_name: name },
      "static-roles/robot": { db_name: name, username: "robot", rotation_period: "24h" },
    }),
    {
      samples: { plugin: "redis-database-plugin" },
      overrides: [
        [/static|rotate-role/, { name: "robot" }],
        [/POST config/, { username: "admin" }],
      ],
    },
  ),

  "gcp/": records(() => ({ config: { ttl: 60 } })),

  "kubernetes/": records(
    ({ name, external }) => ({
      config: { kubernetes_host: external, service_account_jwt: "token", disable_local_ca_jwt: true },
      [`roles/${name}`]: { allowed_kubernetes_namespaces: "apps", service_account_name: "reader" },
    }),
    { samples: { kubernetes_namespace: "apps" } },
  ),

  "ldap/": records(
    ({ name, external }) => ({
      config: {
        url: external.replace("http", "ldap"),
        binddn: "cn=admin",
        bindpass: "secret",
        userdn: "dc=org",
      },
      [`role/${name}`]: {
        creation_ldif: "dn: cn={{.Username}},dc=org\nobjectClass: person\n",
        deletion_ldif: "dn: cn={{.Username}},dc=org\nchangetype: delete\n",
      },
    }),
    { overrides: [[/^LIST/, { name: "" }]] },
  ),

  "nomad/": records(({ name, external }) => ({
    "config/access": { address: external, token: "token" },
    "config/lease": { ttl: "1h" },
    [`role/${name}`]: { policies: "reader" },
  })),

  "rabbitmq/": records(({ name, external }) => ({
    "config/connection": { connection_uri: external, username: "admin", password: "secret" },
    "config/lease": { ttl: "1h", max_ttl: "2h" },
    [`roles/${name}`]: { tags: "monitoring" },
  })),
};
