// Reads what the conditions and the integrity check need from the cluster's data.
import { checkLimitMs } from "#backup/schedule/plan.ts";
import { storedSchedules } from "#backup/schedule/schedule-record.ts";
import type { MembershipOperations } from "#cluster/membership/membership-operations.ts";
import { findTroubledRotations } from "#core/effects/troubled-rotations.ts";
import { irrevocableKey } from "#core/leases/lease-entry.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { replacedKeys } from "#core/sealing/replaced-keys.ts";
import { lacksRecoveryKeys } from "#core/sealing/seal-records.ts";
import { MAX_MOUNTS, pathFromRoot } from "#core/state/mount-entry.ts";
import { Transaction } from "#core/state/transaction.ts";
import { LATE_MS, type StoredFacts } from "#core/verification/conditions/cluster-rules.ts";
import { type ClusterFacts, hasFoundDamage } from "#core/verification/evaluate.ts";
import { VERIFICATION_KEY, verificationRecord } from "#core/verification/verification-record.ts";
import type { EffectServices } from "../effect-services.ts";
import type { ThreadCore } from "../thread-core.ts";

interface FactSources {
  readonly thread: CoreResources;
  readonly membership: Pick<MembershipOperations, "nodes">;
  readonly effectServices: EffectServices;
}

/** The facts that need no listing, so that a scrape can read them synchronously. */
export function clusterFacts({ thread, membership, effectServices }: FactSources) {
  const members: ClusterFacts["members"] = membership.nodes;
  return {
    members,
    irrevocableLeases: thread.status.get("irrevocable"),
    holdReason: effectServices.effectsOwner.holdReason(),
    lacksRecoveryKeys: lacksRecoveryKeys(thread.store),
    replacedSealKeys: replacedKeys(
      thread.store,
      members.values().map(({ site }) => site),
    ),
    nowMs: thread.clock.wallMs(),
  } satisfies ClusterFacts;
}

export async function allClusterFacts(
  sources: FactSources,
  transaction: Transaction,
): Promise<Required<ClusterFacts>> {
  const facts = clusterFacts(sources);
  return {
    ...facts,
    passwordFallbacks: await sources.effectServices.fallbacks.list(transaction),
    snapshots: (await storedSchedules(transaction)).map(({ name, schedule, status }) => ({
      name,
      intervalMs: schedule.interval * 1000,
      ageMs: status.kept.endedMs === 0 ? undefined : facts.nowMs - status.kept.endedMs,
      error: status.error,
      earlierSeries: status.kept.earlierSeries,
      checkMs: checkLimitMs(status.kept),
      overdueMs: transaction.nowMs - status.dueMs,
    })),
  };
}

/** Its cost grows with the number of mounts and rotated passwords. @throws VaultError sealed */
export async function storedFacts(core: ThreadCore): Promise<StoredFacts> {
  const { thread, membership, parts, telemetry, audit } = core;
  const { issuers, revocation } = await telemetry.scanMounts();
  thread.cache.refresh();
  const transaction = new Transaction({ ...thread, nowMs: thread.logTimeMs() });
  const mountOf = ({ namespace, accessor }: { namespace: string; accessor: string }): string | undefined => {
    const entry = parts.mounts.byAccessor(transaction, namespace, accessor);
    return entry && pathFromRoot(entry);
  };
  const facts = await allClusterFacts({ ...core, effectServices: parts.effectServices }, transaction);
  const last = transaction.peek(verificationRecord, VERIFICATION_KEY);
  return {
    ...facts,
    issuers,
    // The metric's count can be ten minutes old.
    irrevocableLeases: await countIrrevocable(transaction),
    hasAudit: audit.isEnabled,
    membersBehind: await membership.behind(transaction),
    revocation: { lateMs: revocation.lateMs, mount: revocation.queue && mountOf(revocation.queue) },
    rotations: (await findTroubledRotations(transaction, LATE_MS)).flatMap((rotation) => {
      const mount = mountOf(rotation);
      return mount === undefined ? [] : [{ ...rotation, mount }];
    }),
    failedCheckMs: last && hasFoundDamage(last, facts) ? last.startedAtMs : undefined,
  };
}

async function countIrrevocable(transaction: Transaction): Promise<number> {
  let count = 0;
  for (const folder of await transaction.children("lease-index/", { limit: MAX_MOUNTS }))
    for await (const keys of transaction.allKeys(irrevocableKey(folder.slice(0, -1), "")))
      count += keys.length;
  return count;
}
