import { utf8 } from "#lib/base/bytes.ts";
import { type Jwk, thumbprintOf } from "#lib/crypto/jws.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ListOptions, ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";

export interface Account {
  readonly id: string;
  /** `Directory.name`. */
  readonly directory: string;
  readonly status: "valid" | "deactivated" | "revoked";
  readonly jwk: Jwk;
  readonly contact: readonly string[];
  readonly hasAgreed: boolean;
  /** External account binding ID; "": none. */
  readonly eabId: string;
  readonly createdMs: number;
  /** Absent: it was not revoked. */
  readonly revokedMs?: number;
}

const ACCOUNTS = "acme/account/";
const KEYS = "acme/key/";
const accountRecord = jsonRecord<Account>("pki-acme-account", 1);
const keyRecord = jsonRecord<{ id: string }>("pki-acme-key", 1);

export function findAccount(storage: ReadStorageView, directory: string, id: string): Account | undefined {
  const account = /^[\w-]{1,64}$/.test(id) ? storage.read(accountRecord, ACCOUNTS + id) : undefined;
  return account?.directory === directory ? account : undefined;
}

export function findAccountOfKey(storage: ReadStorageView, directory: string, jwk: Jwk): Account | undefined {
  const found = storage.read(keyRecord, keyPlace(directory, jwk));
  return found && findAccount(storage, directory, found.id);
}

function keyPlace(directory: string, jwk: Jwk): string {
  return `${KEYS}${Buffer.from(sha256(utf8(`${directory} ${thumbprintOf(jwk)}`))).toString("hex")}`;
}

export function writeAccount(storage: StorageView, account: Account): void {
  storage.write(accountRecord, ACCOUNTS + account.id, account);
  storage.write(keyRecord, keyPlace(account.directory, account.jwk), { id: account.id });
}

/** The old key no longer identifies the account. */
export function changeKey(storage: StorageView, account: Account, jwk: Jwk): Account {
  storage.delete(keyPlace(account.directory, account.jwk));
  const changed = { ...account, jwk };
  writeAccount(storage, changed);
  return changed;
}

export function deleteAccount(storage: StorageView, account: Account): void {
  storage.delete(ACCOUNTS + account.id);
  storage.delete(keyPlace(account.directory, account.jwk));
}

export function listAccounts(storage: ReadStorageView, options?: ListOptions): Promise<string[]> {
  return storage.list(ACCOUNTS, options);
}

export function accountById(storage: ReadStorageView, id: string): Account | undefined {
  return storage.read(accountRecord, ACCOUNTS + id);
}
