// A managed service account as a credential: its current and desired state.
import { utf8Text } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { Secret } from "#lib/base/secret.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import type { Credentials, ReadCredentials } from "#sdk/logical/effects/credentials.ts";
import type { CredentialChange } from "#sdk/logical/effects/intent.ts";
import { KNOWN_AFTER_MS } from "#sdk/logical/effects/leased-secret.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { type Bindings, without } from "../bindings.ts";
import { GCP, WIDTHS } from "../gcp-mount.ts";

/** Credentials of this kind are named like the paths of their accounts: `roleset/web`. */
export const ACCOUNT = "account";

export interface AccountKey {
  readonly id: string;
  /** The key file. */
  readonly file: string;
}

export interface Account {
  readonly email: string;
  readonly project: string;
  /** The mount created it and deletes it with its path. */
  readonly isOwn: boolean;
  readonly bindings: Bindings;
  /** Used to generate tokens. */
  readonly key?: AccountKey;
  /** The wall-clock time at which it was stored, or got its key. Absent: long ago. */
  readonly madeAtMs?: number | undefined;
}

/** What a change left in Google Cloud, to be removed. */
export interface Remainder {
  readonly email: string;
  readonly bindings: Bindings;
  readonly keyId?: string | undefined;
  readonly isWholeAccount: boolean;
  /** As in `Account`. */
  readonly madeAtMs?: number | undefined;
  /** Of a canceled change, which may not have granted these roles. */
  readonly isUnconfirmed?: true;
}

export interface AccountState {
  /** Absent: deleted. */
  readonly account?: Account;
  readonly remainders: readonly Remainder[];
}

export interface DesiredAccount {
  readonly email: string;
  /** Set if the account must be created. */
  readonly own?: { readonly project: string; readonly id: string; readonly displayName: string };
  readonly bindings: Bindings;
  readonly needsKey: boolean;
}

export type AccountSpec = { readonly id: string } & (
  | { readonly wish: "have"; readonly wanted: DesiredAccount }
  | { readonly wish: "end" | "tidy" }
);

export function secretOf(value: AccountState | AccountSpec): Secret {
  return Secret.ofText(JSON.stringify(value));
}

export function stateOf(secret: Secret | undefined): AccountState {
  return secret ? JSON.parse(utf8Text(secret.reveal())) : { remainders: [] };
}

/** @returns the pending change or, after a restore, one that reapplies the restored state */
export function specOf(secret: Secret): AccountSpec {
  const value: JsonObject & (AccountSpec | AccountState) = JSON.parse(utf8Text(secret.reveal()));
  if ("wish" in value) return value as AccountSpec;
  const { account } = value as AccountState;
  if (!account) return { wish: "end", id: "" };
  const { email, project, isOwn, bindings, key } = account;
  const own = { project, id: email.slice(0, email.indexOf("@")), displayName: "" };
  return {
    wish: "have",
    id: "",
    wanted: { email, ...(isOwn && { own }), bindings, needsKey: key !== undefined },
  };
}

export function findAccount(credentials: ReadCredentials, name: string): Account | undefined {
  return stateOf(credentials.find(ACCOUNT, name)?.current).account;
}

/** Whether some of Google's servers may not know the account or its key yet. */
export function isReplicating({ madeAtMs }: Pick<Account, "madeAtMs">, wallMs: number): boolean {
  return madeAtMs !== undefined && Math.abs(wallMs - madeAtMs) < KNOWN_AFTER_MS;
}

/** Whether the mount has created this service account for `name`, and deleted it since. */
export function wasDeleted(credentials: ReadCredentials, name: string, email: string): boolean {
  const { account, remainders } = stateOf(credentials.find(ACCOUNT, name)?.current);
  return name.startsWith(ROLESETS) && ![account, ...remainders].some((one) => one?.email === email);
}

/** The pending change, unless it only reapplies the current state. */
export function pendingChange(credentials: ReadCredentials, name: string): AccountSpec | undefined {
  const next = credentials.find(ACCOUNT, name)?.next;
  const spec = next && specOf(next);
  return spec?.id ? spec : undefined;
}

/** Why `name` has no service account, for error messages. */
export function whyNoAccount(credentials: ReadCredentials, name: string): string {
  return pendingChange(credentials, name)?.wish === "have"
    ? "its creation is in progress, try again soon"
    : "its deletion or creation did not complete, repeat that request";
}

/** The part of `remainder` that `account` does not use. */
export function unusedBy(account: Account | undefined, remainder: Remainder): Remainder {
  if (account?.email !== remainder.email) return remainder;
  return { ...remainder, bindings: without(remainder.bindings, account.bindings), isWholeAccount: false };
}

/**
 * Cancels a rejected change, which may never complete. What it may have created is stored for removal, so it
 * is not lost if the next change fails too. @throws VaultError not_executed while the change may succeed
 */
export function cancelPending(credentials: Credentials, name: string): void {
  const credential = credentials.find(ACCOUNT, name);
  const pending = pendingChange(credentials, name);
  if (!credential || !pending) return;
  if (!credential.isRejected || credential.isRetrying) throwInProgress();
  const state = stateOf(credential.current);
  const remainders = [...state.remainders];
  if (pending.wish === "have") {
    const { email, bindings, own } = pending.wanted;
    const isWholeAccount = own !== undefined;
    remainders.push(unusedBy(state.account, { email, bindings, isWholeAccount, isUnconfirmed: true }));
  }
  const value = secretOf({ ...state, remainders });
  credentials.put(ACCOUNT, name, { connection: GCP, value, changedAtWallMs: credential.changedAtWallMs });
}

/** An unfinished deletion may have removed roles that the stored state still lists. @throws VaultError */
export function requireNoDeletion(credentials: ReadCredentials, name: string): void {
  if (pendingChange(credentials, name)?.wish === "end") throwInProgress("repeat its deletion first");
}

function throwInProgress(advice = "try again soon"): never {
  throw new VaultError(
    "not_executed",
    `not executed: a change to this service account is in progress, ${advice}`,
  );
}

/** @throws VaultError not_executed while another change is under way */
export function accountChange(
  credentials: Credentials,
  name: string,
  spec: { wish: "have"; wanted: DesiredAccount } | { wish: "end" },
): CredentialChange {
  if (spec.wish === "have") requireNoDeletion(credentials, name);
  cancelPending(credentials, name);
  const credential = credentials.find(ACCOUNT, name);
  if (credential?.next && !credential.isReplaceable) throwInProgress();
  return { name, connection: GCP, width: WIDTHS.accounts, next: secretOf({ ...spec, id: randomUuid() }) };
}

export const TOKEN = "access_token";
export const KEY = "service_account_key";

interface AccountRecord {
  secretType: string;
  /** OAuth scopes. */
  scopes: readonly string[];
  /** The old server's hash of the bindings, until the account is written in Coffer. */
  importedBindings?: string;
}

export const accountRecord = jsonRecord<AccountRecord>("gcp-account", 1);
export const ROLESETS = "roleset/";
export const STATIC_ACCOUNTS = "static-account/";

export function readAccount(cachedStorage: ReadStorageView, name: string): AccountRecord | undefined {
  return cachedStorage.read(accountRecord, name);
}

interface Sent {
  readonly secret_type?: string | undefined;
  readonly token_scopes?: readonly string[] | undefined;
}

export function changedRecord(
  before: AccountRecord | undefined,
  { secret_type: type, token_scopes: sentScopes }: Sent,
): AccountRecord {
  if (before && type !== undefined && type !== before.secretType)
    throwInvalid("cannot change secret_type after creation");
  const secretType = before?.secretType ?? type ?? TOKEN;
  if (secretType !== TOKEN && secretType !== KEY) throwInvalid(`secret_type: expected ${TOKEN} or ${KEY}`);
  const scopes = sentScopes ?? before?.scopes ?? [];
  if (secretType === TOKEN && scopes.length === 0)
    throwInvalid("token_scopes must be provided for access tokens");
  if (secretType !== TOKEN && sentScopes?.length)
    throwInvalid(`token_scopes cannot restrict a key: remove it, or use secret_type=${TOKEN}`);
  return { secretType, scopes: secretType === TOKEN ? scopes : [] };
}
