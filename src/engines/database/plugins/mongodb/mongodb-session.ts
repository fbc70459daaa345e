// Accounts of MongoDB. Statements are JSON: the roles of a new account, and the database that it belongs to.
import { decodeBase64, utf8Text } from "#lib/base/bytes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import {
  type AccountOrigin,
  type CredentialUpdate,
  type NewAccount,
  passwordOf,
  type Session,
  unknownOutcome,
  withoutSecrets,
} from "../plugin.ts";
import { objectIn, readStatement } from "../web-server.ts";
import type { DriverConnection } from "./driver-connection.ts";

const ADMIN = "admin";
/** https://github.com/mongodb/mongo/blob/master/src/mongo/base/error_codes.yml */
const [USER_NOT_FOUND, UNAUTHORIZED, USER_EXISTS] = [11, 13, 51_003];
/** The server is not the primary. A command that a step-down interrupts may have been applied. */
const NOT_NOW = [10_107, 13_435, 13_436];
/** The command is invalid, unsupported or denied, or names an unknown user or role. */
const REJECTED = [
  USER_NOT_FOUND,
  UNAUTHORIZED,
  USER_EXISTS,
  2,
  4,
  9,
  14,
  18,
  20,
  31,
  59,
  72,
  73,
  115,
  8000,
  11_000,
  40_414,
  40_415,
];

export interface MongodbAccounts {
  /** The database of the engine's own account. */
  readonly ownDatabase: string;
  /** The URL's database, which holds static accounts. */
  readonly database: string;
  readonly ownName: string;
  readonly writeConcern: WriteConcern | undefined;
}

interface Change {
  readonly database: string;
  readonly command: Readonly<Record<string, unknown>>;
  readonly field: string;
  readonly secret?: string;
}

export class MongodbSession implements Session {
  readonly #connection: DriverConnection;
  readonly #accounts: MongodbAccounts;

  constructor(connection: DriverConnection, accounts: MongodbAccounts) {
    this.#connection = connection;
    this.#accounts = accounts;
  }

  async create({ username, credential, statements }: NewAccount, remainingMs: number): Promise<void> {
    const { db: database = ADMIN, roles } = readStatement("creation_statements", statements);
    const secret = passwordOf(credential, "mongodb");
    // Names are unique only per database, but accounts are dropped by name.
    if (await this.exists(username))
      throw new RejectedCallError("taken", `the user ${JSON.stringify(username)} already exists`);
    const command = { createUser: username, pwd: secret, roles: rolesOf(roles) };
    const field = "creation_statements";
    await this.#change({ database: String(database || ADMIN), command, field, secret }, remainingMs);
  }

  async exists(username: string): Promise<boolean> {
    return (await this.#databasesOf(username)).length > 0;
  }

  async names(): Promise<readonly string[]> {
    try {
      const { users } = await this.#connection.command({ db: ADMIN }, { usersInfo: { forAllDBs: true } });
      return (users as { user: string }[]).map(({ user }) => user);
    } catch (error) {
      throw failureOf(error, { field: "username" });
    }
  }

  async drop(
    username: string,
    statements: readonly string[],
    remainingMs: number,
    origin?: AccountOrigin,
  ): Promise<void> {
    const field = "revocation_statements";
    const named = statements.length > 0 ? readStatement(field, statements).db : undefined;
    const found = await this.#databasesOf(username);
    // The statement may name the wrong database, and Coffer's user may not see the right one.
    const candidates = found.length > 0 ? found : (origin?.scopes ?? (named ? [String(named)] : []));
    for (const database of candidates.includes(String(named)) ? [String(named)] : candidates) {
      const command = { dropUser: username };
      await this.#change({ database, command, field }, remainingMs).catch((error: unknown) => {
        if (codeOf((error as Error).cause) !== USER_NOT_FOUND) throw error;
      });
    }
  }

  async setCredential(
    { username, credential }: CredentialUpdate,
    remainingMs: number,
  ): Promise<"verified" | undefined> {
    const secret = passwordOf(credential, "mongodb");
    const command = { updateUser: username, pwd: secret };
    const database = await this.#databaseOf(username);
    await this.#change({ database, command, field: "username", secret }, remainingMs);
    // A login would reach a user of the same name in Coffer's own database.
    return database === this.#accounts.ownDatabase ? undefined : "verified";
  }

  /** Accounts have no expiration time in MongoDB. */
  async extend(): Promise<void> {}

  async #databaseOf(username: string): Promise<string> {
    const { ownName, ownDatabase, database } = this.#accounts;
    if (username === ownName) return ownDatabase;
    const found = await this.#databasesOf(username);
    const [only = database, ...others] = found;
    return found.includes(database) || others.length > 0 ? database : only;
  }

  /** Without permission to see all users, the root account still sees those of its database. */
  async #databasesOf(username: string): Promise<string[]> {
    const { ownDatabase } = this.#accounts;
    const everywhere = { usersInfo: { forAllDBs: true }, filter: { user: username } };
    try {
      return databasesIn(await this.#connection.command({ db: ADMIN }, everywhere));
    } catch (error) {
      if (codeOf(error) !== UNAUTHORIZED) throw failureOf(error, { field: "username" });
    }
    const here = { usersInfo: { user: username, db: ownDatabase } };
    try {
      return databasesIn(await this.#connection.command({ db: ownDatabase }, here));
    } catch (error) {
      throw failureOf(error, { field: "username" });
    }
  }

  async #change(change: Change, remainingMs: number): Promise<void> {
    const { database, command } = change;
    const { writeConcern = { w: "majority" } } = this.#accounts;
    const limits = { writeConcern, maxTimeMS: Math.max(1, Math.floor(remainingMs)) };
    let response: Readonly<Record<string, unknown>>;
    try {
      response = await this.#connection.command({ db: database }, { ...command, ...limits });
    } catch (error) {
      throw failureOf(error, change);
    }
    const { errmsg } = (response.writeConcernError ?? {}) as { errmsg?: unknown };
    if (errmsg) throw new RejectedCallError("half done", `write_concern: the database reports: ${errmsg}`);
  }
}

function databasesIn({ users }: Readonly<Record<string, unknown>>): string[] {
  return (users as { db: string }[]).map(({ db }) => db);
}

/** Accepts objects, as Vault does, and names, as MongoDB does. */
function rolesOf(sent: unknown): unknown[] {
  if (!Array.isArray(sent) || sent.length === 0)
    throwInvalid("roles array is required in creation statement");
  return sent.map((role: unknown) => {
    if (typeof role === "string") return role;
    const { role: name, db } = (role ?? {}) as { role?: unknown; db?: unknown };
    if (typeof name !== "string")
      throwInvalid('creation_statements: each role needs a name: {"role": "readWrite"}');
    return db ? { role: name, db } : name;
  });
}

function codeOf(error: unknown): number {
  return Number((error as { code?: unknown } | undefined)?.code);
}

function failureOf(error: unknown, { field, secret = "" }: { field: string; secret?: string }): Error {
  if ((error as Error).name !== "MongoServerError") return error as Error;
  const code = codeOf(error);
  const report = `${field}: the database reports: ${withoutSecrets((error as Error).message, [secret])} (${code})`;
  if (NOT_NOW.includes(code)) return new EgressError("busy", report, { cause: error });
  if (!REJECTED.includes(code)) return unknownOutcome(report);
  return new RejectedCallError(code === USER_EXISTS ? "taken" : "refused", report, { cause: error });
}

/** `write_concern` (JSON, optionally in base64) in the form that MongoDB commands take. */
export interface WriteConcern {
  readonly w: number | string;
  readonly j?: true;
  readonly wtimeout?: number;
}

export function readWriteConcern(sent: string): WriteConcern | undefined {
  if (sent === "") return undefined;
  const given = objectIn(sent) ?? objectIn(decodedText(sent));
  if (!given) throwInvalid('write_concern: expected JSON such as {"wmode": "majority", "wtimeout": 5000}');
  // Keys are case-insensitive, as in Vault.
  const known = Object.fromEntries(Object.entries(given).map(([name, value]) => [name.toLowerCase(), value]));
  const { w, wmode, wtimeout, j, fsync } = known;
  return {
    w: numberIn("w", w) || String(wmode || "majority"),
    ...((j === true || fsync === true) && { j: true }),
    ...(numberIn("wtimeout", wtimeout) > 0 && { wtimeout: numberIn("wtimeout", wtimeout) }),
  };
}

function numberIn(name: string, value: unknown): number {
  if (value === undefined || value === null) return 0;
  return Number.isSafeInteger(value)
    ? Number(value)
    : throwInvalid(`write_concern: ${name} must be an integer`);
}

function decodedText(text: string): string {
  try {
    return utf8Text(decodeBase64(text) ?? new Uint8Array());
  } catch {
    return "";
  }
}

export function createdDatabases(creation: readonly string[]): string[] {
  return [String(readStatement("creation_statements", creation).db || ADMIN)];
}
