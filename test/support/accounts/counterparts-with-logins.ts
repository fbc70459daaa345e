// Servers that check passwords, and the engines that rotate those: a row for each kind of account.
import { ldapEngine } from "#auth/ldap/ldap-engine.ts";
import { databaseEngine } from "#engines/database/database-engine.ts";
import { ldapSecretsEngine } from "#engines/ldap/ldap-secrets-engine.ts";
import { type Directory, type Egress, EgressError } from "#sdk/logical/egress.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import type { Counterpart, Things } from "./counterpart.ts";
import type { EngineRow } from "./counterparts-of-engines.ts";
import { overHttp, REJECTION } from "./over-http.ts";

/** The keys of what a server knows. */
export const passwordOf = (name: string): string => `password/${name}`;
/** Changes succeed without effect. */
export const IGNORES_CHANGES = "ignores changes";
/** A password cannot be set twice. */
export const HAS_HISTORY = "has history";
/** Coffer's host may not use this account. */
export const DENIED = "denied";
export const FAILED_LOGINS = "failed logins";
export const TYPED = "typed-pw";

function logIn(things: Things, name: string, password: string): boolean {
  const isIn = things.get(passwordOf(name)) === password && things.get(DENIED) !== name;
  if (!isIn && things.get(DENIED) === name)
    things.set(FAILED_LOGINS, Number(things.get(FAILED_LOGINS) ?? 0) + 1);
  return isIn;
}

/** @returns whether the server reports success */
function change(things: Things, name: string, password: string): boolean {
  if (things.has(IGNORES_CHANGES)) return true;
  if (things.has(HAS_HISTORY) && things.has(`used/${password}`)) return false;
  things.set(passwordOf(name), password).set(`used/${password}`, true);
  return true;
}

/** Elasticsearch. Each replica checks logins itself, and the first one makes all changes. */
const search = overHttp(
  ({ method, path, authorization, sent }, things) => {
    if (method === "GET") {
      const [name = "", password = ""] = atob(authorization.replace("Basic ", "")).split(":");
      if (!logIn(things, name, password)) return [401, {}];
      return path.endsWith("/_authenticate") ? [200, {}] : [404, {}];
    }
    const [, changed] = /\/user\/(.+)\/_password$/.exec(path) ?? [];
    return changed === undefined || change(things, changed, sent.password) ? [200, {}] : [400, REJECTION];
  },
  { leaderWrites: true },
);

const BASE = "dc=example,dc=org";
const dnOf = (name: string): string => `cn=${name},${BASE}`;
const nameIn = (dn: string): string => dn.replace(/^cn=|,.*/g, "");

/** A directory whose replicas pass changes on to the first one. */
function ldap(server: Counterpart): Egress {
  const reject = (): never => {
    throw new EgressError("refused", REJECTION);
  };
  const directory: Directory = {
    bind: (dn, password) => server.ask({ respond: (things) => logIn(things, nameIn(dn), password), reject }),
    async changePassword(dn, next) {
      const respond = (things: Things) => change(things, nameIn(dn), next);
      if (!(await server.ask({ respond, reject, isForLeader: true }))) reject();
    },
    search: async (base) => [{ dn: base === BASE ? dnOf("ann") : base, attributes: new Map() }],
    change: async () => "done",
  };
  return { ...connectOnlyTo([]), withDirectory: (_server, work) => work(directory) };
}

export interface RotationRow extends EngineRow {
  readonly name: string;
  /** The account whose password rotates. It begins with `TYPED`. */
  readonly account: string;
  readonly rotate: string;
}

export interface RootRow extends RotationRow {
  /** A request for which the mount logs in. */
  readonly use: readonly [path: string, body: Record<string, unknown>];
  readonly settings: {
    readonly path: string;
    readonly url: string;
    /** A write that the mount accepts without a login. */
    withPassword(password: string): Record<string, unknown>;
  };
}

export interface StaticRow extends RotationRow {
  readonly shown: string;
  /** A request that leads the mount to another address, with the password of its own account. */
  readonly move: readonly [path: string, body: Record<string, unknown>];
}

const things: Things = new Map([
  [passwordOf("admin"), TYPED],
  [passwordOf("robot"), TYPED],
  [passwordOf("ann"), "ann-pw"],
]);
const database = {
  plugin_name: "elasticsearch-database-plugin",
  url: "https://search.example:9200",
  allowed_roles: "*",
  username: "admin",
  password: TYPED,
};
const directory = { url: "ldap://one.example", binddn: dnOf("admin"), bindpass: TYPED, userdn: BASE };
const robot = { username: "robot", rotation_period: "240h", skip_import_rotation: true };
const OF_DATABASE = {
  engine: databaseEngine,
  egress: search,
  things,
  setup: { "config/main": database, "static-roles/robot": { ...robot, db_name: "main", password: TYPED } },
};
const OF_LDAP = {
  engine: ldapSecretsEngine,
  egress: ldap,
  things,
  setup: { config: directory, "static-role/robot": { ...robot, dn: dnOf("robot") } },
};

const BIND = { url: directory.url, withPassword: (bindpass: string) => ({ bindpass }) };

export const ROOT_ROWS: readonly RootRow[] = [
  {
    ...OF_DATABASE,
    name: "database",
    account: "admin",
    rotate: "m/rotate-root/main",
    settings: {
      path: "m/config/main",
      url: database.url,
      withPassword: (password) => ({ password, verify_connection: false }),
    },
    use: ["m/rotate-role/robot", {}],
  },
  {
    ...OF_LDAP,
    name: "ldap",
    account: "admin",
    rotate: "m/rotate-root",
    settings: { ...BIND, path: "m/config" },
    use: ["m/rotate-role/robot", {}],
  },
  {
    ...OF_LDAP,
    engine: ldapEngine,
    setup: { config: directory },
    name: "ldap auth",
    account: "admin",
    rotate: "auth/m/config/rotate-root",
    settings: { ...BIND, path: "auth/m/config" },
    use: ["auth/m/login/ann", { password: "ann-pw" }],
  },
];

const STATIC = { account: "robot", rotate: "m/rotate-role/robot" };

export const STATIC_ROWS: readonly StaticRow[] = [
  {
    ...OF_DATABASE,
    ...STATIC,
    name: "database",
    shown: "m/static-creds/robot",
    move: ["m/config/main", { ...database, url: "https://other.example:9200" }],
  },
  {
    ...OF_LDAP,
    ...STATIC,
    name: "ldap",
    shown: "m/static-cred/robot",
    move: ["m/config", { ...directory, url: "ldap://other.example" }],
  },
];
