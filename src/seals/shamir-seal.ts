// The Shamir seal: its key exists only while enough shares are combined. Use it once and close it, since no
// key needs to outlive an unseal or rekey.
import type { Random } from "#lib/base/random.ts";
import { Secret } from "#lib/base/secret.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import { combineShares } from "#lib/crypto/shamir/combine-shares.ts";
import { ShamirError, type ShareCounts } from "#lib/crypto/shamir/share-counts.ts";
import { splitSecret } from "#lib/crypto/shamir/split-secret.ts";
import { LocalSeal, SEAL_KEY_BYTES } from "./local-seal.ts";
import type { Seal, SealKind } from "./seal.ts";

/** A seal without its key: the node is sealed, or not initialized. */
export const SHAMIR: SealKind = { type: "shamir", unsealsBy: "shares" };

/** The shares do not combine; the reason is for the server's log, not for the operators who entered them. */
export type ShamirOpening =
  { readonly kind: "opened"; readonly seal: Seal } | { readonly kind: "refused"; readonly reason: string };

/** A new seal and its key's shares, which the caller must wipe. @throws ShamirError share-counts */
export function createShamirSeal(
  counts: ShareCounts,
  random: Random = secureRandom,
): { seal: Seal; shares: Secret[] } {
  const key = random.bytes(SEAL_KEY_BYTES);
  const shares = splitKey(key, counts, random);
  return { seal: shamirSealUnder(new Secret(key)), shares };
}

/** The caller must distribute and wipe the shares. @throws ShamirError share-counts */
export function splitKey(key: Uint8Array, counts: ShareCounts, random: Random = secureRandom): Secret[] {
  return splitSecret(key, counts, random).map((share) => new Secret(share));
}

/** Takes ownership of `key`. Its ID is empty, since shares carry none. */
export function shamirSealUnder(key: Secret): Seal {
  return new LocalSeal(SHAMIR, [{ id: "", key }]);
}

/** Runs a task with a seal under a copy of the key, then wipes the copy. */
export async function withShamirSeal<T>(key: Uint8Array, work: (seal: Seal) => Promise<T>): Promise<T> {
  const seal = shamirSealUnder(new Secret(key.slice()));
  try {
    return await work(seal);
  } finally {
    await seal.close();
  }
}

/** Combines `shares` to a seal, and always wipes them. Wrong shares show only as `wrong-key` on unwrap. */
export function openShamirSeal(shares: readonly Secret[]): ShamirOpening {
  const key = joinShares(shares);
  return key instanceof Secret ? { kind: "opened", seal: shamirSealUnder(key) } : key;
}

/** Combines `shares` to an unverified key, which the caller must wipe. Always wipes the shares. */
export function joinShares(shares: readonly Secret[]): Secret | { kind: "refused"; reason: string } {
  try {
    const key = combineShares(shares.map((share) => share.reveal()));
    if (isUsable(key)) return new Secret(key);
    key.fill(0);
    return { kind: "refused", reason: "the shares do not combine to a valid key" };
  } catch (error) {
    if (error instanceof ShamirError) return { kind: "refused", reason: error.message };
    throw error;
  } finally {
    for (const share of shares) share.wipe();
  }
}

function isUsable(key: Uint8Array): boolean {
  return key.length === SEAL_KEY_BYTES && key.some((byte) => byte !== 0);
}
