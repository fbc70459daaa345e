// <mount>/derive-key/:name: HKDF-SHA256 derives a key from a shared secret (ECDH, NIST SP 800-56A §5.7.1.2).
// It is stored as an imported key; deriving again under the same name adds a version.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { AsymmetricKey, sharedSecret } from "#lib/crypto/asymmetric-key.ts";
import { hkdfExpand, hkdfExtract } from "#lib/crypto/hkdf.ts";
import { RsaSizeError } from "#lib/crypto/rsa/key-size.ts";
import { holdingPem } from "#sdk/logical/fields/field.ts";
import { integer, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type WriteCall, writes } from "#sdk/logical/path.ts";
import { requirePrivate } from "../key-types/asymmetric-material.ts";
import type { KeyType } from "../key-types/key-type.ts";
import { DEFAULT_KEY_TYPE } from "../key-types/key-types.ts";
import type { KeyVersion } from "../keys/key-settings.ts";
import { checkedNewKey, requireKeyType, versionToUse } from "../keys/new-key.ts";
import { readKey, withVersion, writeKey } from "../keys/stored-keys.ts";
import { requireUsable } from "../keys/transit-key.ts";
import type { TransitMount } from "../transit-mount.ts";
import { findKey, nameField, nameOf } from "./keys-paths.ts";

const ALGORITHM = "ecdh";
const NO_INFO = new Uint8Array(0);

const deriveFields = {
  name: nameField,
  base_key_name: text("Name of the local key, which must be on a NIST curve."),
  base_key_version: integer("Version of this key; 0 is the latest."),
  peer_public_key: holdingPem(text("The other party's public key; PEM.")),
  derived_key_type: text(`Type of the new key; default ${DEFAULT_KEY_TYPE}.`),
  key_derivation_algorithm: text(`Key agreement algorithm: "${ALGORITHM}".`),
};
type DeriveCall = WriteCall<typeof deriveFields>;

export const deriveKeyPath = definePath<TransitMount>()(deriveFields, {
  pattern: "derive-key/:name",
  alsoDeniedBy: (path) => path.replace("derive-key/", "keys/"),
  summary: "Derives a key by key agreement with another party.",
  operations: { update: writes(deriveKey, { summary: "Create the key, or a new version of it." }) },
});

function deriveKey(mount: TransitMount, call: DeriveCall): undefined {
  const { fields, cachedStorage } = call;
  const peer = peerOf(fields.peer_public_key ?? "");
  const algorithm = fields.key_derivation_algorithm || ALGORITHM;
  if (algorithm !== ALGORITHM) throwInvalid(`key derivation algorithm not supported: expected ${ALGORITHM}`);
  const type = derivedType(fields.derived_key_type || DEFAULT_KEY_TYPE);
  const existing = findKey(call);
  if (existing && (existing.type !== type || !existing.settings.imported))
    throwInvalid(`the name belongs to a key of type ${existing.type.name} that was not derived or imported`);
  const material = type.material.fromSecret(agree(baseVersion(call), peer, type.keyBytes ?? 0));
  const request = { name: nameOf(call), type, settings: { imported: true } };
  const key = existing ?? { ...checkedNewKey(request), recent: [] };
  writeKey(cachedStorage, withVersion(cachedStorage, key, mount.versionOf(type, material, call.nowMs)));
}

function peerOf(pem: string): AsymmetricKey {
  if (pem === "") throwInvalid("peer public key not provided");
  try {
    return AsymmetricKey.ofPublicPem(pem);
  } catch (error) {
    if (error instanceof RsaSizeError) throw error;
    return throwInvalid("failed to parse supplied peer public key: expected PEM");
  }
}

function derivedType(name: string): KeyType {
  const type = requireKeyType(name);
  return type.keyBytes ? type : throwInvalid(`a key of type ${name} is not derived by agreement`);
}

function baseVersion({ fields, cachedStorage }: DeriveCall): KeyVersion {
  const base = readKey(cachedStorage, fields.base_key_name ?? "");
  if (!base) return throwInvalid("specified base key not found");
  if (!base.type.canAgree) throwInvalid(`base key type ${base.type.name} does not support key agreement`);
  return versionToUse(cachedStorage, requireUsable(base), fields.base_key_version ?? 0, "encryption");
}

function agree(version: KeyVersion, peer: AsymmetricKey, length: number): Uint8Array {
  const secret = sharedSecret(requirePrivate(version, "key agreement"), peer);
  if (!secret) return throwInvalid("the peer's public key is not on the curve of the base key");
  return hkdfExpand(hkdfExtract(secret), NO_INFO, length);
}
