// <mount>/encrypt, decrypt and rewrap/:name. Encryption creates a missing key if the caller may `create`.
import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import { andThen, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { JsonBytes } from "#sdk/framework/json/json-bytes.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { batchField } from "../batch.ts";
import { ItemOperation, partialFailureField } from "../item-operation.ts";
import { DEFAULT_KEY_TYPE } from "../key-types/key-types.ts";
import { checkedNewKey, type NewKeyRequest, requireKeyType } from "../keys/new-key.ts";
import { withVersion, writeKey } from "../keys/stored-keys.ts";
import { requireUsable } from "../keys/transit-key.ts";
import type { TransitMount } from "../transit-mount.ts";
import { ciphertextResponse, decrypt, encrypt, type KeyAccess } from "../use-key.ts";
import {
  associatedDataField,
  ciphertextField,
  contextField,
  contextOf,
  keyVersionField,
  nonceField,
  oaepHashField,
  optionsOf,
  paddingField,
  plaintextField,
  rejectNonce,
  requireCiphertext,
  requireSameContexts,
} from "./data-requests.ts";
import { findKey, nameField, nameOf, requireKeyToUse } from "./keys-paths.ts";
import { isUpsertDisabled } from "./mount-config-paths.ts";

const itemFields = {
  plaintext: plaintextField,
  context: contextField,
  associated_data: associatedDataField,
  key_version: keyVersionField,
  nonce: nonceField,
  padding_scheme: paddingField,
  hash_algorithm: oaepHashField,
};

const encryptFields = {
  name: nameField,
  ...itemFields,
  batch_input: batchField,
  partial_failure_response_code: partialFailureField,
  type: text(`Type of the key if it is created by this request; default ${DEFAULT_KEY_TYPE}.`),
  convergent_encryption: boolean("Use convergent encryption if the key is created by this request."),
};
type EncryptCall = WriteCall<typeof encryptFields>;

export const encryptPath = definePath<TransitMount>()(encryptFields, {
  pattern: "encrypt/:name",
  runsOn: "any",
  summary: "Encrypt data under a key.",
  exists: (_mount, call) => findKey(call) !== undefined,
  operations: {
    update: writes(encryptData, { summary: "Encrypt a plaintext, or a batch of them.", writesOnlyNew: true }),
  },
});

interface EncryptingKey extends KeyAccess {
  /** Stores a key created for this request, once it has encrypted something. */
  keep(): void;
}

const encryption = new ItemOperation(itemFields, {
  run(key: EncryptingKey, values) {
    rejectNonce(values);
    const encrypted = encrypt(key, values.plaintext ?? EMPTY_BYTES, optionsOf(values));
    key.keep();
    return encrypted;
  },
  ...ciphertextResponse,
  hasFailureStatus: true,
});

function encryptData(mount: TransitMount, call: EncryptCall): MaybePromise<Response> {
  const { fields } = call;
  return encryption.withItems(fields.batch_input, (items) => {
    if (items) {
      for (const { values, problem } of items) if (problem === undefined) requirePlaintext(values);
      requireSameContexts(items);
    } else requirePlaintext(fields);
    const isDerived = contextOf(items?.[0]?.values ?? fields).length > 0;
    return andThen(findOrMakeKey(mount, call, isDerived), (key) => encryption.respond(call, items, key));
  });
}

function requirePlaintext({ plaintext }: FieldValues<typeof itemFields>): void {
  if (!plaintext) throwInvalid("missing plaintext to encrypt");
}

function findOrMakeKey(
  mount: TransitMount,
  call: EncryptCall,
  isDerived: boolean,
): MaybePromise<EncryptingKey> {
  const key = findKey(call);
  if (!key) return makeKey(mount, call, isDerived);
  return { key: requireUsable(key), cachedStorage: call.cachedStorage, work: mount.work, keep: () => {} };
}

/** @throws VaultError invalid_request when the mount forbids this, or for this type of key */
async function makeKey(mount: TransitMount, call: EncryptCall, isDerived: boolean): Promise<EncryptingKey> {
  const { cachedStorage, nowMs } = call;
  if (isUpsertDisabled(cachedStorage)) throwInvalid("encryption key not found");
  const request = newKeyRequestOf(call, isDerived);
  const checked = checkedNewKey(request);
  const first = await mount.newVersion(request.type, 0, nowMs);
  const key = withVersion(cachedStorage, { ...checked, recent: [] }, first);
  let isStored = false;
  const keep = () => {
    if (!isStored) writeKey(cachedStorage, key);
    isStored = true;
  };
  return { key, cachedStorage, work: mount.work, keep };
}

function newKeyRequestOf(call: EncryptCall, isDerived: boolean): NewKeyRequest {
  const { type: typeName = DEFAULT_KEY_TYPE, convergent_encryption: convergent = false } = call.fields;
  const type = requireKeyType(typeName);
  if (!type.cipher?.takesAssociatedData)
    throwInvalid(`a key of type ${type.name} cannot be created by encrypting`);
  if (convergent && !isDerived)
    throwInvalid("convergent encryption requires derivation to be enabled, so context is required");
  return { name: nameOf(call), type, settings: { derived: isDerived, convergent } };
}

// <mount>/decrypt/:name.
const decryptItemFields = {
  ciphertext: ciphertextField,
  context: contextField,
  associated_data: associatedDataField,
  // Accepted from old clients; the ciphertext contains its own nonce.
  nonce: nonceField,
  padding_scheme: paddingField,
  hash_algorithm: oaepHashField,
};

const decryptFields = {
  name: nameField,
  ...decryptItemFields,
  batch_input: batchField,
  partial_failure_response_code: partialFailureField,
};
type DecryptCall = ReadCall<typeof decryptFields>;

export const decryptPath = definePath<TransitMount>()(decryptFields, {
  pattern: "decrypt/:name",
  runsOn: "any",
  summary: "Decrypt data with a key.",
  operations: { update: reads(decryptData, { summary: "Decrypt a ciphertext, or a batch of them." }) },
});

const decryption = new ItemOperation(decryptItemFields, {
  run: (access: KeyAccess, values) =>
    decrypt(access, requireCiphertext(values.ciphertext), optionsOf(values)),
  show: (plaintext) => ({ plaintext: new JsonBytes(plaintext.length * 2 + 16).base64(plaintext).finish() }),
  write: (out, plaintext) => out.literal('"plaintext":').base64(plaintext),
  besideError: '"plaintext":"",',
  hasFailureStatus: true,
});

function decryptData({ work }: TransitMount, call: DecryptCall): MaybePromise<Response> {
  const { fields, cachedStorage } = call;
  return decryption.withItems(fields.batch_input, (items) => {
    if (items) {
      for (const { values } of items) if (values.ciphertext === undefined) requireCiphertext(undefined);
      requireSameContexts(items);
    } else requireCiphertext(fields.ciphertext);
    return decryption.respond(call, items, { key: requireKeyToUse(call), cachedStorage, work });
  });
}

// <mount>/rewrap/:name: encrypts a ciphertext again with a newer version of its key, and shows no plaintext.
const rewrapItemFields = {
  ciphertext: ciphertextField,
  context: contextField,
  associated_data: associatedDataField,
  key_version: keyVersionField,
  nonce: nonceField,
  decrypt_padding_scheme: paddingField,
  encrypt_padding_scheme: paddingField,
};

const rewrapFields = { name: nameField, ...rewrapItemFields, batch_input: batchField };
type RewrapCall = ReadCall<typeof rewrapFields>;

export const rewrapPath = definePath<TransitMount>()(rewrapFields, {
  pattern: "rewrap/:name",
  runsOn: "any",
  summary: "Encrypt a ciphertext again with the latest version of its key.",
  operations: { update: reads(rewrapData, { summary: "Rewrap a ciphertext, or a batch of them." }) },
});

const rewrapping = new ItemOperation(rewrapItemFields, {
  run(access: KeyAccess, values) {
    rejectNonce(values);
    const [before, after] = [
      optionsOf(values, values.decrypt_padding_scheme),
      optionsOf(values, values.encrypt_padding_scheme),
    ];
    return andThen(decrypt(access, requireCiphertext(values.ciphertext), before), (plaintext) => {
      const rewrapped = encrypt(access, plaintext, after);
      plaintext.fill(0);
      return rewrapped;
    });
  },
  ...ciphertextResponse,
});

function rewrapData({ work }: TransitMount, call: RewrapCall): MaybePromise<Response> {
  const { fields, cachedStorage } = call;
  return rewrapping.withItems(fields.batch_input, (items) => {
    if (items) requireSameContexts(items);
    else requireCiphertext(fields.ciphertext);
    return rewrapping.respond(call, items, { key: requireKeyToUse(call), cachedStorage, work });
  });
}
