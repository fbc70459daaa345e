// seal "static": a key from the configuration protects the root key.
import { readSecretSource } from "#integrations/cloud-config/secret-source.ts";
import { sameBytes, utf8Text } from "#lib/base/bytes.ts";
import type { Secret } from "#lib/base/secret.ts";
import { overriddenBy, type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";
import { decodeAesKeyText } from "#lib/crypto/aes-key-text.ts";
import type { SecretLocation } from "#sdk/framework/secret-location.ts";
import { SEAL_KEYS } from "./seal-keys.ts";

export interface StaticSettings {
  readonly current: StaticKey;
  /** Decrypts older data until everything is encrypted with `current`. */
  readonly previous: StaticKey | undefined;
}

interface StaticKey {
  /** Identifies the key permanently: another key needs another id. */
  readonly id: string;
  /** An inline value has been validated; a file has not. */
  readonly key: SecretLocation;
}

export const STATIC_SEAL = {
  title: 'seal "static"',
  description: "Auto-unseal with a static key from the configuration or a file.",
  keys: {
    current_key: used("256-bit key: hex, base64, `file://…` or `env://…`.", {
      secret: true,
      ...overriddenBy("STATIC_SEAL_CURRENT_KEY"),
    }),
    current_key_id: used("Unique ID of that key.", overriddenBy("STATIC_SEAL_CURRENT_KEY_ID")),
    previous_key: used("Previous key, during rotation.", {
      secret: true,
      ...overriddenBy("STATIC_SEAL_PREVIOUS_KEY"),
    }),
    previous_key_id: used("ID of the previous key.", overriddenBy("STATIC_SEAL_PREVIOUS_KEY_ID")),
    ...SEAL_KEYS,
  },
} satisfies StanzaShape;

type StaticKeyName = "current_key" | "current_key_id" | "previous_key" | "previous_key_id";

export function readStaticSeal(stanza: Stanza<StaticKeyName>): StaticSettings | undefined {
  const current = readKey(stanza, "current_key", "current_key_id");
  const previous = readKey(stanza, "previous_key", "previous_key_id");
  if (current === undefined) {
    if (!stanza.has("current_key")) stanza.error("current_key", "is required");
    return undefined;
  }
  if (previous !== undefined) rejectMixUp(stanza, current, previous);
  return { current, previous };
}

function readKey(
  stanza: Stanza<StaticKeyName>,
  keyName: "current_key" | "previous_key",
  idName: "current_key_id" | "previous_key_id",
): StaticKey | undefined {
  const key = readSecretSource(stanza, keyName, undefined);
  const id = stanza.word(idName);
  if (key === undefined && id === undefined) return undefined;
  if (key?.kind === "value" && decodedKey(key.secret) === undefined) {
    stanza.error(keyName, "must be 32 bytes as 64 hexadecimal digits or base64, or file:// and a path");
  }
  if (id === undefined) stanza.error(idName, `is required together with ${keyName}`);
  if (key === undefined && !stanza.has(keyName)) stanza.error(keyName, `is required together with ${idName}`);
  return key === undefined || id === undefined ? undefined : { id, key };
}

function rejectMixUp(stanza: Stanza<StaticKeyName>, current: StaticKey, previous: StaticKey): void {
  const sameKey = sameSource(current.key, previous.key);
  if (current.id === previous.id)
    stanza.error("previous_key_id", "is the same as current_key_id: each key needs its own ID");
  else if (sameKey === true) stanza.error("previous_key", "is the same as current_key, but with another ID");
}

/** `undefined`: unknown without reading the files. */
function sameSource(a: SecretLocation, b: SecretLocation): boolean | undefined {
  if (a.kind === "file" && b.kind === "file") return a.path === b.path ? true : undefined;
  if (a.kind !== "value" || b.kind !== "value") return undefined;
  const [one, other] = [decodedKey(a.secret), decodedKey(b.secret)];
  return one !== undefined && other !== undefined && sameBytes(one, other);
}

function decodedKey(text: Secret): Uint8Array | undefined {
  return decodeAesKeyText(utf8Text(text.reveal()));
}
