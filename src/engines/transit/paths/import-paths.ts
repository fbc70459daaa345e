// <mount>/wrapping_key, keys/:name/import and import_version: imports external keys.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { isOaepHash, type OaepHash } from "#lib/crypto/rsa/oaep.ts";
import { base64 } from "#sdk/framework/json/base64-field.ts";
import { holdingPem } from "#sdk/logical/fields/field.ts";
import { apiOnly, choice, irreversible } from "#sdk/logical/fields/form.ts";
import { boolean, integer, seconds, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { keyOfMaterial } from "../key-types/asymmetric-material.ts";
import type { KeyType } from "../key-types/key-type.ts";
import { DEFAULT_KEY_TYPE, keyTypeField, parameterSetField } from "../key-types/key-types.ts";
import type { KeyMaterial } from "../keys/key-settings.ts";
import { createKey, type NewKeyRequest, requireKeyType } from "../keys/new-key.ts";
import { findVersion, withChanged, withVersion, writeKey } from "../keys/stored-keys.ts";
import type { TransitKey } from "../keys/transit-key.ts";
import { showWrappingKey, unwrapImported } from "../keys/wrapping-key.ts";
import type { TransitMount } from "../transit-mount.ts";
import { findKey, nameField, nameOf, requireKey } from "./keys-paths.ts";

export const hashField = choice(
  ["SHA1", "SHA224", "SHA256", "SHA384", "SHA512"],
  "Hash of OAEP: SHA1, SHA224, SHA256 (default), SHA384 or SHA512.",
);

const wrappingKeyPath = definePath<TransitMount>()({
  pattern: "wrapping_key",
  summary: "The public key for wrapping imported keys.",
  operations: {
    read: writes(readWrappingKey, { summary: "Read the public key. Creates it if it does not exist." }),
  },
});

const materialFields = {
  name: nameField,
  ciphertext: base64(
    "An AES key wrapped with RSA-OAEP under the wrapping key, followed by the target key wrapped with " +
      "AES-KWP under that AES key.",
  ),
  hash_function: hashField,
  public_key: holdingPem(text("PEM of a public key, instead of a ciphertext.")),
};
type MaterialCall = WriteCall<typeof materialFields>;

const importFields = {
  ...materialFields,
  type: keyTypeField,
  parameter_set: parameterSetField,
  allow_rotation: boolean("Allow rotation by this mount."),
  derived: boolean("Derive a separate key for each context."),
  exportable: irreversible(boolean("Allow the key to be exported.")),
  allow_plaintext_backup: irreversible(boolean("Allow plaintext backups of the key.")),
  auto_rotate_period: seconds("Rotate the key at this interval; 0 disables it."),
  context: apiOnly(base64("Not used.")),
};

const importPath = definePath<TransitMount>()(importFields, {
  pattern: "keys/:name/import",
  takesBounds: true,
  summary: "Imports a key.",
  operations: { update: writes(importKey, { summary: "Import a key under a new name." }) },
});

const importVersionFields = {
  ...materialFields,
  version: integer("The version that this private key belongs to; default: a new version."),
};

const importVersionPath = definePath<TransitMount>()(importVersionFields, {
  pattern: "keys/:name/import_version",
  summary: "Imports a version of an imported key.",
  operations: {
    update: writes(importVersion, {
      summary: "Import a new version, or the private key of an existing one.",
    }),
  },
});

export const importPaths = [wrappingKeyPath, importPath, importVersionPath];

async function readWrappingKey({ work }: TransitMount, { cachedStorage }: WriteCall): Promise<Response> {
  return { data: { public_key: await showWrappingKey(cachedStorage, work) } };
}

async function importKey(mount: TransitMount, call: WriteCall<typeof importFields>): Promise<undefined> {
  if (findKey(call))
    throwInvalid(
      "the import path cannot be used with an existing key; use import_version to add a version to it",
    );
  const type = requireKeyType(call.fields.type ?? DEFAULT_KEY_TYPE, call.fields.parameter_set);
  const material = await givenMaterial(mount, call, type);
  const request = newKeyRequestOf(call, type, material);
  createKey(call.cachedStorage, request, mount.versionOf(type, material, call.nowMs));
}

function newKeyRequestOf(
  call: WriteCall<typeof importFields>,
  type: KeyType,
  material: KeyMaterial,
): NewKeyRequest {
  const { fields } = call;
  const allowImportedRotation = fields.allow_rotation ?? false;
  const autoRotateSeconds = fields.auto_rotate_period ?? 0;
  if (autoRotateSeconds > 0 && !allowImportedRotation)
    throwInvalid("allow_rotation must be set to true if auto-rotation is enabled");
  return {
    name: nameOf(call),
    type,
    settings: {
      imported: true,
      allowImportedRotation,
      autoRotateSeconds,
      derived: fields.derived ?? false,
      exportable: fields.exportable ?? false,
      allowPlaintextBackup: fields.allow_plaintext_backup ?? false,
      keySize: type.sizes ? material.secret.length : 0,
    },
  };
}

async function importVersion(
  mount: TransitMount,
  call: WriteCall<typeof importVersionFields>,
): Promise<undefined> {
  const missing = `no key found with name ${nameOf(call)}; to import a new key, use the import/ endpoint`;
  const key = requireKey(call, missing);
  if (!key.settings.imported)
    throwInvalid("the import_version endpoint can only be used with an imported key");
  const asked = call.fields.version;
  if (asked !== undefined) return completeVersion(mount, call, { key, asked });
  const material = await givenMaterial(mount, call, key.type);
  if (key.type.sizes && material.secret.length !== key.settings.keySize)
    throwInvalid(`expected a key of ${key.settings.keySize} bytes, as the others are`);
  const version = mount.versionOf(key.type, material, call.nowMs);
  writeKey(call.cachedStorage, withVersion(call.cachedStorage, key, version));
}

/** Adds the private key to a version that has only a public one. */
async function completeVersion(
  mount: TransitMount,
  call: MaterialCall,
  { key, asked }: { key: TransitKey; asked: number },
): Promise<undefined> {
  if (!key.type.material.fromPublicPem) throwInvalid("provided type does not support importing key versions");
  const version = findVersion(call.cachedStorage, key, asked);
  if (!version) return throwInvalid("no such version of the key");
  if (version.secret.length > 0) throwInvalid("private key imported, key version cannot be updated");
  const material = await givenMaterial(mount, call, key.type);
  if (material.secret.length === 0) throwInvalid("expected the private half of the version");
  if (!keyOfMaterial(material).matches(keyOfMaterial(version)))
    throwInvalid("cannot import key, key pair does not match");
  writeKey(call.cachedStorage, withChanged(call.cachedStorage, key, { ...version, ...material }));
}

async function givenMaterial(
  { work }: TransitMount,
  call: MaterialCall,
  type: KeyType,
): Promise<KeyMaterial> {
  const { ciphertext, public_key: pem = "" } = call.fields;
  if (ciphertext && ciphertext.length > 0) {
    if (pem !== "") throwInvalid("provide either a ciphertext or a public_key, not both");
    const wrapped = { bytes: ciphertext, hash: hashOf(call.fields.hash_function) };
    const secret = await unwrapImported(call.cachedStorage, work, wrapped);
    return type.material.fromSecret(secret);
  }
  if (pem === "") throwInvalid("provide a ciphertext or a public_key");
  if (!type.material.fromPublicPem) return throwInvalid("provided type does not support public_key import");
  return type.material.fromPublicPem(pem);
}

export function hashOf(name: string | undefined): OaepHash {
  const wanted = (name || "SHA256").toLowerCase();
  return isOaepHash(wanted)
    ? wanted
    : throwInvalid("unknown hash function: expected SHA1, SHA224, SHA256, SHA384 or SHA512");
}
