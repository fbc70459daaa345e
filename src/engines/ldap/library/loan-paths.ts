// ldap/library/:name/check-out and check-in, and check-in for others at library/manage/:name
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { sha256Text } from "#lib/crypto/sha256.ts";
import { DIRECTORY } from "#sdk/framework/directory/bind-password.ts";
import { changesCredential } from "#sdk/logical/effects/credential-kind.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { seconds, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type OperationDeclaration, type ReadCall, type WriteCall } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { LdapMount } from "../ldap-mount.ts";
import { findLibrary, type LibraryRecord, requireLibrary } from "./library-paths.ts";
import {
  accountKey,
  accountRecord,
  type Borrower,
  digestOf,
  LENT,
  libraryCredential,
  loan,
  readAccount,
} from "./loans.ts";

const nameFields = { name: text("Name of the library set.") };
const checkOutFields = { ...nameFields, ttl: seconds("Check-out duration, if shorter than the library's.") };
const checkInFields = {
  ...nameFields,
  service_account_names: textList("Accounts to check in. Default: the one that the caller checked out."),
};
type CheckOutCall = WriteCall<typeof checkOutFields>;
type CheckInFields = typeof checkInFields;

export const checkOutPath = definePath<LdapMount>()(checkOutFields, {
  pattern: "library/:name*/check-out",
  orLowercase: findLibrary,
  summary: "Check out an account.",
  operations: {
    update: {
      summary: "Check out an available account, with a new password.",
      writes: true,
      isExternal: true,
      run(mount, call: CheckOutCall) {
        const username = freeAccount(call);
        const change = changesCredential<LdapMount, typeof checkOutFields>(libraryCredential, {
          prepare: (_mount, { cachedStorage }) => ({
            name: username,
            connection: DIRECTORY,
            next: Secret.ofText(mount.newPassword(cachedStorage)),
          }),
          commitOutcome: (_mount, settled) => lend(username, settled),
        });
        return change.run(mount, call);
      },
    },
  },
});

/** Accounts being rotated come last, since the borrower would have to wait. */
function freeAccount({ cachedStorage, credentials, fields: { name = "" } }: CheckOutCall): string {
  const free = requireLibrary(cachedStorage, name).accounts.filter(
    (username) => !readAccount(cachedStorage, username)?.loan,
  );
  const isIdle = (username: string) => credentials.find(LENT, username)?.next === undefined;
  return free.find(isIdle) ?? free[0] ?? throwInvalid("No service accounts available for check-out.");
}

function lend(username: string, call: CheckOutCall): Response {
  const { cachedStorage, credentials, fields } = call;
  const { accounts, ttlSeconds, maxTtlSeconds } = requireLibrary(cachedStorage, fields.name ?? "");
  const password = credentials.find(LENT, username)?.current;
  if (!password || !accounts.includes(username) || readAccount(cachedStorage, username)?.loan)
    throw new VaultError(
      "not_executed",
      "not executed: another request checked out the account first, try again",
    );
  const id = randomUuid();
  const knownDigest = digestOf(password);
  cachedStorage.write(accountRecord, accountKey(username), {
    knownDigest,
    loan: { id, ...borrowerOf(call) },
  });
  return {
    data: { service_account_name: username, password: utf8Text(password.reveal()) },
    secret: {
      kind: loan.name,
      ttlSeconds: fields.ttl && ttlSeconds ? Math.min(fields.ttl, ttlSeconds) : fields.ttl || ttlSeconds,
      maxTtlSeconds,
      renewable: true,
      internal: { username, id },
    },
  };
}

function borrowerOf({ caller }: ReadCall): Borrower {
  const { entityId = "", accessor = "" } = caller ?? {};
  return { entityId, tokenDigest: sha256Text(utf8(accessor)) };
}

export const checkInPaths = [
  { pattern: "library/:name*/check-in", summary: "Check in an account.", isForAll: false },
  {
    pattern: "library/manage/:name*/check-in",
    summary: "Force the check-in of accounts, regardless of who checked them out.",
    isForAll: true,
  },
].map(({ pattern, summary, isForAll }) =>
  definePath<LdapMount>()(checkInFields, {
    pattern,
    writeEffect: "destroys",
    orLowercase: findLibrary,
    summary,
    operations: { update: checkIn(isForAll) },
  }),
);

/** The response waits for the first account's rotation. The others follow immediately. */
function checkIn(isForAll: boolean): OperationDeclaration<LdapMount, CheckInFields> {
  return {
    summary: "The account's password is rotated.",
    freesSpace: true,
    writes: true,
    isExternal: true,
    run(mount, call) {
      const returned = returnedAccounts(call, isForAll);
      const [first] = returned;
      const response: Response = { data: { check_ins: returned } };
      if (first === undefined) return response;
      const change = changesCredential<LdapMount, CheckInFields>(libraryCredential, {
        prepare(_mount, { cachedStorage, credentials }) {
          for (const username of returned) {
            const { knownDigest = "" } = readAccount(cachedStorage, username) ?? {};
            cachedStorage.write(accountRecord, accountKey(username), { knownDigest });
            if (username !== first) credentials.reschedule(LENT, username);
          }
          return {
            name: first,
            connection: DIRECTORY,
            next: Secret.ofText(mount.newPassword(cachedStorage)),
          };
        },
        commitOutcome: () => response,
      });
      return change.run(mount, call);
    },
  };
}

function returnedAccounts(call: WriteCall<CheckInFields>, isForAll: boolean): string[] {
  const { cachedStorage, fields } = call;
  const library = requireLibrary(cachedStorage, fields.name ?? "");
  const named = fields.service_account_names ?? [];
  const mayReturn = (username: string) => isForAll || mayCheckIn(library, username, call);
  for (const username of named) {
    if (!library.accounts.includes(username))
      throwInvalid(`the library has no account ${JSON.stringify(username)}`);
    if (isCheckedOut(cachedStorage, username) && !mayReturn(username))
      throwInvalid(
        `${JSON.stringify(username)} can't be checked in because it wasn't checked out by the caller`,
      );
  }
  if (named.length > 0) return named.filter((username) => isCheckedOut(cachedStorage, username));
  const own = library.accounts.filter(
    (username) => isCheckedOut(cachedStorage, username) && mayReturn(username),
  );
  if (own.length > 1) {
    throwInvalid(
      'when multiple service accounts are checked out, the "service_account_names" to check in must be provided',
    );
  }
  return own;
}

function isCheckedOut(cachedStorage: WriteCall["cachedStorage"], username: string): boolean {
  return readAccount(cachedStorage, username)?.loan !== undefined;
}

function mayCheckIn({ isOpen }: LibraryRecord, username: string, call: WriteCall<CheckInFields>): boolean {
  const borrower = readAccount(call.cachedStorage, username)?.loan;
  if (isOpen || !borrower) return isOpen;
  const { entityId, tokenDigest } = borrowerOf(call);
  if (entityId !== "") return borrower.entityId === entityId;
  // Batch tokens have no accessor, so they cannot be told apart.
  return call.caller?.accessor !== "" && borrower.tokenDigest === tokenDigest;
}
