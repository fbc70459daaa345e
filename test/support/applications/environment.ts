// What the applications depend on: three nodes behind a load balancer, their transit peer, PostgreSQL
// behind PgBouncer, and MySQL.
import { Secret } from "#lib/base/secret.ts";
import type { JsonObject } from "#lib/client/json-text.ts";
import { VaultClient } from "#lib/client/vault-client.ts";
import { FakedClocks } from "#test/cluster/faked-clocks.ts";
import { LoadBalancer } from "#test/cluster/load-balancer.ts";
import { startCluster, type TestCluster } from "#test/cluster/start-cluster.ts";
import { UnsealPeer } from "#test/cluster/unseal-peer.ts";
import { Mysql } from "#test/databases/mysql.ts";
import { Pgbouncer } from "#test/databases/pgbouncer.ts";
import { Postgresql } from "#test/databases/postgresql.ts";
import { until } from "#test/until.ts";
import { mysqlRequests, prepareMysql } from "./mysql-accounts.ts";

export interface Environment {
  readonly folder: string;
  readonly cluster: TestCluster;
  readonly peer: UnsealPeer;
  readonly clocks: FakedClocks;
  readonly database: Postgresql;
  readonly pooler: Pgbouncer;
  readonly mysql: Mysql;
  /** Connects through the load balancer. */
  readonly root: VaultClient;
  readonly caPem: string;
  /** For agents. */
  readonly env: Readonly<Record<string, string>>;
}

interface EnvironmentOptions {
  readonly folder: string;
  readonly program: string;
  readonly env: Environment["env"];
  readonly poolMode: "session" | "transaction";
}

/** Agents renew after two thirds of a TTL. The last third must outlast a failover on a busy host. */
export const TTL_SECONDS = 60;
export const MAX_TTL_SECONDS = 130;
export const TIMEOUT_MS = 10_000;

const POLICY = [
  "database/creds/app",
  "database/creds/shop",
  "database/static-creds/*",
  "pki/issue/app",
  "auth/token/create/service",
  "secret/data/app",
]
  .map((path) => `path "${path}" { capabilities = ["read", "update"] }`)
  .join("\n");
const ACCOUNT = {
  db_name: "app",
  creation_statements: `CREATE ROLE "{{name}}" LOGIN PASSWORD '{{password}}' VALID UNTIL '{{expiration}}';
    GRANT SELECT ON orders TO "{{name}}";`,
};

/** @param resources owns everything that is started */
export async function startEnvironment(
  { folder, program, poolMode, env }: EnvironmentOptions,
  resources: AsyncDisposableStack,
): Promise<Environment> {
  const database = resources.use(await Postgresql.start());
  await database.query(`CREATE ROLE manager SUPERUSER LOGIN PASSWORD 'first';
    CREATE ROLE job_manager SUPERUSER LOGIN PASSWORD 'first';
    CREATE TABLE orders (id int); CREATE ROLE reports LOGIN; GRANT SELECT ON orders TO reports`);
  const pooler = resources.use(await Pgbouncer.start(database, poolMode));
  const mysql = resources.use(await Mysql.start());
  await prepareMysql(mysql);
  const peer = resources.use(await UnsealPeer.start());
  const clocks = new FakedClocks(folder);
  const cluster = resources.use(
    await startCluster({
      nodes: 3,
      folder,
      launcher: program,
      seal: { hcl: peer.seal() },
      envOf: (name) => clocks.environment(name),
    }),
  );
  const ports = cluster.nodes.map(({ address }) => Number(new URL(address).port));
  const address = `http://127.0.0.1:${resources.use(await LoadBalancer.before(ports)).port}`;
  const token = Secret.ofText(cluster.rootToken);
  const root = resources.use(new VaultClient({ address, token, timeoutMs: TIMEOUT_MS, retries: 0 }));
  for (const [path, body] of setupRequests(pooler, mysql))
    await until(path, () => root.post(path, body).then(() => true));
  const caPem = String((await root.read("pki/cert/ca"))?.data?.certificate);
  return { folder, cluster, peer, clocks, database, pooler, mysql, root, caPem, env };
}

function setupRequests(pooler: Pgbouncer, mysql: Mysql): [path: string, body: JsonObject][] {
  const connection = { ...pooler.config, password: "first", allowed_roles: "*", rotation_period: 25 };
  return [
    ["sys/policies/acl/app", { policy: POLICY }],
    ["sys/auth/approle", { type: "approle" }],
    ["auth/token/roles/service", { token_period: TTL_SECONDS, allowed_policies: "default" }],
    ["sys/mounts/secret", { type: "kv", options: { version: "2" } }],
    ["secret/data/app", { data: { revision: "0" } }],
    ["sys/mounts/pki", { type: "pki" }],
    ["pki/root/generate/internal", { common_name: "Applications", key_type: "ec", ttl: "240h" }],
    ["pki/roles/app", { allow_any_name: true, key_type: "ec", ttl: TTL_SECONDS }],
    ["sys/mounts/database", { type: "database" }],
    ["database/config/app", { ...connection, username: "manager" }],
    // Like a rarely used connection, it has no open session when its password rotates.
    ["database/config/jobs", { ...connection, username: "job_manager", max_idle_connections: -1 }],
    ["database/roles/app", { ...ACCOUNT, default_ttl: TTL_SECONDS, max_ttl: MAX_TTL_SECONDS }],
    ["database/roles/job", { ...ACCOUNT, db_name: "jobs", default_ttl: 10 }],
    ["database/static-roles/reports", { db_name: "app", username: "reports", rotation_period: 40 }],
    ...mysqlRequests(mysql, { default_ttl: TTL_SECONDS, max_ttl: MAX_TTL_SECONDS }),
  ];
}
