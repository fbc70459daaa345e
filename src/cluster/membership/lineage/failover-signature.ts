// Authenticates a DR failover to the old primary, whichever keys changed there since the partition began
// (docs/decisions/dr-failover.md). The signing key is derived from the keyring's oldest key. Its public half
// is stored in a record that a restore keeps, since another cluster's snapshot replaces the whole keyring.
import type { Barrier } from "#core/barrier/barrier.ts";
import { decodeHex, encodeHex, utf8 } from "#lib/base/bytes.ts";
import type { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import {
  ed25519OfPublic,
  ed25519OfSeed,
  rawEd25519Public,
  signEd25519,
  verifyEd25519,
} from "#lib/crypto/ed25519.ts";
import { hmacOfDerivedKey } from "#lib/crypto/hkdf.ts";
import type { Lineage } from "#raft/grpc/peer-protocol.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";
import { isProven, statementOf } from "./lineage.ts";

/** Stored in plain text. */
export const FAILOVER_KEYS_KEY = clusterKey("site", "failover-keys");
const failoverKeysRecord = jsonRecord<{ readonly publicKeys: readonly string[] }>("failover-keys", 1);

const INFO = utf8("coffer failover signature v1");
/** Each restore of another cluster's snapshot adds one. */
const MAX_KEYS = 32;

export interface ClusterKeys {
  readonly rootKey: Uint8Array;
  readonly firstKey: Uint8Array;
}

export function signed({ firstKey }: ClusterKeys, lineage: Lineage): Lineage {
  const signature = signEd25519(signingKeyOf(firstKey), utf8(statementOf(lineage)));
  return { ...lineage, signature: encodeHex(signature) };
}

/** @param keys `undefined` while sealed @param record as stored under `FAILOVER_KEYS_KEY` */
export function isAuthentic(
  lineage: Lineage,
  keys: ClusterKeys | undefined,
  record: Uint8Array | undefined,
): boolean {
  // A stored epoch may have only this proof.
  if (keys && isProven(keys.rootKey, lineage)) return true;
  const signature = decodeHex(lineage.signature ?? "");
  if (!signature?.length) return false;
  const statement = utf8(statementOf(lineage));
  if (keys && verifyEd25519(signingKeyOf(keys.firstKey), statement, signature)) return true;
  return publicKeysIn(record).some((hex) =>
    verifyEd25519(ed25519OfPublic(Uint8Array.fromHex(hex)), statement, signature),
  );
}

/** @returns the record with the public key of `firstKey` added; `undefined`: it has that key already */
export function withFailoverKey(
  record: Uint8Array | undefined,
  firstKey: Uint8Array,
): Uint8Array | undefined {
  const known = publicKeysIn(record);
  const own = encodeHex(rawEd25519Public(signingKeyOf(firstKey).toBytes()));
  return known.includes(own)
    ? undefined
    : failoverKeysRecord.encode({ publicKeys: [...known, own].slice(-MAX_KEYS) });
}

function publicKeysIn(record: Uint8Array | undefined): readonly string[] {
  return record ? failoverKeysRecord.decode(record).publicKeys : [];
}

function signingKeyOf(firstKey: Uint8Array): AsymmetricKey {
  const seed = hmacOfDerivedKey(firstKey, INFO, "");
  try {
    return ed25519OfSeed(seed);
  } finally {
    seed.fill(0);
  }
}

/** Runs `use` with the keys of an unsealed barrier. @throws VaultError sealed */
export function withClusterKeys<T>(barrier: KeyAccess, use: (keys: ClusterKeys) => T): T {
  return barrier.withRootKey((rootKey) => barrier.withFirstKey((firstKey) => use({ rootKey, firstKey })));
}

type KeyAccess = Pick<Barrier, "withRootKey" | "withFirstKey">;
