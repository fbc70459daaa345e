// Wires up leases and effects on external systems, which depend on each other.

import { isRestorePendingIn, TICKET_KEY, ticketRecord } from "#cluster/membership/restore-ticket.ts";
import { ConnectionSlots } from "#core/effects/connection-slots.ts";
import { CredentialWork, retryCredential } from "#core/effects/credential-work.ts";
import { Effects } from "#core/effects/effects.ts";
import { EffectsOwner } from "#core/effects/effects-owner.ts";
import { ExternalCalls } from "#core/effects/external-calls.ts";
import { ExternalWorkQueues } from "#core/effects/external-work-queues.ts";
import { PasswordFallbacks } from "#core/effects/password-fallbacks.ts";
import { applyRestoredPasswords } from "#core/effects/restored-passwords.ts";
import { uncertainPasswords } from "#core/effects/uncertain-passwords.ts";
import { releaseUnneededHold } from "#core/effects/unneeded-hold.ts";
import { AccountComparison } from "#core/leases/account-comparison.ts";
import { Leases } from "#core/leases/leases.ts";
import type { ExternalCallRunner, FindMountOf } from "#core/model/external-work.ts";
import type { OpenMount } from "#core/model/route.ts";
import type { JobService } from "#core/model/services.ts";
import type { Mounts } from "#core/mounts/mounts.ts";
import { leasedPath } from "#core/router/lowercase-names.ts";
import type { Router } from "#core/router/router.ts";
import { oldestVersion } from "#core/sealing/seal-records.ts";
import type { CoreThread } from "#core/state/core-thread.ts";
import { storedAt } from "#core/state/mount-entry.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import type { Credentials } from "#sdk/logical/effects/credentials.ts";
import { MIGRATED_KEY, REPLACED_ID_KEY } from "#storage/snapshot/restore-progress.ts";

export interface EffectDependencies extends CoreThread {
  /** `connectionSlots` is shared by all threads of the node (`ConnectionSlots.memory`). */
  memory: { connectionSlots: SharedArrayBuffer };
}

export interface EffectCollaborators {
  mounts: Mounts;
  router: Router;
  jobs: JobService;
  /** The id of this node's cluster, which a restore does not change. `undefined`: not known yet. */
  clusterId(): string | undefined;
  /** The epoch that the last DR failover replaced, and the wall time of that. */
  lastFailover?(): { readonly id: string; readonly atMs: number } | undefined;
  /** Wraps the runner with metrics. */
  measuring?(externalCalls: ExternalCallRunner): ExternalCallRunner;
}

export type EffectServices = Readonly<ReturnType<typeof createEffectServices>>;

export function createEffectServices(
  dependencies: EffectDependencies,
  {
    mounts,
    router,
    jobs,
    clusterId,
    lastFailover,
    measuring = (externalCalls) => externalCalls,
  }: EffectCollaborators,
) {
  const { logger } = dependencies;
  const effectsOwner = createOwner(dependencies, clusterId, lastFailover);
  const holdReason = (): string | undefined => effectsOwner.holdReason();
  const findMount: FindMountOf = (transaction, within, accessor) => {
    const path = mounts.pathOfAccessor(transaction, within, accessor);
    return path === undefined ? undefined : router.findClosing(within, path);
  };
  const credentialsOf = (transaction: Transaction, mount: OpenMount): Credentials =>
    effects.credentials(transaction, storedAt(mount.entry).namespace, mount);
  const plainCalls: ExternalCalls = new ExternalCalls({
    ...dependencies,
    holdReason,
    slots: new ConnectionSlots(dependencies.memory.connectionSlots),
    credentialsOf,
  });
  const externalCalls = measuring(plainCalls);
  const wallMs = (): number => dependencies.clock.wallMs();
  const shared = {
    ...dependencies,
    findMount,
    credentialsOf,
    externalCalls,
    wallMs,
    logger: logger.named("lease"),
  };
  const leases = new Leases({
    ...shared,
    jobs,
    retryCredential,
    leasedPath: ({ namespace, requestPath }) => leasedPath(router.find(namespace, requestPath), requestPath),
    mountOfAccessor: (...of) => mounts.byAccessor(...of),
    limitsOf: (entry) => mounts.limitsOf(entry),
    graceFromMs: (...of) => effectsOwner.graceFromMs(...of),
  });
  const fallbacks = new PasswordFallbacks({ ...shared, mountsWhere: (...of) => mounts.whoseEngine(...of) });
  const effects: Effects = new Effects({ ...shared, effectsOwner, leases, fallbacks });
  const worker = new CredentialWork(shared);
  /** For the leader. */
  const queues = new ExternalWorkQueues({
    ...shared,
    holdReason,
    workers: [...leases.work, worker],
    reviewHold: () => releaseUnneededHold({ ...shared, effectsOwner, mounts }),
    prepare: () => applyRestoredPasswords({ ...shared, effectsOwner }),
  });
  const inPause = uncertainPasswords({ ...shared, effectsOwner, worker });
  const comparison = new AccountComparison({
    ...shared,
    mountsWithAccounts: (transaction) =>
      mounts.whoseEngine(transaction, ({ secrets = [] }) => secrets.some(({ isExternal }) => isExternal)),
  });
  return { leases, effects, effectsOwner, queues, inPause, comparison, fallbacks };
}

/** An upgrade must not reapply passwords for a failover that an earlier release ran long ago. */
const RECENT_FAILOVER_MS = 7 * 86_400_000;

function createOwner(
  dependencies: EffectDependencies,
  clusterId: EffectCollaborators["clusterId"],
  lastFailover: EffectCollaborators["lastFailover"],
): EffectsOwner {
  const { status, cache, clock } = dependencies;
  return new EffectsOwner({
    cache,
    clusterId,
    oldestVersion: () => oldestVersion(dependencies.store),
    wasRestored: () => status.get("restoredAt") > 0,
    leadsAfterMove: () => status.get("moved") === 1 && status.role === "leader",
    wasMigrated: () => dependencies.store.get(MIGRATED_KEY) !== undefined,
    isRestorePending: () => isRestorePendingIn(cache),
    pendingSnapshotMs: () => cache.read(ticketRecord, TICKET_KEY).value?.number ?? 0,
    replacedDataId: () => {
      const stored = dependencies.store.get(REPLACED_ID_KEY);
      return stored && utf8Text(stored.value);
    },
    failoverId: () => {
      const last = lastFailover?.();
      return last && clock.wallMs() - last.atMs < RECENT_FAILOVER_MS ? last.id : undefined;
    },
  });
}
