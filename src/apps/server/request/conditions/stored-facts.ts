// Reads what the conditions need from the cluster's data.
import type { CredentialPlace } from "#core/effects/credential-entry.ts";
import { findTroubledRotations } from "#core/effects/troubled-rotations.ts";
import { irrevocableKey } from "#core/leases/lease-entry.ts";
import { MAX_MOUNTS, pathFromRoot } from "#core/state/mount-entry.ts";
import { Transaction } from "#core/state/transaction.ts";
import { LATE_MS, type StoredFacts } from "#core/verification/conditions/cluster-rules.ts";
import { hasFoundDamage } from "#core/verification/evaluate.ts";
import { VERIFICATION_KEY, verificationRecord } from "#core/verification/verification-record.ts";
import type { ThreadCore } from "../thread-core.ts";
import { allClusterFacts } from "./cluster-facts.ts";
import { leaderLossAges } from "./leader-losses.ts";
import { credentialObject } from "./named-objects.ts";

/** Its cost grows with the number of mounts and rotated passwords. @throws VaultError sealed */
export async function storedFacts(core: ThreadCore): Promise<StoredFacts> {
  const { thread, parts, telemetry, audit } = core;
  const { issuers, revocation } = await telemetry.scanMounts();
  thread.cache.refresh();
  const transaction = new Transaction({ ...thread, nowMs: thread.logTimeMs() });
  const entryOf = ({ namespace, accessor }: Pick<CredentialPlace, "namespace" | "accessor">) =>
    parts.mounts.byAccessor(transaction, namespace, accessor);
  const named = <T extends CredentialPlace>(credential: T) => {
    const entry = entryOf(credential);
    if (!entry) return [];
    return [
      {
        ...credential,
        mount: pathFromRoot(entry),
        object: credentialObject(parts.mounts, entry, credential),
      },
    ];
  };
  const overdue = revocation.queue && entryOf(revocation.queue);
  const facts = await allClusterFacts({ ...core, effectServices: parts.effectServices }, transaction);
  const last = transaction.peek(verificationRecord, VERIFICATION_KEY);
  return {
    ...facts,
    issuers,
    // The metric's count can be ten minutes old.
    irrevocableLeases: await countIrrevocable(transaction),
    leaderLossAgesMs: leaderLossAges(transaction),
    hasAudit: audit.isEnabled,
    revocation: { lateMs: revocation.lateMs, mount: overdue && pathFromRoot(overdue) },
    rotations: (await findTroubledRotations(transaction, LATE_MS)).flatMap(named),
    passwordFallbacks: facts.passwordFallbacks.flatMap(named),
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
