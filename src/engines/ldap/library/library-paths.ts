// ldap/library/:name and its status
import { Secret } from "#lib/base/secret.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { DIRECTORY } from "#sdk/framework/directory/bind-password.ts";
import { comparable } from "#sdk/framework/directory/names.ts";
import { listFields } from "#sdk/framework/list-names.ts";
import { type SettingsOf, setting, settingsOf } from "#sdk/framework/setting.ts";
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import { queriesExternal } from "#sdk/logical/effects/query.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { narrowing } from "#sdk/logical/fields/field.ts";
import { withDefault } from "#sdk/logical/fields/form.ts";
import { boolean, seconds, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { findAccount, type LdapMount, namesBelow, release, requireFree, take } from "../ldap-mount.ts";
import { accountKey, accountRecord, isBorrowed, LENT, readAccount } from "./loans.ts";

const DAY_SECONDS = 24 * 3600;
const nameFields = { name: text("Name of the library set.") };
const fields = {
  ...nameFields,
  service_account_names: setting(
    "accounts",
    textList("Existing service accounts, by their userattr values."),
    { take: withoutDoubles },
  ),
  ttl: setting("ttlSeconds", withDefault("24h", seconds("Default check-out duration.")), {
    first: DAY_SECONDS,
  }),
  max_ttl: setting("maxTtlSeconds", narrowing(withDefault("24h", seconds("Maximum check-out duration."))), {
    first: DAY_SECONDS,
  }),
  disable_check_in_enforcement: setting(
    "isOpen",
    boolean("Allow any caller with access to check-in to return accounts that others checked out."),
  ),
  ...listFields,
};
type LibraryFields = typeof fields;
export type LibraryRecord = SettingsOf<LibraryFields>;

const librarySettings = settingsOf(fields);
export const libraryRecord = jsonRecord<LibraryRecord>("ldap-library", 1, {
  defaults: librarySettings.first,
});
export const LIBRARIES = "library/";

export function findLibrary(view: Pick<ReadStorageView, "read">, name: string): LibraryRecord | undefined {
  return view.read(libraryRecord, LIBRARIES + name);
}

export const libraryPath = definePath<LdapMount>()(fields, {
  pattern: "library/:name*",
  keepsOmitted: true,
  takesBounds: true,
  summary: "Manage a library: a set of accounts that one user at a time can check out.",
  exists: (_mount, { cachedStorage, fields: { name = "" } }) => cachedStorage.has(LIBRARIES + name),
  operations: {
    list: reads((_mount, call) => namesBelow(LIBRARIES, call), { summary: "List libraries." }),
    read: reads(showLibrary, { summary: "Read a library." }),
    update: queriesExternal<LdapMount, LibraryFields, void>(
      { ask: requireAccounts, commitOutcome: saveLibrary },
      { summary: "Create or update a library. Added accounts get new passwords." },
    ),
    delete: writes(deleteLibrary, { summary: "Delete a library that has no checked-out accounts." }),
  },
});

export const statusPath = definePath<LdapMount>()(nameFields, {
  pattern: "library/:name*/status",
  orLowercase: findLibrary,
  summary: "Check-out status of a library's accounts.",
  operations: { read: reads(showStatus, { summary: "Read which accounts are available." }) },
});

export function requireLibrary(cachedStorage: ReadStorageView, name: string): LibraryRecord {
  return findLibrary(cachedStorage, name) ?? throwInvalid(`${JSON.stringify(name)} doesn't exist`);
}

function showLibrary(
  _mount: LdapMount,
  { cachedStorage, fields: { name = "" } }: ReadCall<LibraryFields>,
): Response | undefined {
  const library = findLibrary(cachedStorage, name);
  return library && { data: librarySettings.describe(library) };
}

function showStatus(
  _mount: LdapMount,
  { cachedStorage, fields: { name = "" } }: ReadCall<typeof nameFields>,
): Response {
  const statuses = requireLibrary(cachedStorage, name).accounts.map((username) => {
    const { loan } = readAccount(cachedStorage, username) ?? {};
    if (!loan) return [username, { available: true }] as const;
    const { entityId, tokenDigest } = loan;
    const borrower = {
      borrower_client_token: tokenDigest,
      ...(entityId && { borrower_entity_id: entityId }),
    };
    return [username, { available: false, ...borrower }] as const;
  });
  return { data: Object.fromEntries(statuses) };
}

function changed({ cachedStorage, fields: sent }: ReadCall<LibraryFields>): {
  library: LibraryRecord;
  added: readonly string[];
  removed: readonly string[];
} {
  const { name = "" } = sent;
  if (name === "") throwInvalid("missing library name");
  const before = findLibrary(cachedStorage, name) ?? librarySettings.first;
  const library = librarySettings.after(before, sent);
  if (library.accounts.length === 0) throwInvalid('"service_account_names" must be provided');
  if (library.maxTtlSeconds > 0 && library.maxTtlSeconds < library.ttlSeconds) {
    throwInvalid(
      `max_ttl (${library.maxTtlSeconds} seconds) may not be less than ttl (${library.ttlSeconds} seconds)`,
    );
  }
  const added = library.accounts.filter((username) => !before.accounts.includes(username));
  const removed = before.accounts.filter((username) => !library.accounts.includes(username));
  for (const username of added) requireFree(cachedStorage, { username }, LIBRARIES + name);
  requireReturned(cachedStorage, removed);
  return { library, added, removed };
}

/** Account names are case-insensitive. */
function withoutDoubles(usernames: readonly string[]): string[] {
  const byName = Map.groupBy(usernames, (username) => comparable(username, false));
  return byName
    .values()
    .toArray()
    .map(([first = ""]) => first);
}

function requireReturned(cachedStorage: ReadStorageView, usernames: readonly string[]): void {
  const lent = usernames.find((username) => readAccount(cachedStorage, username)?.loan);
  if (lent !== undefined)
    throwInvalid(`${JSON.stringify(lent)} can't be deleted because it is currently checked out`);
}

async function requireAccounts(
  mount: LdapMount,
  call: ReadCall<LibraryFields>,
  externalCall: ExternalCall,
): Promise<void> {
  const { added } = changed(call);
  if (added.length === 0) return;
  await mount.withDirectory(externalCall, async (directory, config) => {
    const { cachedStorage } = externalCall;
    const owner = LIBRARIES + (call.fields.name ?? "");
    for (const username of added)
      await findAccount(directory, { cachedStorage, config }, { username }, owner);
  });
}

function saveLibrary(
  _mount: LdapMount,
  _response: unknown,
  call: WriteCall<LibraryFields>,
): Response | undefined {
  const { cachedStorage, credentials, fields } = call;
  const { name = "" } = fields;
  const { library, added, removed } = changed(call);
  cachedStorage.write(libraryRecord, LIBRARIES + name, library);
  const response = forget(call, removed);
  for (const username of library.accounts) take(cachedStorage, { username }, LIBRARIES + name);
  for (const username of added) {
    cachedStorage.write(accountRecord, accountKey(username), { knownDigest: "" });
    credentials.put(LENT, username, { connection: DIRECTORY, value: Secret.ofText("") });
  }
  return response;
}

function deleteLibrary(_mount: LdapMount, call: WriteCall<LibraryFields>): Response | undefined {
  const { cachedStorage, fields } = call;
  const { name = "" } = fields;
  const { accounts = [] } = findLibrary(cachedStorage, name) ?? {};
  requireReturned(cachedStorage, accounts);
  cachedStorage.delete(LIBRARIES + name);
  return forget(call, accounts);
}

/** @returns a warning for each account whose password could not be rotated after its last check-out */
function forget(call: WriteCall<LibraryFields>, usernames: readonly string[]): Response | undefined {
  const { cachedStorage, credentials, fields } = call;
  const warnings: string[] = [];
  for (const username of usernames) {
    const current = credentials.find(LENT, username)?.current;
    if (isBorrowed(readAccount(cachedStorage, username), current) || credentials.isRestored(LENT, username)) {
      credentials.awaitRotation(LENT, username);
      warnings.push(
        `the password of ${JSON.stringify(username)} could not be rotated after its last check-out, so the borrower may still know it. Reset it in the directory`,
      );
    }
    release(cachedStorage, { username }, LIBRARIES + (fields.name ?? ""));
    cachedStorage.delete(accountKey(username));
    credentials.delete(LENT, username);
  }
  return warnings.length > 0 ? { warnings } : undefined;
}
