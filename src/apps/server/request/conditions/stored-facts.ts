// Reads what the conditions need from the cluster's data.
import { findTroubledRotations } from "#core/effects/troubled-rotations.ts";
import { irrevocableKey } from "#core/leases/lease-entry.ts";
import { MAX_MOUNTS, pathFromRoot } from "#core/state/mount-entry.ts";
import { Transaction } from "#core/state/transaction.ts";
import { LATE_MS, type StoredFacts } from "#core/verification/conditions/cluster-rules.ts";
import { hasFoundDamage } from "#core/verification/evaluate.ts";
import { VERIFICATION_KEY, verificationRecord } from "#core/verification/verification-record.ts";
import type { ThreadCore } from "../thread-core.ts";
import { allClusterFacts } from "./cluster-facts.ts";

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
