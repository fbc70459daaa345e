// Reads which background work is paused or set aside, from memory and cached records.
import { pathFromRoot } from "#core/state/mount-entry.ts";
import { pausedSinceMs } from "#core/state/pause-record.ts";
import { Transaction } from "#core/state/transaction.ts";
import type { WorkName } from "#core/state/work-guard.ts";
import type { Finding } from "#core/verification/conditions/condition.ts";
import { ofPauseAtStart, ofPauseByCommand, ofSetAside } from "#core/verification/conditions/work-rules.ts";
import type { ThreadCore } from "../thread-core.ts";

type Core = Pick<ThreadCore, "thread" | "parts" | "crashGuard">;

export function workFindings(core: Core, node: string): Finding[] {
  const { status, barrier } = core.thread;
  const own = status.get("pausedAtStart") === 1 ? [ofPauseAtStart(node)] : [];
  if (!status.isOpenLeader || barrier.isSealed) return own;
  try {
    return [...own, ...ofLeader(core)];
  } catch {
    // The node was sealed in the meantime, or its data is damaged. Both are conditions of their own.
    return own;
  }
}

function ofLeader(core: Core): Finding[] {
  const { thread, crashGuard } = core;
  thread.cache.refresh();
  const sinceMs = pausedSinceMs(thread.store);
  const setAside = crashGuard.setAside.map(({ place, ...work }) => {
    const mount = place && mountAt(core, place);
    // Without its mount, nothing decides who may see the name.
    const subject =
      place && mount === undefined ? "work of a mount that is being moved or disabled" : work.subject;
    return ofSetAside({ ...work, subject, mount });
  });
  return [...(sinceMs === undefined ? [] : [ofPauseByCommand(sinceMs)]), ...setAside];
}

function mountAt({ thread, parts }: Core, place: NonNullable<WorkName["place"]>): string | undefined {
  const transaction = new Transaction({ ...thread, nowMs: thread.logTimeMs() });
  const entry =
    "path" in place
      ? parts.router.findMount(place.namespace, place.path)?.entry
      : parts.mounts.byAccessor(transaction, place.namespace, place.accessor);
  return entry && pathFromRoot(entry);
}
