// A seal change keeps the root key, so a cluster stays unsealed when it restores an older snapshot. With the
// snapshot's copy of that key, its nodes would need the old seal at their next start, which may be lost.
import type { Barrier } from "#core/barrier/barrier.ts";
import { Secret } from "#lib/base/secret.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { SHAMIR } from "#seals/shamir-seal.ts";
import type { KvReader, Write } from "#storage/kv-store.ts";
import { opensStoredKeyring } from "./private-barrier.ts";
import { RECOVERY_COPY_KEY } from "./recovery-copy.ts";
import { RECOVERY_KEY_KEY, ROOT_KEY_KEY, SEAL_CONFIG_KEY, sealConfigRecord } from "./seal-records.ts";
import type { SealedProposal } from "./seal-watch.ts";
import { rootKeyForSites } from "./site-root-key.ts";

export interface KeptSealOptions {
  readonly store: KvReader;
  readonly barrier: Pick<Barrier, "withRootKey">;
  /** Whether this is the snapshot's root key. */
  readonly isArchivedKey: (rootKey: Uint8Array) => boolean;
  readonly archivedConfig: Uint8Array;
  readonly sites: readonly (string | undefined)[];
  readonly isForced: boolean;
}

export type KeptSeal = Pick<SealedProposal, "checks" | "writes">;

export const NO_KEPT_SEAL: KeptSeal = { checks: [], writes: [] };

/** The writes that keep the current seal in the restored state. @throws VaultError invalid_request */
export async function keptSeal(options: KeptSealOptions): Promise<KeptSeal> {
  const { store, barrier, isArchivedKey, archivedConfig, sites, isForced } = options;
  const [wrapped, config] = [store.get(ROOT_KEY_KEY), store.get(SEAL_CONFIG_KEY)];
  // During a root key rotation, the stored copy may already be of the next key.
  const isSameKey = barrier.withRootKey((key) => isArchivedKey(key) && isCurrent(store, key));
  if (!wrapped || !config || !isSameKey) return NO_KEPT_SEAL;
  const archived = sealConfigRecord.decode(archivedConfig);
  const { type } = sealConfigRecord.decode(config.value);
  if (archived.type === SHAMIR.type && type !== SHAMIR.type) {
    // The snapshot has no recovery key, so only a seal migration can move it to auto-unseal.
    if (isForced) return NO_KEPT_SEAL;
    throw new VaultError(
      "invalid_request",
      "not restored: the snapshot predates the migration from Shamir, and would turn off auto-unseal: restore it with -force, then repeat the seal migration",
    );
  }
  const rootKey = (await rootKeyForSites(async (key) => store.get(key), sites)) ?? wrapped.value;
  const others: Write[] =
    type === SHAMIR.type
      ? [
          { key: SEAL_CONFIG_KEY, value: config.value },
          { key: RECOVERY_KEY_KEY, value: undefined },
          { key: RECOVERY_COPY_KEY, value: undefined },
        ]
      : [{ key: SEAL_CONFIG_KEY, value: sealConfigRecord.encode({ ...archived, type }) }];
  return {
    checks: [{ key: ROOT_KEY_KEY, version: wrapped.version }],
    writes: [{ key: ROOT_KEY_KEY, value: rootKey }, ...others],
  };
}

function isCurrent(store: KvReader, key: Uint8Array): boolean {
  const rootKey = new Secret(key.slice());
  try {
    return opensStoredKeyring(store, rootKey);
  } finally {
    rootKey.wipe();
  }
}
