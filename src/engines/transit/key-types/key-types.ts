// The table of key types, with the numbers of Vault's backups; OpenBao has others for hmac and xchacha20.
// ML-DSA has OpenBao's numbers, since Vault's format of these keys is not published.

import { choice, onlyForType } from "#sdk/logical/fields/form.ts";
import { ecdsa } from "./ecdsa.ts";
import { ed25519 } from "./ed25519.ts";
import type { KeyType } from "./key-type.ts";
import { managedKey } from "./managed-key.ts";
import { mlDsa } from "./ml-dsa.ts";
import { rsa } from "./rsa.ts";
import { aead, hmac } from "./symmetric-keys.ts";

/** Vault, which lacks XChaCha20, uses this number for hmac. */
const OPENBAO_XCHACHA20 = 11;

const KEY_TYPES: readonly KeyType[] = [
  aead({ name: "aes128-gcm96", backupNumber: 8 }, "aes-128-gcm"),
  aead({ name: "aes256-gcm96", backupNumber: 0 }, "aes-256-gcm"),
  aead({ name: "chacha20-poly1305", backupNumber: 5 }, "chacha20-poly1305"),
  aead({ name: "xchacha20-poly1305", backupNumber: OPENBAO_XCHACHA20 }, "xchacha20-poly1305"),
  ed25519({ name: "ed25519", backupNumber: 2 }),
  ecdsa({ name: "ecdsa-p256", backupNumber: 1 }, "P-256"),
  ecdsa({ name: "ecdsa-p384", backupNumber: 6 }, "P-384"),
  ecdsa({ name: "ecdsa-p521", backupNumber: 7 }, "P-521"),
  rsa({ name: "rsa-2048", backupNumber: 3 }, 2048),
  rsa({ name: "rsa-3072", backupNumber: 9 }, 3072),
  rsa({ name: "rsa-4096", backupNumber: 4 }, 4096),
  ...mlDsa(44, 12),
  ...mlDsa(65, 13),
  ...mlDsa(87, 14),
  managedKey(10),
  hmac({ name: "hmac", backupNumber: 11 }, { min: 32, max: 512 }),
];

export const DEFAULT_KEY_TYPE = "aes256-gcm96";

const byId = new Map(KEY_TYPES.map((type) => [typeId(type), type]));

export const KEY_TYPE_NAMES: readonly string[] = [...new Set(KEY_TYPES.map(({ name }) => name))];

export const keyTypeField = choice(
  KEY_TYPE_NAMES,
  `Type of the key: ${KEY_TYPE_NAMES.map((name) => `"${name}"`).join(", ")}; default ${DEFAULT_KEY_TYPE}.`,
);

export const parameterSetField = onlyForType(
  "ml-dsa",
  choice(["44", "65", "87"], 'parameter set, "44", "65" or "87".'),
);

/** Identifies a type in stored keys. */
export function typeId({ name, parameterSet }: KeyType): string {
  return parameterSet ? `${name}/${parameterSet}` : name;
}

export function findKeyType(id: string): KeyType | undefined {
  return byId.get(id);
}

export function keyTypes(): readonly KeyType[] {
  return KEY_TYPES;
}
