// An optional copy of the root key, encrypted with the recovery key. With it, recovery keys can unseal the
// cluster when the seal is lost. Without it, they only authorize operations.
import type { Barrier } from "#core/barrier/barrier.ts";
import type { Secret } from "#lib/base/secret.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { withShamirSeal } from "#seals/shamir-seal.ts";
import { clusterKey } from "#storage/key-areas.ts";
import type { KvReader, Write } from "#storage/kv-store.ts";
import { RECOVERY_KEY_KEY } from "./seal-records.ts";

/** Stored without the barrier, as a blob of a Shamir seal. */
export const RECOVERY_COPY_KEY = clusterKey("core", "recovery-root-key");

export async function recoveryCopy(rootKey: Secret, recoveryKey: Uint8Array): Promise<Write> {
  const made = await withShamirSeal(recoveryKey, (seal) => seal.wrap(rootKey, "root-key"));
  if (made.kind === "wrapped") return { key: RECOVERY_COPY_KEY, value: made.blob };
  throw new VaultError("internal", "could not wrap the root key for the recovery keys");
}

/** The new copy when the root key or the recovery key changes; empty if the cluster has none. */
export async function renewedRecoveryCopy(
  { store, barrier }: { store: KvReader; barrier: Barrier },
  rootKey: Secret,
  newRecoveryKey?: Secret,
): Promise<Write[]> {
  const stored = store.get(RECOVERY_KEY_KEY);
  if (!store.get(RECOVERY_COPY_KEY) || !stored) return [];
  if (newRecoveryKey) return [await recoveryCopy(rootKey, newRecoveryKey.reveal())];
  const recoveryKey = barrier.decrypt(RECOVERY_KEY_KEY, stored.value);
  try {
    return [await recoveryCopy(rootKey, recoveryKey)];
  } finally {
    recoveryKey.fill(0);
  }
}

/** The caller must wipe it; `undefined`: wrong recovery key. @throws VaultError without a stored copy */
export async function openRecoveryCopy(store: KvReader, recoveryKey: Secret): Promise<Secret | undefined> {
  const stored = store.get(RECOVERY_COPY_KEY);
  if (!stored) {
    throwInvalid("recovery keys cannot unseal this cluster: it was initialized without recovery_unseals");
  }
  const outcome = await withShamirSeal(recoveryKey.reveal(), (seal) => seal.unwrap(stored.value, "root-key"));
  return outcome.kind === "unwrapped" ? outcome.secret : undefined;
}
