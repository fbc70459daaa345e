// The resources that all modules of a request thread share: storage, barrier, cache and proposer.

import type { Clock, Pause } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { QueueHost } from "#lib/queues/queue-host.ts";
import type { KeyWork, MountContext, MountLimits, PasswordHasher } from "#sdk/logical/mount-context.ts";
import type { Consensus, ProposalId } from "#storage/consensus.ts";
import type { KvStore } from "#storage/kv-store.ts";
import { ChangeRingReader } from "#storage/shared/change-ring.ts";
import { clusterClock, logTimeNow } from "#storage/shared/log-time.ts";
import { NodeStatus } from "#storage/shared/node-status.ts";
import { Barrier } from "../barrier/barrier.ts";
import { KeyMemory } from "../barrier/key-memory.ts";
import { KEYRING_KEY } from "../barrier/keyring.ts";
import { DamagedRecordError } from "../barrier/sealed-record.ts";
import type { FailureCounters } from "../lockout/failure-counters.ts";
import type { DefaultLockouts } from "../lockout/lockout-rule.ts";
import type { CallHsm } from "../managed-keys/managed-keys.ts";
import { EncryptionCounter } from "../sealing/encryption-counter.ts";
import { type ApplyProgress, applyProgressOf } from "../state/consistent-reads.ts";
import { Proposer } from "../state/proposer.ts";
import { StateCache } from "../state/state-cache.ts";
import { Transactor } from "../state/transactor.ts";

/** The buffers that all threads of a node share, as far as the core uses them. */
type SharedBuffer =
  "status" | "keys" | "changes" | "events" | "encryptions" | "requestCounters" | "connectionSlots";

export interface ThreadDependencies {
  memory: Readonly<Record<SharedBuffer, SharedArrayBuffer>>;
  store: KvStore;
  /** For a `store` that the log does not write to. Default: that of the node. */
  progress?: ApplyProgress;
  consensus: Consensus;
  logger: Logger;
  clock: Clock;
  pause: Pause;
  passwords: PasswordHasher;
  keyWork: KeyWork;
  countUncheckedRenewal?: MountContext["countUncheckedRenewal"];
  cacheBytes?: number;
  /** Where calls to external systems wait, and how many run for each mount and server. */
  outbound?: { readonly host: QueueHost; readonly maxCalls: () => number };
  loginFailures: FailureCounters;
  callHsm: CallHsm;
  lockouts: DefaultLockouts;
  systemLimits: MountLimits;
  /** Distinguishes this thread's proposals from those of other threads. */
  origin: number;
  /** Called when the keyring is encrypted with a root key that this node cannot find. */
  rootKeyLost(): void;
  /** Called with the key of a record that does not decrypt. */
  recordDamaged?: (key: string) => void;
}

export type CoreResources = ReturnType<typeof createCoreResources>;

export function createCoreResources(dependencies: ThreadDependencies) {
  const { memory, store, clock: hostClock, consensus, logger, origin } = dependencies;
  const status = new NodeStatus(memory.status);
  const clock = clusterClock(status, hostClock);
  const encryptions = new EncryptionCounter(memory.encryptions);
  const barrier = new Barrier({
    keys: new KeyMemory(memory.keys),
    status,
    store,
    onEncrypted: () => encryptions.add(),
    onDamaged: dependencies.recordDamaged,
  });
  const cache = new StateCache(
    { store, barrier, ring: new ChangeRingReader(memory.changes), status },
    dependencies.cacheBytes,
  );
  cache.onChange("core", (key) => {
    // An undefined key means that any record may have changed.
    if ((key !== undefined && key !== KEYRING_KEY) || barrier.isSealed) return;
    try {
      barrier.reloadKeyring();
    } catch (error) {
      // Another thread has just sealed the barrier.
      if (error instanceof VaultError && error.code === "sealed") return;
      if (!(error instanceof DamagedRecordError)) throw error;
      dependencies.rootKeyLost();
    }
  });
  const logTimeMs = (): number => logTimeNow(status, hostClock);
  const clockOffsetMs = (): number => status.get("clockOffsetMs");
  const monotonicMs = (): number => clock.monotonicMs();
  let sequence = 0;
  const nextId = (): ProposalId => ({ origin, sequence: ++sequence, sentAtMs: logTimeMs() });
  const proposer = new Proposer({ consensus, logger, nextId, monotonicMs });
  const hasDrSecondary = (): boolean => status.get("otherSites") === 1;
  const { progress = applyProgressOf(status) } = dependencies;
  const transactor = new Transactor({
    ...progress,
    store,
    barrier,
    cache,
    proposer,
    logTimeMs,
    clockOffsetMs,
    hasDrSecondary,
  });
  const time = { clock, hostClock, logTimeMs, clockOffsetMs, monotonicMs };
  return { ...dependencies, ...time, status, barrier, cache, proposer, transactor, nextId };
}
