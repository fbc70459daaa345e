// The seal's stored records. "Plain" ones are not encrypted by the barrier, since sealed nodes read them.
import type { Barrier } from "#core/barrier/barrier.ts";
import type { Secret } from "#lib/base/secret.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { equalSecrets } from "#lib/crypto/equal.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { KvReader, Write } from "#storage/kv-store.ts";
import { CLUSTER_KEY } from "../state/cluster-record.ts";
import { RECOVERY_KEY_KEY, ROOT_KEY_KEY, SEAL_CONFIG_KEY } from "../state/seal-keys.ts";

/** Plain: the configuration of the seal. */
export interface SealConfig {
  type: string;
  /** Shares of the unseal key for the shamir seal; of the recovery key otherwise. */
  shares: number;
  threshold: number;
  initialisedAtMs: number;
  /** When the shares were last regenerated. Absent: never, or by an earlier release. */
  keysMadeAtMs?: number;
}

/** What a rekey changes in the configuration. */
export type KeyCounts = Pick<SealConfig, "shares" | "threshold" | "keysMadeAtMs">;

/** Checks the numbers of shares. @returns Vault's error message */
export function countProblem(shares: number, threshold: number): string | undefined {
  if (shares < 1) return "shares must be at least one";
  if (threshold < 1) return "threshold must be at least one";
  if (shares > 1 && threshold === 1) return "threshold must be greater than one for multiple shares";
  if (shares > 255) return "shares must be less than 256";
  if (threshold > 255) return "threshold must be less than 256";
  if (threshold > shares) return "threshold cannot be larger than shares";
  return undefined;
}

export const sealConfigRecord = jsonRecord<SealConfig>("seal-config", 1);

export { RECOVERY_KEY_KEY, ROOT_KEY_KEY, SEAL_CONFIG_KEY };

/**
 * Version of the record that names the cluster, which is its oldest. Only the restore of a snapshot changes
 * it: then all records get the same version.
 */
export function oldestVersion(store: Pick<KvReader, "get">): number {
  return store.get(CLUSTER_KEY)?.version ?? 0;
}

/** The stored configuration with new counts. The proposal must check the version of `SEAL_CONFIG_KEY`. */
export function sealConfigWrite(store: Pick<KvReader, "get">, counts: KeyCounts | undefined): Write {
  const stored = store.get(SEAL_CONFIG_KEY);
  if (!stored) throw new VaultError("internal", "the stored seal configuration is missing");
  const config = { ...sealConfigRecord.decode(stored.value), ...counts };
  return { key: SEAL_CONFIG_KEY, value: sealConfigRecord.encode(config) };
}

/** Only a cluster with auto-unseal can have no key holders. */
export function lacksRecoveryKeys(store: Pick<KvReader, "get">): boolean {
  const stored = store.get(SEAL_CONFIG_KEY);
  return stored !== undefined && sealConfigRecord.decode(stored.value).threshold === 0;
}

/**
 * Whether `key` is the stored recovery key.
 * @throws DamagedRecordError, VaultError sealed
 */
export function isRecoveryKey(store: KvReader, barrier: Barrier, key: Secret): boolean {
  const stored = store.get(RECOVERY_KEY_KEY);
  if (!stored) return false;
  const recoveryKey = barrier.decrypt(RECOVERY_KEY_KEY, stored.value);
  const isSame = equalSecrets(key.reveal(), recoveryKey);
  recoveryKey.fill(0);
  return isSame;
}
