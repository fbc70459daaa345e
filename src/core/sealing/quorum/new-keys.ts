// Installs new keys, each in a single proposal, so that at any time either the old or the new keys are valid.
import { Secret } from "#lib/base/secret.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { withShamirSeal } from "#seals/shamir-seal.ts";
import { clusterKey } from "#storage/key-areas.ts";
import type { Write } from "#storage/kv-store.ts";
import { renewedRecoveryCopy } from "../recovery-copy.ts";
import { changeRootKey, type RootKeyDependencies } from "../root-key-change.ts";
import { type KeyCounts, RECOVERY_KEY_KEY, SEAL_CONFIG_KEY, sealConfigWrite } from "../seal-records.ts";
import type { RekeyTarget } from "./rekey-request.ts";

/** What is stored with a new key. */
export interface NewKeys {
  /** `undefined`: the key is not split into shares. */
  counts: KeyCounts | undefined;
  writes: readonly Write[];
}

/** Installs a new unseal key, and root key: the old shares must not decrypt what is written from now on. */
export async function installUnsealKey(
  dependencies: RootKeyDependencies,
  key: Secret,
  made: NewKeys,
): Promise<void> {
  await withShamirSeal(key.reveal(), (seal) => changeRootKey(dependencies, { seal, ...made }));
}

export async function installRecoveryKey(
  dependencies: RootKeyDependencies,
  key: Secret,
  made: NewKeys,
): Promise<void> {
  const { store, barrier, commit } = dependencies;
  const epoch = barrier.epoch;
  const checks = [SEAL_CONFIG_KEY, RECOVERY_KEY_KEY].map((name) => ({
    key: name,
    version: store.get(name)?.version ?? 0,
  }));
  const rootKey = new Secret(dependencies.keys.rootKey.slice());
  const copies = await renewedRecoveryCopy(dependencies, rootKey, key).finally(() => rootKey.wipe());
  const writes: Write[] = [
    ...copies,
    sealConfigWrite(store, made.counts),
    { key: RECOVERY_KEY_KEY, value: barrier.encrypt(RECOVERY_KEY_KEY, key.reveal()) },
    ...made.writes,
  ];
  const outcome = await commit({ epoch, checks, writes });
  if (outcome === "committed") return;
  if (outcome === "unknown") {
    throw new VaultError("outcome_unknown", "write outcome unknown: the recovery keys may have been changed");
  }
  throw new VaultError("not_executed", "not executed: cannot store the recovery keys; try again");
}

// A backup of new shares in the cluster, encrypted with the PGP keys of their holders, and by the barrier.
export interface KeyBackup {
  /** Nonce of the operation that generated them. */
  nonce: string;
  /** PGP messages in hexadecimal, by the fingerprint of the key that they are encrypted to. */
  keys: Readonly<Record<string, readonly string[]>>;
}

export const keyBackupRecord = jsonRecord<KeyBackup>("key-backup", 1);

export function keyBackupKey(target: RekeyTarget): string {
  return clusterKey("core", `key-backup/${target}`);
}

/** A holder may have several shares. */
export function backupOf(
  nonce: string,
  fingerprints: readonly string[],
  messages: readonly string[],
): KeyBackup {
  const keys: Record<string, string[]> = {};
  fingerprints.forEach((fingerprint, at) => {
    const message = messages[at];
    if (message === undefined) return;
    keys[fingerprint] = [...(keys[fingerprint] ?? []), message];
  });
  return { nonce, keys };
}
