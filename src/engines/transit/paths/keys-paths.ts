// <mount>/keys and <mount>/keys/:name: creates, reads, lists and deletes keys.
import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { base64 } from "#sdk/framework/json/base64-field.ts";
import { namesPath } from "#sdk/framework/list-names.ts";
import { managedKeyFields, managedKeyIn } from "#sdk/framework/managed-key-fields.ts";
import { narrowing } from "#sdk/logical/fields/field.ts";
import { irreversible } from "#sdk/logical/fields/form.ts";
import { boolean, ignored, integer, seconds, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { DEFAULT_KEY_TYPE, keyTypeField, parameterSetField } from "../key-types/key-types.ts";
import { describeKey } from "../keys/describe-key.ts";
import type { KeySettings, KeyVersion } from "../keys/key-settings.ts";
import {
  checkedNewKey,
  createKey,
  type NewKeyRequest,
  requireKeyType,
  requirePeriod,
  versionsProblem,
} from "../keys/new-key.ts";
import { deleteKey, listKeys, readKey, writeKey } from "../keys/stored-keys.ts";
import { requireUsable, type TransitKey } from "../keys/transit-key.ts";
import type { TransitMount } from "../transit-mount.ts";

export const nameField = text("Name of the key.");
const keyFields = {
  name: nameField,
  type: keyTypeField,
  parameter_set: parameterSetField,
  derived: boolean("Derive a separate key for each context."),
  convergent_encryption: boolean(
    "Enable convergent encryption: the same plaintext and context produce the same ciphertext.",
  ),
  exportable: narrowing(irreversible(boolean("Allow the key to be exported."))),
  allow_plaintext_backup: narrowing(irreversible(boolean("Allow plaintext backups of the key."))),
  auto_rotate_period: seconds("Rotate the key at this interval; 0 disables it."),
  key_size: integer("HMAC key size in bytes: 32 to 512."),
  ...managedKeyFields,
  context: base64("For a derived key: shows the public keys of this context."),
};

export const keyPath = definePath<TransitMount>()(keyFields, {
  pattern: "keys/:name",
  keepsOmitted: true,
  runsOn: "any",
  takesBounds: true,
  summary: "A named key.",
  operations: {
    read: reads(showKey, { summary: "Read the settings of a key, without secrets." }),
    update: writes(makeKey, { summary: "Create a key. Does nothing if it exists." }),
    delete: writes(removeKey, { summary: "Delete a key, if its configuration allows it." }),
  },
});

export const keysPath = namesPath<TransitMount>({
  pattern: "keys",
  summary: "The names of all keys.",
  list: ({ cachedStorage, fields }) => listKeys(cachedStorage, fields),
});

type KeyCall = ReadCall<typeof keyFields>;

async function showKey(mount: TransitMount, call: KeyCall): Promise<Response | undefined> {
  const key = findKey(call);
  return key && { data: await describeKey(call.cachedStorage, key, publicKeysOf(mount, call, key)) };
}

function publicKeysOf({ work }: TransitMount, { fields }: KeyCall, key: TransitKey) {
  const show = key.type.signer?.derivedPublicKey;
  const { context = EMPTY_BYTES } = fields;
  if (!key.settings.derived || !show || context.length === 0) return undefined;
  return (version: KeyVersion) => show({ settings: key.settings, version, context, work });
}

async function makeKey(mount: TransitMount, call: WriteCall<typeof keyFields>): Promise<Response> {
  const existing = findKey(call);
  if (existing) {
    call.warn(`key ${existing.name} already existed`);
    return described(call, existing);
  }
  const request = newKeyRequestOf(call);
  const { settings, type } = checkedNewKey(request);
  const managedKey = managedKeyIn(call.fields);
  const first = await mount.newVersion(type, settings.keySize, call.nowMs, managedKey);
  return described(call, createKey(call.cachedStorage, request, first));
}

function newKeyRequestOf(call: KeyCall): NewKeyRequest {
  const { fields } = call;
  return {
    name: nameOf(call),
    type: requireKeyType(fields.type ?? DEFAULT_KEY_TYPE, fields.parameter_set),
    settings: {
      derived: fields.derived ?? false,
      convergent: fields.convergent_encryption ?? false,
      exportable: fields.exportable ?? false,
      allowPlaintextBackup: fields.allow_plaintext_backup ?? false,
      autoRotateSeconds: fields.auto_rotate_period ?? 0,
      keySize: fields.key_size ?? 0,
    },
  };
}

function removeKey(_mount: TransitMount, call: WriteCall<typeof keyFields>): undefined {
  const name = nameOf(call);
  const key = requireKey(call, `error deleting policy ${name}: could not delete key; not found`);
  if (!key.settings.deletionAllowed)
    throwInvalid(`error deleting policy ${name}: deletion is not allowed for this key`);
  deleteKey(call.cachedStorage, key);
}

interface NamesKey {
  readonly fields: { readonly name?: string };
  readonly cachedStorage: ReadCall["cachedStorage"];
}

export function nameOf({ fields }: NamesKey): string {
  return fields.name ?? "";
}

export function findKey(call: NamesKey): TransitKey | undefined {
  return readKey(call.cachedStorage, nameOf(call));
}

/** @throws VaultError invalid_request with the message `rejection` when the key does not exist */
export function requireKey(call: NamesKey, rejection: string): TransitKey {
  const key = findKey(call);
  if (key) return key;
  throwInvalid(rejection);
}

/** For encryption or signatures. @throws VaultError when it does not exist or is soft-deleted */
export function requireKeyToUse(call: NamesKey, rejection = "encryption key not found"): TransitKey {
  return requireUsable(requireKey(call, rejection));
}

export async function described(call: NamesKey, key: TransitKey): Promise<Response> {
  return { data: await describeKey(call.cachedStorage, key) };
}

// <mount>/keys/:name/config: which versions may be used, and whether the key may be exported or deleted.
const configFields = {
  name: nameField,
  min_decryption_version: narrowing(integer("Minimum version for decryption and verification.")),
  min_encryption_version: narrowing(
    integer("Minimum version for encryption and signing; 0 allows only the latest."),
  ),
  deletion_allowed: narrowing(boolean("Whether the key may be deleted.")),
  exportable: narrowing(irreversible(boolean("Allow the key to be exported."))),
  allow_plaintext_backup: narrowing(irreversible(boolean("Allow plaintext backups of the key."))),
  auto_rotate_period: seconds("Rotate the key at this interval; 0 disables it."),
  // Vault ignores it too, and Terraform-managed keys rely on the resulting version number.
  min_encryption_versoin: ignored("A misspelled name that the Terraform provider sends"),
};
type ConfigCall = WriteCall<typeof configFields>;

export const keyConfigPath = definePath<TransitMount>()(configFields, {
  pattern: "keys/:name/config",
  keepsOmitted: true,
  takesBounds: true,
  summary: "Configuration of a key.",
  operations: { update: writes(configure, { summary: "Change the given settings and keep the others." }) },
});

function configure(_mount: TransitMount, call: ConfigCall): Promise<Response> {
  const key = requireKey(call, `no existing key named ${nameOf(call)} could be found`);
  const settings = changed(call, key);
  const problem = versionsProblem(key.latest, settings);
  if (problem) throwInvalid(problem);
  const written = { ...key, settings };
  writeKey(call.cachedStorage, written);
  return described(call, written);
}

function changed({ fields, warn }: ConfigCall, { type, settings }: TransitKey): KeySettings {
  if (fields.min_decryption_version === 0)
    warn("the versions of a key begin at 1: the minimum for decryption is 1");
  return {
    ...settings,
    minDecryption:
      fields.min_decryption_version === 0 ? 1 : (fields.min_decryption_version ?? settings.minDecryption),
    minEncryption: fields.min_encryption_version ?? settings.minEncryption,
    deletionAllowed: fields.deletion_allowed ?? settings.deletionAllowed,
    exportable: settings.exportable || fields.exportable === true,
    allowPlaintextBackup: settings.allowPlaintextBackup || fields.allow_plaintext_backup === true,
    autoRotateSeconds:
      fields.auto_rotate_period === undefined
        ? settings.autoRotateSeconds
        : requirePeriod(type, fields.auto_rotate_period),
  };
}
