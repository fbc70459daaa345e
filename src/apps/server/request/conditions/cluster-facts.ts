// Reads the facts of the cluster that the integrity check and the conditions share.
import { checkLimitMs } from "#backup/schedule/plan.ts";
import { isMissing, storedSchedules } from "#backup/schedule/schedule-record.ts";
import type { MembershipOperations } from "#cluster/membership/membership-operations.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { replacedKeys } from "#core/sealing/replaced-keys.ts";
import { lacksRecoveryKeys } from "#core/sealing/seal-records.ts";
import { isPaused } from "#core/state/pause-record.ts";
import type { Transaction } from "#core/state/transaction.ts";
import type { ClusterFacts } from "#core/verification/evaluate.ts";
import type { EffectServices } from "../effect-services.ts";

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

export async function allClusterFacts(sources: FactSources, transaction: Transaction) {
  const facts = clusterFacts(sources);
  return {
    ...facts,
    isPaused: isPaused(sources.thread),
    passwordFallbacks: await sources.effectServices.fallbacks.list(transaction),
    snapshots: (await storedSchedules(transaction)).map(({ name, schedule, status }) => ({
      name,
      intervalMs: schedule.interval * 1000,
      ageMs: status.kept.endedMs === 0 ? undefined : facts.nowMs - status.kept.endedMs,
      error: status.error || (isMissing(status) ? `the newest snapshot is missing: ${status.kept.url}` : ""),
      earlierSeries: status.kept.earlierSeries,
      checkMs: checkLimitMs(status.kept),
      overdueMs: transaction.nowMs - status.dueMs,
    })),
  } satisfies Required<ClusterFacts>;
}
