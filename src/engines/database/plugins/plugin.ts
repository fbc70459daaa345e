// The interface that each database implements. Register new ones in `all.ts`.
import type { Duplex } from "node:stream";
import type { CloudContext } from "#integrations/clouds/service-call.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { DatabasePrograms } from "#sdk/logical/database-programs.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError, type EgressExchange, type SocketPlace } from "#sdk/logical/egress.ts";

/** The fields of `config/:name`, without the password. */
export type ConnectionDetails = Readonly<Record<string, string | number | boolean>>;

export type CredentialType = "password" | "rsa_private_key" | "client_certificate";

export interface DatabasePlugin<S = unknown> {
  readonly names: readonly string[];
  readonly credentialTypes: readonly CredentialType[];
  /** Accounts are only defined by statements, so a role must have some. */
  readonly needsStatements: boolean;
  /** The server itself disables accounts when they expire. */
  readonly supportsExpiration: boolean;
  /** The plugin chooses the names of new accounts: `createNamed` returns them. */
  readonly namesAccounts?: true;
  /** Coffer logs in with a key in the settings, which can only be changed where it was created. */
  readonly hasOwnKey?: true;
  /** Statements are JSON, in which no placeholder is filled in. */
  readonly hasLiteralStatements?: true;
  readonly defaultName: string;
  /** Reads and checks the details. @throws VaultError invalid_request that names the field */
  settingsOf(details: ConnectionDetails): S;
  /** Describes a restriction in `connection_url` that has no effect. Stored connections keep it. */
  ignoredRestriction?(url: string): string | undefined;
  /**
   * Where a name alone does not identify an account: the client hosts (MySQL) or databases (MongoDB) for
   * which the statements create it. `undefined`: they do not show all.
   */
  scopesOf?(creation: readonly string[]): readonly string[] | undefined;
  /** The hosts that receive the password. */
  serversOf(settings: S): readonly string[];
  /** @param password the current one, which replaces the placeholder in the details. @throws LoginRejected */
  connect(settings: S, password: string, line: Line): Promise<Session>;
}

/** The transport of one session. Its sockets close with the session or at the deadline. */
export interface Line {
  open(place: SocketPlace): Duplex;
  /** For HTTP APIs, whose sessions last for one external call. */
  readonly web: Pick<EgressExchange, "exchange">;
  readonly signal: AbortSignal;
  readonly clock: Pick<CloudContext, "pause" | "wallMs">;
  /** For external plugins. */
  readonly programs?: DatabasePrograms | undefined;
  /** The first socket error, which some drivers swallow. */
  readonly fault: Error | undefined;
  remainingMs(): number;
}

/** An authenticated session. Methods throw RejectedCallError only on proof: see `unknownOutcome`. */
export interface Session {
  /** The settings that the server has not applied, and why. */
  readonly warnings?: readonly string[];
  /** Whether the login was checked by a proxy or a replica, whose passwords may lag. Absent: no. */
  isRelayed?(): Promise<boolean>;
  /** Logs in again, if `connect` may have reused an earlier login. */
  verify?(remainingMs: number): Promise<void>;
  create(account: NewAccount, remainingMs: number): Promise<void>;
  /** In place of `create`, where the database names the account. @returns its name */
  createNamed?(account: UnnamedAccount, remainingMs: number): Promise<string>;
  /** "unknown": the database does not say, or is a replica that may lag. */
  exists(username: string): Promise<boolean | "unknown">;
  /** Lists all accounts, if supported. `undefined`: the server is a replica, which may lag. */
  names?(): Promise<readonly string[] | undefined>;
  /**
   * Without statements: drops the account after revoking the permissions that the database reports, and
   * succeeds if it is already gone. Statements run even if the account is not visible.
   * @returns "absent" if the responding server lacks it, where each call may reach a different server
   */
  drop(
    username: string,
    statements: readonly string[],
    remainingMs: number,
    origin?: AccountOrigin,
  ): Promise<void> | Promise<"absent" | undefined>;
  /**
   * Denies logins ahead of `drop`. It must not create an account that is gone. Absent: the database cannot.
   * @returns whether an account was locked
   */
  lock?(username: string, origin: AccountOrigin): Promise<boolean>;
  /** In place of `lock`, for an account that a later lease may use. @returns whether it was removed */
  removePassword?(username: string): Promise<boolean>;
  /** @returns "verified" if the server shows that an account changed which Coffer's login may not reach */
  setCredential(
    change: CredentialUpdate,
    remainingMs: number,
  ): Promise<void> | Promise<"verified" | undefined>;
  /** Whether a rotation with these statements is known to skip the account that has logged in. */
  isOtherAccount?(username: string, statements: readonly string[]): Promise<boolean>;
  extend(extension: Extension, remainingMs: number): Promise<void>;
}

export interface AccountOrigin {
  /** The result of `scopesOf` when the account was created. Imported and older leases have none. */
  readonly scopes?: readonly string[] | undefined;
  /** The role's current statements, which may have changed since. */
  readonly creation?: readonly string[];
  readonly revocation?: readonly string[];
  /** The name has a random part, so every account with it belongs to this lease. Absent: not recorded. */
  readonly isRandom?: boolean | undefined;
  /** The account is not locked, so a later lease may rely on its privileges. */
  readonly staysUsable?: boolean;
}

/** The credential as statements may name it. */
export type CredentialValues =
  | { readonly password: string }
  | { readonly public_key: string }
  /** The distinguished name of a certificate. */
  | { readonly subject: string };

export interface NewAccount {
  readonly username: string;
  readonly credential: CredentialValues;
  readonly statements: readonly string[];
  /** For changes that the server does not roll back itself after a failure. */
  readonly rollbackStatements: readonly string[];
  readonly untilWallMs: number;
}

interface UnnamedAccount extends Omit<NewAccount, "username"> {
  readonly displayName: string;
  readonly role: string;
}

export interface CredentialUpdate {
  readonly username: string;
  readonly credential: CredentialValues;
  readonly statements: readonly string[];
}

export interface Extension {
  readonly username: string;
  readonly statements: readonly string[];
  readonly untilWallMs: number;
}

export function serverAt(place: SocketPlace): string {
  return "path" in place ? place.path : place.host;
}

export class LoginRejected extends RejectedCallError {
  constructor(message: string, options?: { cause?: unknown }) {
    super("refused", message, options);
    this.name = "LoginRejected";
  }
}

/**
 * For every error response that does not prove that the statement had no effect. A proxy reports a lost
 * server in the database's protocol, and a cluster reports a timeout for a write that some members applied.
 */
export function unknownOutcome(report: string): EgressError {
  return new EgressError("unusable answer", report);
}

/** Runs the role's rollback statements. @returns the rejection, plus the rollback's if that fails too */
export async function rolledBack(
  rejection: RejectedCallError,
  rollback: () => Promise<void>,
): Promise<RejectedCallError> {
  try {
    await rollback();
    return rejection;
  } catch (error) {
    if (!(error instanceof RejectedCallError)) throw error;
    return new RejectedCallError(rejection.rejection, `${rejection.message}; ${error.message}`, {
      cause: rejection,
    });
  }
}

/** As statements show it: `2026-01-02 03:04:05+0000`. */
export function expirationText(wallMs: number): string {
  return `${new Date(wallMs).toISOString().slice(0, 19).replace("T", " ")}+0000`;
}

/** A server's message may contain a part of a statement. */
export function withoutSecrets(message: string, secrets: readonly string[]): string {
  let shown = message;
  for (const secret of secrets) {
    for (const form of [
      secret,
      secret.replaceAll("'", "''"),
      secret.replaceAll("\\", "\\\\").replaceAll("'", "''"),
    ]) {
      if (form !== "") shown = shown.replaceAll(form, "[password]");
    }
  }
  return shown;
}

/** For databases that only support passwords. */
export function passwordOf(credential: CredentialValues, product: string): string {
  return "password" in credential ? credential.password : throwInvalid(`${product} only supports passwords`);
}

// `{{username}}` and `{{password}}` in the addresses of databases.
export interface LoginTemplate {
  readonly username: string;
  /** `undefined`: the current password is inserted there. */
  readonly password: string | undefined;
}

const PASSWORD = "{{password}}";
const ANY = /\{\{(?:username|password)\}\}/;

/** @param written name and password in the address; absent: it contains none */
export function loginOf(
  details: ConnectionDetails,
  written: { username?: string | undefined; password?: string | undefined },
): LoginTemplate {
  const username = String(details.username ?? "");
  if (ANY.test(username)) throwInvalid("username and/or password cannot contain the template variables");
  const { username: name = "{{username}}", password = PASSWORD } = written;
  if (password !== PASSWORD && ANY.test(password))
    throwInvalid("connection_url: {{password}} must be the whole password");
  return {
    username: name.replaceAll("{{username}}", username),
    password: password === PASSWORD ? undefined : password,
  };
}

/** Percent-decodes part of a URL. @throws VaultError invalid_request for an invalid escape */
export function decodedPart(part: string): string;
export function decodedPart(part: string | undefined): string | undefined;
export function decodedPart(part: string | undefined): string | undefined {
  try {
    return part && decodeURIComponent(part);
  } catch {
    return throwInvalid("connection_url: a % in name or password must be written as %25");
  }
}

/** A string field; absent: empty. */
export function textIn(details: ConnectionDetails, name: string): string {
  return String(details[name] ?? "");
}

/** By OpenSSL message prefix, since not every driver passes on the codes. */
const UNTRUSTED: Readonly<Record<string, string>> = {
  "self-signed certificate in": "was issued by an unknown CA",
  "self-signed certificate": "is self-signed",
  "self signed certificate": "is self-signed",
  "unable to get": "was issued by an unknown CA",
  "unable to verify": "was issued by an unknown CA",
  "certificate has expired": "has expired",
  "Hostname/IP does not match": "does not match the host name",
};

interface Place {
  /** The field that names the server. */
  readonly field: string;
  readonly address: string;
  /** The field for CA certificates. */
  readonly authorities: string;
}

/** @param error of a socket or a driver, while it connects */
export function connectionFailure(error: unknown, { field, address, authorities }: Place): EgressError {
  if (error instanceof EgressError) return error;
  const { code, message } = firstOf(error);
  const fail = (failure: EgressError["failure"], reason: string) =>
    new EgressError(failure, reason, { cause: error });
  const distrust = Object.entries(UNTRUSTED).find(([begin]) => message.startsWith(begin))?.[1];
  if (distrust) {
    const [reason] = message.split(";");
    return fail("untrusted", `${authorities}: the certificate of ${address} ${distrust} (${reason})`);
  }
  switch (code) {
    case "ECONNREFUSED":
      return fail("unreachable", `${field}: cannot connect to ${address} (${code})`);
    case "ENOTFOUND":
    case "EAI_AGAIN":
      return fail("unreachable", `${field}: cannot resolve the name of ${address} (${code})`);
    case "ENOENT":
      return fail("unreachable", `${field}: the socket ${address} does not exist (${code})`);
    default:
      return fail("unreachable", `${field}: cannot connect to ${address}: ${message}`);
  }
}

/** A host with several addresses fails with an aggregate error. */
function firstOf(error: unknown): { code: string; message: string } {
  const one = error instanceof AggregateError ? error.errors[0] : error;
  const { code = "", message = "no answer" } = (one ?? {}) as { code?: unknown; message?: unknown };
  return { code: String(code), message: String(message) };
}
