// The record of a managed key: where it is, and what may be done with it.

import { throwInvalid } from "#lib/base/vault-error.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import { type SettingsOf, setting, settingsOf } from "#sdk/framework/setting.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { caseless, narrowing } from "#sdk/logical/fields/field.ts";
import { boolean, fieldOf, integer, secretText, text } from "#sdk/logical/fields/scalars.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { storageKey } from "#storage/key-areas.ts";

/** Keyed by PKCS#11 mechanism number. */
const SCHEMES = { "0x0001": "pkcs1v15", "0x0009": "oaep", "0x000d": "pss", "0x1041": "ecdsa" } as const;
export type Scheme = (typeof SCHEMES)[keyof typeof SCHEMES];

const CURVES = { P256: "P-256", P384: "P-384", P521: "P-521" } as const;
const SIZES = [2048, 3072, 4096];

const REDACTED_PIN = "redacted";

/** Parsing has rounded a larger JSON number, which could select another token. */
const slotText = fieldOf("string", "a string, or an integer below 2^53", (value) => {
  if (typeof value === "string" || Number.isSafeInteger(value)) return String(value);
  return value === null ? "" : undefined;
});

export const MANAGED_KEY = {
  type: text('Only "pkcs11".'),
  name: text("Name of the managed key."),
  library: setting("library", caseless(text("Name of a kms_library block in the server configuration.")), {
    take: (name) => name.toLowerCase(),
  }),
  slot: setting("slot", slotText("Slot number of the token."), { take: slotOf }),
  token_label: setting("tokenLabel", text("Label of the token. An alternative to slot.")),
  pin: setting(
    "pin",
    secretText("User PIN of the token. Required again to change the library, token, key or mechanism."),
    // `pin=@file` includes the file's final newline, and every wrong PIN brings the token closer to locking.
    { take: (pin) => pin.replace(/\r?\n$/, ""), show: () => REDACTED_PIN },
  ),
  key_label: setting("keyLabel", text("Label of the key.")),
  key_id: setting("keyId", text("ID of an existing key, in hexadecimal."), { take: idOf }),
  mechanism: setting(
    "mechanism",
    text("0x0001: RSA PKCS #1 v1.5 signatures. 0x000D: RSA-PSS. 0x1041: ECDSA. 0x0009: RSA-OAEP decryption."),
    { take: mechanismOf },
  ),
  key_bits: setting("keyBits", integer("Size of a generated RSA key: 2048, 3072 or 4096."), {
    take: (bits) =>
      bits === 0 || SIZES.includes(bits) ? bits : throwInvalid("key_bits must be 2048, 3072 or 4096"),
  }),
  curve: setting("curve", text("Curve of a generated ECDSA key: P256, P384 or P521."), {
    take: (name) =>
      name === "" || Object.hasOwn(CURVES, name) ? name : throwInvalid("curve must be P256, P384 or P521"),
  }),
  allow_generate_key: setting(
    "mayBeMade",
    narrowing(boolean("Generate the key if the token has none with this label.")),
  ),
  any_mount: setting(
    "anyMount",
    boolean(
      "Allow all mounts in the namespace to use the key, not only those that list it in allowed_managed_keys.",
    ),
  ),
  usages: setting(
    "usages",
    textList("Must include both operations of the mechanism: Coffer cannot restrict a key further."),
  ),
  force_rw_session: setting("forcesWriting", boolean("Has no effect: all sessions are read-write.")),
  allow_replace_key: setting("mayBeReplaced", boolean("Has no effect: Coffer never replaces a key.")),
  allow_store_key: setting(
    "mayBeImported",
    boolean("Has no effect: Coffer never imports a key into a token."),
  ),
};

export const managedKeySettings = settingsOf(MANAGED_KEY);

export type ManagedKeyRecord = SettingsOf<typeof MANAGED_KEY> & {
  readonly id: string;
  readonly name: string;
};

export const managedKeyRecord = jsonRecord<ManagedKeyRecord>("managed-key", 1, {
  defaults: { id: "", name: "", ...managedKeySettings.first },
});
/** Maps an ID to the key's name. */
export const managedKeyIdRecord = jsonRecord<{ readonly name: string }>("managed-key-id", 1);

export function managedKeyKey(namespace: string, name: string): string {
  return storageKey("managed-key", namespace, `name/${name}`);
}

export function managedKeyIdKey(namespace: string, id: string): string {
  return storageKey("managed-key", namespace, `id/${id}`);
}

/** @throws VaultError invalid_request for settings that are missing */
export function requireWhole(record: ManagedKeyRecord): void {
  const { library, slot, tokenLabel, pin, keyLabel, keyId, mechanism } = record;
  const missing = { library, "slot or token_label": slot || tokenLabel, pin, mechanism };
  for (const [name, value] of Object.entries({ ...missing, "key_label or key_id": keyLabel || keyId }))
    if (value === "") throwInvalid(`${name} is required`);
}

/** Only the mechanism limits what a key does. @throws VaultError invalid_request for a narrower list */
export function requireUsages(record: Pick<ManagedKeyRecord, "mechanism" | "usages">): void {
  const { usages } = record;
  const needed = schemeOf(record) === "oaep" ? ["encrypt", "decrypt"] : ["sign", "verify"];
  if (usages.length > 0 && !needed.every((usage) => usages.includes(usage)))
    throwInvalid(`usages must include ${needed.join(" and ")} for this mechanism: use a policy to deny one`);
}

/** A client that writes back what it read must not replace the PIN. */
export function withoutRedactedPin<Sent extends { readonly pin?: string | undefined }>(sent: Sent): Sent {
  return sent.pin === REDACTED_PIN ? { ...sent, pin: undefined } : sent;
}

/** The parameters that select a key and its use. */
const TARGET = ["library", "slot", "token_label", "key_label", "key_id", "mechanism"] as const;

/** The stored PIN unlocks every key on the HSM token, so it may only be used for its original key. */
export function changedTarget(before: ManagedKeyRecord, after: ManagedKeyRecord): string | undefined {
  const [old, now] = [managedKeySettings.describe(before), managedKeySettings.describe(after)];
  return TARGET.find((name) => old[name] !== now[name]);
}

/** The ID of a deleted key, by its name. */
export const deletedKeyRecord = jsonRecord<{ readonly id: string }>("managed-key-deleted", 1);

export function deletedKeyKey(namespace: string, name: string): string {
  return storageKey("managed-key", namespace, `deleted/${name}`);
}

/** All HSM labels that this managed key has used. Like the ID, they outlive the key's record. */
export const usedLabelsRecord = jsonRecord<{ readonly labels: readonly string[] }>("managed-key-labels", 1);

/** One record follows the managed key to other tokens. The others are shared by all names of one HSM key. */
export function usedLabelsKeys(namespace: string, record: ManagedKeyRecord): readonly string[] {
  const { id, library, slot, tokenLabel, keyLabel } = record;
  const tokens = [tokenLabel, slot && `slot ${BigInt(slot)}`].filter((token) => token !== "");
  const addresses = tokens.map((token) => sha256(JSON.stringify([library, token, keyLabel])).toHex());
  return [id, ...addresses].map((name) => storageKey("managed-key", namespace, `labels/${name}`));
}

export function schemeOf({ mechanism }: Pick<ManagedKeyRecord, "mechanism">): Scheme {
  return SCHEMES[mechanism as keyof typeof SCHEMES];
}

export function curveOf({ curve }: Pick<ManagedKeyRecord, "curve">) {
  return CURVES[(curve || "P256") as keyof typeof CURVES];
}

function slotOf(text: string): string {
  const isSlot = /^(0x[0-9a-f]{1,16}|\d{0,20})$/i.test(text) && BigInt(text) < 2n ** 64n;
  return isSlot ? text : throwInvalid("slot must be a number");
}

function idOf(text: string): string {
  const digits = text.toLowerCase().replace(/^0x/, "");
  return /^(?:[0-9a-f]{2})*$/.test(digits) ? digits : throwInvalid("key_id must be hexadecimal bytes");
}

function mechanismOf(text: string): string {
  const name = /^(0x[0-9a-f]+|\d+)$/i.test(text) ? `0x${Number(text).toString(16).padStart(4, "0")}` : text;
  return Object.hasOwn(SCHEMES, name)
    ? name
    : throwInvalid(`mechanism must be one of ${Object.keys(SCHEMES).join(", ")}`);
}
