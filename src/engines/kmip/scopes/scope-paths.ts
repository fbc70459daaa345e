// <mount>/scope/:scope: objects shared by the scope's roles. They are stored under a unique ID, so a
// recreated scope starts empty.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { fittingStep, namesPath } from "#sdk/framework/list-names.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import { type AnyPath, definePath, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { MountViews, ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import type { KmipMount } from "../kmip-mount.ts";
import { deleteCredentialsOf } from "./credentials.ts";
import { deleteRoles } from "./role.ts";

const fields = {
  scope: text("Name of the scope."),
  force: apiOnly(boolean("DELETE: delete the scope even if it has objects.")),
};

const scopeRecord = jsonRecord<{ readonly id: string }>("kmip-scope", 1);
const FOLDER = "scope/";
/** IDs of deleted scopes whose data remains. */
const DELETED = "deleted-scope/";
const ID_BYTES = 16;
const AT_ONCE = 500;

/** Storage prefix of the scope's data. `undefined`: no such scope. */
export function dataOfScope(cachedStorage: ReadStorageView, scope: string): string | undefined {
  const record = cachedStorage.read(scopeRecord, FOLDER + scope);
  return record && folderOf(record.id);
}

/** @throws VaultError invalid_request when there is none */
export function requireScope(cachedStorage: ReadStorageView, scope: string): void {
  if (!cachedStorage.has(FOLDER + scope)) throwInvalid("scope not found: create it first");
}

export function touchScope(cachedStorage: StorageView, scope: string): void {
  cachedStorage.touch(FOLDER + scope);
}

/** Keeps a concurrent delete without `force` from taking the scope for empty. @param folder of its data */
export async function protectObjects(
  { storage, cachedStorage }: MountViews,
  scope: string,
  folder: string,
): Promise<void> {
  // Only for the first object, because touching the scope makes all of its writers take turns.
  const [first] = await storage.scan(folder, { after: "", limit: 1 });
  if (first === undefined) touchScope(cachedStorage, scope);
}

const folderOf = (id: string) => `data/${id}/`;

export const scopePaths: readonly AnyPath<KmipMount>[] = [
  namesPath({
    pattern: "scope",
    summary: "Names of all scopes.",
    list: ({ cachedStorage, fields: page }) => cachedStorage.list(FOLDER, page),
  }),
  definePath<KmipMount>()(fields, {
    pattern: "scope/:scope",
    changesAccess: true,
    summary: "A scope: a set of objects that its roles share.",
    exists: (_mount, { cachedStorage, fields: { scope = "" } }) => cachedStorage.has(FOLDER + scope),
    operations: {
      read: reads((_mount, { cachedStorage, fields: { scope = "" } }) =>
        cachedStorage.has(FOLDER + scope) ? { data: { scope } } : undefined,
      ),
      update: writes(makeScope, { summary: "Create a scope." }),
      delete: writes(deleteScope, {
        summary: "Delete a scope with its roles and credentials. A scope that has objects requires `force`.",
      }),
    },
  }),
];

function makeScope(
  { context }: KmipMount,
  { cachedStorage, fields: { scope = "" } }: WriteCall<typeof fields>,
): undefined {
  if (cachedStorage.has(FOLDER + scope)) return;
  cachedStorage.write(scopeRecord, FOLDER + scope, { id: context.random.bytes(ID_BYTES).toHex() });
}

async function deleteScope(
  _mount: KmipMount,
  { cachedStorage, storage, fields: { scope = "", force = false } }: WriteCall<typeof fields>,
): Promise<undefined> {
  const record = cachedStorage.read(scopeRecord, FOLDER + scope);
  if (!record) return;
  const [first] = await storage.scan(folderOf(record.id), { after: "", limit: 1 });
  if (first !== undefined && !force) throwInvalid("the scope has objects: set force=true to delete them too");
  cachedStorage.delete(FOLDER + scope);
  storage.write(scopeRecord, DELETED + record.id, record);
  await deleteRoles(cachedStorage, scope);
  await deleteCredentialsOf(cachedStorage, { scope });
}

/** One step. @returns whether something may be left */
export async function deleteOldData({ storage }: MountViews): Promise<boolean> {
  const [id] = await storage.list(DELETED, { limit: 1 });
  if (id === undefined) return false;
  const folder = folderOf(id);
  const names = await storage.scan(folder, { after: "", limit: AT_ONCE });
  const deleted = fittingStep(names, String);
  for (const name of deleted) storage.delete(folder + name);
  if (deleted.length === names.length && names.length < AT_ONCE) storage.delete(DELETED + id);
  return true;
}
