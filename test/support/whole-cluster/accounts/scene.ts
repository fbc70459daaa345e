// The database, its mounts and roles, and the records that the stories of one run share.
import type { Actor } from "../actor.ts";
import type { World } from "../platform/world.ts";
import { AccountServer, SERVER } from "./account-server.ts";
import { newAccount } from "./catalog.ts";
import type { Lifetime, Limits, Restore } from "./lifetime.ts";
import { Obstacles, type Span } from "./obstacles.ts";
import { Rotations, type Schedule } from "./rotations.ts";

export type AccountStory = (actor: Actor, scene: Scene) => Promise<void>;

export interface Role extends Limits {
  readonly path: string;
  /** Whether its accounts have an expiry of their own. */
  readonly expires?: true;
  readonly fields: object;
}

export const HOUR_MS = 3_600_000;
/** An account that exists before the run, and is not Coffer's. */
export const STRANGER = "stranger";
const ADMINISTRATOR = "coffer";
const CREATE = `CREATE ROLE "{{name}}" LOGIN PASSWORD '{{password}}'`;
const DROP = `DROP ROLE IF EXISTS "{{name}}"`;
const PLAIN = { creation_statements: CREATE, renew_statements: "SELECT 1" };
const EXPIRING = { creation_statements: `${CREATE} VALID UNTIL '{{expiration}}'` };
const BRIEF_MOUNT = { default_lease_ttl: "12s", max_lease_ttl: "50s" };
/** Such a lease outlasts the run, so only a revocation ends it. */
const LASTING = { ttlSeconds: 3600, maxSeconds: 86_400 };
const MOUNTS = {
  brief: BRIEF_MOUNT,
  lasting: { default_lease_ttl: "1h", max_lease_ttl: "24h" },
  spare: { default_lease_ttl: "1h", max_lease_ttl: "24h" },
};

export const ROLES = {
  plain: {
    path: "brief/creds/plain",
    ...{ ttlSeconds: 8, maxSeconds: 30 },
    fields: { ...PLAIN, default_ttl: 8, max_ttl: 30 },
  },
  expiring: {
    path: "brief/creds/expiring",
    ...{ ttlSeconds: 10, maxSeconds: 50, expires: true },
    fields: { ...EXPIRING, default_ttl: 10, max_ttl: 3600 },
  },
  slow: {
    path: "brief/creds/slow",
    ...{ ttlSeconds: 12, maxSeconds: 50 },
    fields: { ...PLAIN, revocation_statements: `SELECT pg_sleep(4); ${DROP}` },
  },
  lasting: { path: "lasting/creds/lasting", ...LASTING, expires: true, fields: EXPIRING },
  /** Its leases expire during the run, but only long after the revocation of their tokens. */
  owned: {
    path: "lasting/creds/owned",
    ...{ ...LASTING, ttlSeconds: 60 },
    fields: { ...PLAIN, default_ttl: 60 },
  },
  blocked: {
    path: "lasting/creds/blocked",
    ...LASTING,
    fields: { ...PLAIN, revocation_statements: `LOCK TABLE orders; ${DROP}` },
  },
  broken: {
    path: "lasting/creds/broken",
    ...LASTING,
    fields: { creation_statements: `${CREATE}; COMMIT; GRANT missing TO "{{name}}"` },
  },
  shared: {
    path: "lasting/creds/shared",
    ...LASTING,
    fields: { db_name: "named", creation_statements: `${DROP}; ${CREATE}` },
  },
  taken: { path: `lasting/creds/${STRANGER}`, ...LASTING, fields: { ...PLAIN, db_name: "named" } },
  spare: { path: "spare/creds/spare", ...LASTING, fields: PLAIN },
} satisfies Record<string, Role>;

const SCHEDULES = {
  daily: { fields: { rotation_period: "24h" }, everyMs: 24 * HOUR_MS },
  periodic: { fields: { rotation_period: "20s" }, everyMs: 20_000 },
  minutely: { fields: { rotation_schedule: "* * * * *" }, everyMs: 60_000, isCron: true },
  windowed: {
    fields: { rotation_schedule: "0 */2 * * *", rotation_window: "1h" },
    ...{ everyMs: 2 * HOUR_MS, isCron: true, windowMs: HOUR_MS },
  },
} satisfies Record<string, Schedule>;

export class Scene {
  readonly world: World;
  readonly server: AccountServer;
  readonly obstacles: Obstacles;
  readonly restores: Restore[] = [];
  /** The leases that clients have received, by the path of their role. */
  readonly leases = new Map<string, Lifetime[]>();
  /** By the name of the static role, which is also that of its account. */
  readonly rotations = new Map<string, Rotations>();
  /** The accounts that Coffer must never drop. */
  readonly permanent = [ADMINISTRATOR, ...Object.keys(SCHEDULES)];

  constructor({ cluster }: Actor) {
    this.world = cluster.world;
    this.server = new AccountServer(cluster.network);
    this.obstacles = new Obstacles(cluster.world);
    for (const name of [...this.permanent, STRANGER])
      this.server.catalog.accounts.set(name, newAccount("first"));
    for (const [name, schedule] of Object.entries(SCHEDULES))
      this.rotations.set(name, new Rotations(name, schedule, this));
    this.server.onChange = (statement, begunMs) => {
      const [, name = "", password = ""] = /ALTER ROLE "(.*?)" WITH PASSWORD '(.*?)'/.exec(statement) ?? [];
      this.rotations.get(name)?.applied(password, { begunMs, endedMs: this.world.nowMs });
    };
  }

  get now(): Span {
    return { begunMs: this.world.nowMs, endedMs: this.world.nowMs };
  }

  wasRestoredSince(atMs: number): boolean {
    return this.restores.some(({ restoring }) => restoring.endedMs > atMs);
  }

  async prepare(actor: Actor): Promise<void> {
    const connect = (path: string, template: string) =>
      actor.put(path, {
        plugin_name: "postgresql-database-plugin",
        connection_url: `postgresql://{{username}}:{{password}}@${SERVER}/app?sslmode=disable`,
        ...{ username: ADMINISTRATOR, password: "first", allowed_roles: "*", username_template: template },
      });
    for (const [mount, config] of Object.entries(MOUNTS)) {
      await actor.put(`sys/mounts/${mount}`, { type: "database", config });
      await connect(`${mount}/config/main`, "v-{{.RoleName}}-{{.DisplayName}}-{{random 12}}");
    }
    await connect("lasting/config/named", "{{.RoleName}}");
    for (const { path, fields } of Object.values<Role>(ROLES))
      await actor.put(path.replace("creds", "roles"), { db_name: "main", ...fields });
    for (const [name, { fields }] of Object.entries(SCHEDULES)) {
      const creation = { begunMs: this.world.nowMs, endedMs: Number.POSITIVE_INFINITY };
      this.rotations.get(name)?.requests.push(creation);
      await actor.put(`brief/static-roles/${name}`, { db_name: "main", username: name, ...fields });
      creation.endedMs = this.world.nowMs;
    }
    await actor.put("sys/policies/acl/user", { policy: 'path "+/creds/*" { capabilities = ["read"] }' });
  }
}
