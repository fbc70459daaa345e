// <mount>/keys/:name/rotate, /trim, /soft-delete and /soft-delete-restore.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { managedKeyFields, managedKeyIn } from "#sdk/framework/managed-key-fields.ts";
import { narrowing } from "#sdk/logical/fields/field.ts";
import { integer } from "#sdk/logical/fields/scalars.ts";
import { definePath, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { rotate } from "../keys/key-rotation.ts";
import { trimmed, writeKey } from "../keys/stored-keys.ts";
import { requireUsable, type TransitKey } from "../keys/transit-key.ts";
import type { TransitMount } from "../transit-mount.ts";
import { described, findKey, nameField, requireKey } from "./keys-paths.ts";

const nameFields = { name: nameField };
type NameCall = WriteCall<typeof nameFields>;

const rotateFields = { ...nameFields, ...managedKeyFields };

const rotatePath = definePath<TransitMount>()(rotateFields, {
  pattern: "keys/:name/rotate",
  writeEffect: "destroys",
  summary: "A new version of a key.",
  operations: {
    update: writes(rotateKey, { summary: "Create a new version. Older versions can still decrypt." }),
  },
});

const trimFields = {
  name: nameField,
  min_available_version: narrowing(integer("The oldest version to keep.")),
};

const trimPath = definePath<TransitMount>()(trimFields, {
  pattern: "keys/:name/trim",
  writeEffect: "destroys",
  summary: "Permanently delete old versions of a key.",
  operations: {
    update: writes(trimKey, { summary: "Delete the versions before this one.", freesSpace: true }),
  },
});

const softDeletePath = definePath<TransitMount>()(nameFields, {
  pattern: "keys/:name/soft-delete",
  alsoDeniedBy: (path) => path.replace(/\/soft-delete$/, ""),
  summary: "Soft-delete a key.",
  operations: { delete: writes(softDelete, { summary: "Reject all operations until the key is restored." }) },
});

const softDeleteRestorePath = definePath<TransitMount>()(nameFields, {
  pattern: "keys/:name/soft-delete-restore",
  summary: "Restore a soft-deleted key.",
  operations: { update: writes(restore, { summary: "Undo a soft deletion." }) },
});

export const rotationPaths = [rotatePath, trimPath, softDeletePath, softDeleteRestorePath];

async function rotateKey(mount: TransitMount, call: WriteCall<typeof rotateFields>): Promise<Response> {
  const key = requireUsable(requireKey(call, "key not found"));
  return described(call, await rotate(mount, call, key, managedKeyIn(call.fields)));
}

function trimKey(_mount: TransitMount, call: WriteCall<typeof trimFields>): Promise<Response> {
  const key = requireKey(call, "invalid key name");
  const wanted = call.fields.min_available_version;
  if (wanted === undefined) throwInvalid("missing min_available_version");
  const problem = trimProblem(key, wanted);
  if (problem) throwInvalid(problem);
  const kept = trimmed(call.cachedStorage, key, wanted);
  writeKey(call.cachedStorage, kept);
  return described(call, kept);
}

/** Rejects deleting versions that may still be used. */
function trimProblem({ settings }: TransitKey, wanted: number): string | undefined {
  const { minAvailable, minEncryption, minDecryption } = settings;
  const what = "minimum available version cannot be";
  if (wanted < minAvailable) return `${what} decremented`;
  if (minEncryption === 0) return `${what} set when minimum encryption version is not set`;
  if (wanted > minEncryption) return `${what} greater than minimum encryption version`;
  if (wanted > minDecryption) return `${what} greater than minimum decryption version`;
  return undefined;
}

function softDelete(_mount: TransitMount, call: NameCall): Promise<Response> | undefined {
  const key = findKey(call);
  if (!key) return undefined;
  if (key.settings.softDeleted) {
    call.warn("key was already marked as soft deleted");
    return described(call, key);
  }
  return described(call, markDeleted(call, key, true));
}

function restore(_mount: TransitMount, call: NameCall): Promise<Response> | undefined {
  const key = findKey(call);
  if (key && !key.settings.softDeleted) call.warn("key was already restored");
  return key && described(call, markDeleted(call, key, false));
}

function markDeleted({ cachedStorage }: NameCall, key: TransitKey, softDeleted: boolean): TransitKey {
  if (key.settings.softDeleted === softDeleted) return key;
  const marked = { ...key, settings: { ...key.settings, softDeleted } };
  writeKey(cachedStorage, marked);
  return marked;
}
