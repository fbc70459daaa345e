// Replaces the root key in one proposal: the keyring encrypted with the new key, the new key wrapped by the
// seal, and the new key encrypted with the old one, for nodes that still have that.

import type { KeyMemory } from "#core/barrier/key-memory.ts";
import { KEYRING_KEY } from "#core/barrier/keyring.ts";
import {
  encodeUpgrade,
  MAX_UPGRADES,
  ROOT_KEY_UPGRADE_KEY,
  upgradesOf,
} from "#core/barrier/root-key-upgrade.ts";
import { sealRecord } from "#core/barrier/sealed-record.ts";
import { concatBytes, sameBytes } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import type { Seal } from "#seals/seal.ts";
import type { Check, Outcome } from "#storage/consensus.ts";
import type { KvReader, Write } from "#storage/kv-store.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { renewedRecoveryCopy } from "./recovery-copy.ts";
import { requireNoReplacedKey } from "./replaced-keys.ts";
import { type KeyCounts, ROOT_KEY_KEY, SEAL_CONFIG_KEY, sealConfigWrite } from "./seal-records.ts";
import type { SealedProposal } from "./seal-watch.ts";

export interface RootKeyDependencies extends Pick<CoreThread, "store" | "barrier" | "pause" | "logTimeMs"> {
  keys: KeyMemory;
  commit(proposal: SealedProposal): Promise<Outcome["kind"]>;
}

/** The new seal of the root key. */
export interface RootKeyProtection {
  seal: Seal;
  /** Absent: the key shares stay. */
  counts?: KeyCounts | undefined;
  /** Further writes of the same proposal. */
  writes: readonly Write[];
}

const MAX_TRIES = 5;
/** How long to wait for an unknown outcome, so that the new keys are not lost. */
const SETTLE_MS = 10_000;
const CHECK_INTERVAL_MS = 50;

/** @throws VaultError: nothing was changed, or (outcome_unknown) the outcome is unknown */
export async function changeRootKey(
  dependencies: RootKeyDependencies,
  guard: RootKeyProtection,
): Promise<void> {
  for (let tries = 0; tries < MAX_TRIES; tries++) {
    const { proposal, blob } = await propose(dependencies, guard);
    let outcome = await dependencies.commit(proposal);
    if (outcome === "unknown" && (await isStored(dependencies, blob))) outcome = "committed";
    if (outcome === "committed") return dependencies.barrier.reloadKeyring();
    if (outcome === "unknown") {
      throw new VaultError("outcome_unknown", "write outcome unknown: the root key may have been changed");
    }
    if (outcome !== "conflict") {
      throw new VaultError("not_executed", "not executed: this node cannot write at the moment; try again");
    }
  }
  throw new VaultError("not_executed", "not executed: the keyring was changed in the meantime; try again");
}

async function propose(
  dependencies: RootKeyDependencies,
  guard: RootKeyProtection,
): Promise<{ proposal: SealedProposal; blob: Uint8Array }> {
  const { store, keys, barrier } = dependencies;
  const epoch = barrier.epoch;
  const checks = [KEYRING_KEY, ROOT_KEY_KEY, SEAL_CONFIG_KEY, ROOT_KEY_UPGRADE_KEY].map((key) =>
    checkOf(store, key),
  );
  if (guard.seal.unsealsBy === "itself") await requireNoReplacedKey(store, guard.seal);
  const upgrades = upgradesOf(store.get(ROOT_KEY_UPGRADE_KEY)?.value).slice(1 - MAX_UPGRADES);
  const stored = store.get(KEYRING_KEY);
  if (!stored) throw new VaultError("internal", "the stored keyring is missing");
  const keyring = barrier.decrypt(KEYRING_KEY, stored.value);
  const next = new Secret(randomBytes(32));
  try {
    const blob = await wrap(guard.seal, next);
    const key = next.reveal();
    const upgrade = encodeUpgrade(keys.rootKey, key, dependencies.logTimeMs());
    const writes: Write[] = [
      { key: KEYRING_KEY, value: sealRecord({ term: 0, key }, KEYRING_KEY, keyring) },
      { key: ROOT_KEY_KEY, value: blob },
      { key: ROOT_KEY_UPGRADE_KEY, value: concatBytes(...upgrades, upgrade) },
      sealConfigWrite(store, guard.counts),
      ...(await renewedRecoveryCopy(dependencies, next)),
      ...guard.writes,
    ];
    return { proposal: { epoch, checks, writes }, blob };
  } finally {
    next.wipe();
    keyring.fill(0);
  }
}

async function wrap(seal: Seal, rootKey: Secret): Promise<Uint8Array> {
  const made = await seal.wrap(rootKey, "root-key");
  if (made.kind === "wrapped") return made.blob;
  throw new VaultError("upstream_failed", `the ${seal.type} seal is not responding: ${made.reason}`);
}

function checkOf(store: KvReader, key: string): Check {
  return { key, version: store.get(key)?.version ?? 0 };
}

async function isStored({ store, pause }: RootKeyDependencies, blob: Uint8Array): Promise<boolean> {
  for (let waitedMs = 0; waitedMs < SETTLE_MS; waitedMs += CHECK_INTERVAL_MS) {
    const stored = store.get(ROOT_KEY_KEY);
    if (stored && sameBytes(stored.value, blob)) return true;
    await pause(CHECK_INTERVAL_MS);
  }
  return false;
}
