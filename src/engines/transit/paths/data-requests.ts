// Parameters that several data operations share, for single requests and for items of a batch.
import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { base64, secretBase64 } from "#sdk/framework/json/base64-field.ts";
import { choice } from "#sdk/logical/fields/form.ts";
import { integer, unsupported } from "#sdk/logical/fields/scalars.ts";
import type { EncryptionPadding } from "../key-types/key-type.ts";
import type { EncryptOptions } from "../use-key.ts";
import { type VersionedText, versionedText } from "../versioned-text.ts";

export const contextField = base64("Context for key derivation; base64.");
export const associatedDataField = base64("Additional authenticated data; base64.");
export const keyVersionField = integer("Version of the key to use; 0 is the latest.");
export const plaintextField = secretBase64("Plaintext; base64.");
export const ciphertextField = versionedText("Ciphertext.");
export const paddingField = choice(
  ["oaep", "pkcs1v15"],
  'RSA padding: "oaep" (default), or "pkcs1v15" for legacy applications.',
);
export const oaepHashField = unsupported("RSA encryption always uses SHA-256", "sha2-256");
/** Declared only to be rejected: the server chooses nonces (CVE-2023-4680). */
export const nonceField = base64("Not allowed: nonces are never chosen by a caller.");

interface Nonce {
  readonly nonce?: Uint8Array;
}

export function rejectNonce({ nonce }: Nonce): void {
  if (nonce && nonce.length > 0) throwInvalid("provided nonce not allowed for this key");
}

interface Context {
  readonly context?: Uint8Array;
}

export function contextOf({ context }: Context): Uint8Array {
  return context ?? EMPTY_BYTES;
}

interface EncryptionValues extends Context {
  readonly associated_data?: Uint8Array;
  readonly key_version?: number;
  readonly padding_scheme?: string;
}

/** @throws VaultError invalid_request for an unknown padding */
export function optionsOf(
  values: EncryptionValues,
  padding: string | undefined = values.padding_scheme,
): EncryptOptions {
  return {
    context: contextOf(values),
    associatedData: values.associated_data ?? EMPTY_BYTES,
    keyVersion: values.key_version ?? 0,
    padding: paddingOf(padding),
  };
}

function paddingOf(name: string | undefined): EncryptionPadding | undefined {
  if (name === undefined || name === "") return undefined;
  return name === "oaep" || name === "pkcs1v15" ? name : throwInvalid(`unknown padding scheme: ${name}`);
}

export function requireSameContexts(items: readonly { values: Context }[]): void {
  const [first] = items;
  const isSet = (item: { values: Context } | undefined) =>
    item !== undefined && contextOf(item.values).length > 0;
  if (items.every((item) => isSet(item) === isSet(first))) return;
  throwInvalid("context should be set either in all the request blocks or in none");
}

export function requireCiphertext(text: VersionedText | undefined): VersionedText {
  if (text === undefined || text === "missing") throwInvalid("missing ciphertext to decrypt");
  return text;
}
