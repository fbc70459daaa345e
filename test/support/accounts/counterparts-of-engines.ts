// The engines that make accounts, a row each: how a mount is set up, how it makes an account, and what its server answers.

import { alicloudEngine } from "#engines/alicloud/alicloud-engine.ts";
import { awsEngine } from "#engines/aws/aws-engine.ts";
import { azureEngine } from "#engines/azure/azure-engine.ts";
import { consulEngine } from "#engines/consul/consul-engine.ts";
import { databaseEngine } from "#engines/database/database-engine.ts";
import { gcpEngine } from "#engines/gcp/gcp-engine.ts";
import { kubernetesSecretsEngine } from "#engines/kubernetes/kubernetes-secrets-engine.ts";
import { ldapSecretsEngine } from "#engines/ldap/ldap-secrets-engine.ts";
import { nomadEngine } from "#engines/nomad/nomad-engine.ts";
import { rabbitmqEngine } from "#engines/rabbitmq/rabbitmq-engine.ts";
import type { Directory, Egress } from "#sdk/logical/egress.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import { account, type Counterpart, contentsIn, namesIn, type Things } from "./counterpart.ts";
import { alicloud, aws, azure, gcp, ROBOT } from "./counterparts-of-clouds.ts";
import { keep, overHttp, REJECTION } from "./over-http.ts";

export interface EngineRow {
  readonly engine: AnyEngine;
  /** Requests to the mount `m/`, in their order. */
  readonly setup: Readonly<Record<string, object>>;
  readonly egress: (server: Counterpart) => Egress;
  /** What the server knows from the start. */
  readonly things?: Things;
}

export interface AccountsRow extends EngineRow {
  /** The name of the engine's secret. */
  readonly secret: string;
  /** Makes an account. */
  readonly creds: string;
  readonly method?: "GET" | "POST";
  /** The server chooses the name of the account, and tells it with the response only. */
  readonly isNamedByResponse?: boolean;
  /** Its server cannot tell which of all accounts the engine has made. */
  readonly isUnlisted?: boolean;
}

const json = JSON.stringify;
const consul = overHttp(
  (question, things) => {
    const { method, path, sent } = question;
    if (path === "/v1/acl/tokens") return [200, contentsIn(things)];
    const accessor = path.replace(/^\/v1\/acl\/token\/?/, "") || sent.AccessorID;
    if (accessor === "self") return [200, { AccessorID: "self" }];
    const response = keep(question, things, account(accessor));
    if (method === "PUT") return [200, { ...sent, SecretID: "made" }];
    if (method === "DELETE") return [200, "true"];
    return response[0] === 404 ? [403, "ACL not found"] : response;
  },
  { leaderWrites: true },
);

/** A version that knows no filters. */
const nomad = overHttp(({ method, path, sent }, things) => {
  if (method === "GET") return [200, contentsIn(things)];
  if (method === "DELETE") {
    const isThere = things.delete(account(path.slice("/v1/acl/token/".length)));
    return isThere ? [200, ""] : [400, "Cannot delete nonexistent tokens"];
  }
  const token = { Name: sent.Name, AccessorID: `id-of-${sent.Name}`, SecretID: "made" };
  things.set(account(token.AccessorID), token);
  return [200, token];
});

const rabbitmq = overHttp((question, things) => {
  if (question.path === "/api/users") return [200, namesIn(things).map((name) => ({ name }))];
  const [, name] = /^\/api\/users\/(.+)$/.exec(question.path) ?? [];
  return name === undefined ? [204] : keep(question, things, account(name));
});

const kubernetes = overHttp((question, things) => {
  const { method, path, sent } = question;
  if (path === "/api/v1/serviceaccounts") return [200, { items: contentsIn(things) }];
  if (path.endsWith("/token"))
    return [201, { status: { token: "made", expirationTimestamp: "2100-01-01T00:00:00Z" } }];
  const place = method === "POST" ? `${path}/${sent.metadata.name}` : path;
  const isAccount = /\/serviceaccounts\//.test(place);
  const key = isAccount ? account(place) : place;
  return method === "POST" && things.has(key)
    ? [409, { message: "already exists" }]
    : keep(question, things, key);
});

function ldap(server: Counterpart): Egress {
  const ask = <T>(respond: (things: Things) => T) =>
    server.ask({
      respond,
      reject: () => {
        throw new EgressError("refused", REJECTION);
      },
    });
  const directory: Directory = {
    bind: async () => true,
    changePassword: (name, next) => ask((things) => void things.set(`password/${name}`, next)),
    search: (base, { scope }) =>
      ask((things) => {
        const isThere = things.has(account(base)) || things.has(base);
        const below = scope === "entry" ? [] : namesIn(things);
        const attributesOf = (dn: string) => new Map([["cn", [dn.replace(/^cn=|,.*/g, "")]]]);
        return [...(isThere ? [base] : []), ...below].map((dn) => ({ dn, attributes: attributesOf(dn) }));
      }),
    change: (change) =>
      ask((things) => {
        const key = account(change.name);
        if (change.kind === "delete") return things.delete(key) ? "done" : "absent";
        if (change.kind === "add" && things.has(key)) return "exists";
        things.set(key, {});
        return "done";
      }),
  };
  return { ...connectOnlyTo([]), withDirectory: (_server, work) => work(directory) };
}

const search = overHttp((question, things) => {
  if (question.path.endsWith("/_authenticate")) return [200, {}];
  if (question.path.endsWith("/user"))
    return [200, Object.fromEntries(namesIn(things).map((one) => [one, {}]))];
  const [, name] = /\/user\/([^/]+)$/.exec(question.path) ?? [];
  return keep(question, things, name ? account(name) : question.path);
});

const admin = { username: "admin", password: "root-pw" };
const searchConfig = {
  plugin_name: "elasticsearch-database-plugin",
  url: "https://search.example:9200",
  allowed_roles: "*",
  verify_connection: false,
  ...admin,
};
const azureConfig = {
  tenant_id: "tenant",
  subscription_id: "sub",
  client_id: "app",
  client_secret: "secret",
};
const directoryConfig = {
  binddn: "cn=admin,dc=example,dc=org",
  bindpass: "admin-pw",
  userdn: "dc=example,dc=org",
};
const ENTRY = "dn: cn={{.Username}},dc=example,dc=org";

export const ACCOUNTS_ROWS: readonly AccountsRow[] = [
  {
    engine: alicloudEngine,
    secret: "alicloud",
    setup: {
      config: { access_key: "LTAIEXAMPLE", secret_key: "root-secret" },
      "role/main": { remote_policies: ["name:AliyunOSSReadOnlyAccess,type:System"] },
    },
    creds: "creds/main",
    egress: alicloud,
    isUnlisted: true,
  },
  {
    engine: awsEngine,
    secret: "access_keys",
    setup: {
      "config/root": { access_key: "AKIDEXAMPLE", secret_key: "root-secret" },
      "roles/main": { credential_type: "iam_user", policy_document: "{}" },
    },
    creds: "creds/main",
    egress: aws,
  },
  {
    engine: azureEngine,
    secret: "service_principal",
    setup: {
      config: azureConfig,
      "roles/main": { azure_roles: json([{ role_id: "/roles/reader", scope: "/subscriptions/sub" }]) },
    },
    creds: "creds/main",
    egress: azure,
  },
  {
    engine: azureEngine,
    secret: "static_service_principal",
    setup: { config: azureConfig, "roles/main": { application_object_id: "own" } },
    creds: "creds/main",
    egress: azure,
    isUnlisted: true,
  },
  {
    engine: consulEngine,
    secret: "token",
    setup: {
      "config/access": { address: "consul.example:8501", token: "own-token" },
      "roles/main": { consul_policies: "reader" },
    },
    creds: "creds/main",
    egress: consul,
  },
  {
    engine: gcpEngine,
    secret: "service_account_key",
    setup: {
      config: {},
      "static-account/main": { service_account_email: ROBOT, secret_type: "service_account_key" },
    },
    creds: "static-account/main/key",
    egress: gcp,
    isNamedByResponse: true,
    isUnlisted: true,
  },
  {
    engine: kubernetesSecretsEngine,
    secret: "account",
    setup: {
      config: { kubernetes_host: "https://kubernetes.example:6443", service_account_jwt: "own-token" },
      "roles/main": { allowed_kubernetes_namespaces: "apps", kubernetes_role_name: "reader" },
    },
    creds: "creds/main",
    method: "POST",
    egress: kubernetes,
  },
  {
    engine: ldapSecretsEngine,
    secret: "creds",
    setup: {
      config: directoryConfig,
      "role/main": {
        creation_ldif: `${ENTRY}\nobjectClass: person\n`,
        deletion_ldif: `${ENTRY}\nchangetype: delete\n`,
      },
    },
    creds: "creds/main",
    egress: ldap,
  },
  {
    engine: nomadEngine,
    secret: "token",
    setup: {
      "config/access": { address: "https://nomad.example:4646", token: "own-token" },
      "role/main": { policies: "reader" },
    },
    creds: "creds/main",
    egress: nomad,
  },
  {
    engine: rabbitmqEngine,
    secret: "creds",
    setup: {
      "config/connection": {
        connection_uri: "http://rabbitmq.example:15672",
        ...admin,
        verify_connection: false,
      },
      "roles/main": { vhosts: json({ "/": { read: ".*" } }) },
    },
    creds: "creds/main",
    egress: rabbitmq,
  },
  {
    engine: databaseEngine,
    secret: "creds",
    setup: {
      "config/main": searchConfig,
      "roles/main": { db_name: "main", creation_statements: json({ elasticsearch_roles: ["reader"] }) },
    },
    creds: "creds/main",
    egress: search,
  },
];

/** The directory has one account, which a library lends. */
export const LIBRARY: EngineRow = {
  engine: ldapSecretsEngine,
  setup: { config: directoryConfig, "library/team": { service_account_names: "robot", ttl: "1h" } },
  egress: ldap,
  things: new Map([[directoryConfig.userdn, {}]]),
};

/** The engines that change passwords of accounts which exist already. */
export interface PasswordsRow extends EngineRow {
  /** Changes the password. */
  readonly change: string;
  /** Tells it. */
  readonly shown: string;
}

const ROBOT_ENTRY = "cn=robot,dc=example,dc=org";
const robot = { username: "robot", rotation_period: "24h" };

export const PASSWORDS_ROWS: readonly PasswordsRow[] = [
  {
    engine: ldapSecretsEngine,
    setup: { config: directoryConfig, "static-role/robot": { ...robot, dn: ROBOT_ENTRY } },
    change: "rotate-role/robot",
    shown: "static-cred/robot",
    egress: ldap,
    things: new Map([[ROBOT_ENTRY, {}]]),
  },
  {
    engine: databaseEngine,
    setup: { "config/main": searchConfig, "static-roles/robot": { ...robot, db_name: "main" } },
    change: "rotate-role/robot",
    shown: "static-creds/robot",
    egress: search,
    things: new Map([["robot", {}]]),
  },
];
