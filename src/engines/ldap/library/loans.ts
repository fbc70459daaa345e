// Library accounts. A check-out gets a new password, and a check-in rotates it to an undisclosed one.
import { utf8Text } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { Secret } from "#lib/base/secret.ts";
import { sha256Text } from "#lib/crypto/sha256.ts";
import { setPassword } from "#sdk/framework/directory/password.ts";
import { defineCredential } from "#sdk/logical/effects/credential-kind.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { defineStoredSecret, type RevocationViews } from "#sdk/logical/effects/leased-secret.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { findAccount, type LdapMount, ownerOf } from "../ldap-mount.ts";

export interface Borrower {
  /** "": the token has no entity. */
  readonly entityId: string;
  /** Digest of the token's accessor. */
  readonly tokenDigest: string;
}

export interface LibraryAccount {
  /** Digest of the last borrower's password; "": the account's original one. */
  knownDigest: string;
  /** Absent: available. */
  loan?: Borrower & { readonly id: string };
}

export const accountRecord = jsonRecord<LibraryAccount>("ldap-lent-account", 1);
export const LENT = "lent";

export function accountKey(username: string): string {
  return `lent-account/${encodeURIComponent(username)}`;
}

export function readAccount(cachedStorage: ReadStorageView, username: string): LibraryAccount | undefined {
  return cachedStorage.read(accountRecord, accountKey(username));
}

export function digestOf(value: Secret): string {
  return sha256Text(value.reveal());
}

export const libraryCredential = defineCredential<LdapMount>({
  name: LENT,
  isLeased: true,
  isResettable: () => true,
  async apply(mount, username, { next, current }, externalCall) {
    if (!next) throw new RejectedCallError("refused", "there is no new password");
    const { cachedStorage } = externalCall;
    // After a restore, a password history would reject the old value, and a later borrower would keep access.
    const isUnneeded =
      current && digestOf(current) === digestOf(next) && !readAccount(cachedStorage, username)?.loan;
    const generated = isUnneeded ? Secret.ofText(mount.newPassword(cachedStorage)) : undefined;
    await mount.withDirectory(externalCall, async (directory, config) => {
      const dn = await findAccount(
        directory,
        { cachedStorage, config },
        { username },
        ownerOf(cachedStorage, username),
      );
      await setPassword(directory, dn, utf8Text((generated ?? next).reveal()), config.directory);
    });
    return generated;
  },
  makeNext: (mount, _username, { cachedStorage }) => Secret.ofText(mount.newPassword(cachedStorage)),
  /** Due immediately while a former borrower knows the password. */
  nextChange(_mount, username, { cachedStorage, current }) {
    const account = readAccount(cachedStorage, username);
    if (!account || account.loan) return undefined;
    const isKnown = account.knownDigest === "" ? isUnset(current) : isBorrowed(account, current);
    return isKnown ? 0 : undefined;
  },
});

/** Whether the account still has the password that its last borrower received. */
export function isBorrowed(account: LibraryAccount | undefined, current: Secret | undefined): boolean {
  return current !== undefined && digestOf(current) === account?.knownDigest;
}

function isUnset(current: Secret | undefined): boolean {
  return current === undefined || current.reveal().length === 0;
}

export const loan = defineStoredSecret<LdapMount>({
  name: "loan",
  revoke: (_mount, internal, views) => revokeLoan(internal, views),
});

export function revokeLoan(
  { username, id }: JsonObject,
  { cachedStorage, credentials }: RevocationViews,
): void {
  const account = readAccount(cachedStorage, String(username));
  // It may have been checked in and out again.
  if (account?.loan?.id !== id || !account) return;
  cachedStorage.write(accountRecord, accountKey(String(username)), { knownDigest: account.knownDigest });
  credentials.reschedule(LENT, String(username));
}
