// Reads which background work is paused or set aside, from memory and cached records.
import { type MountEntry, pathFromRoot } from "#core/state/mount-entry.ts";
import { pausedSinceMs } from "#core/state/pause-record.ts";
import { Transaction } from "#core/state/transaction.ts";
import type { WorkName } from "#core/state/work-guard.ts";
import type { Finding } from "#core/verification/conditions/condition.ts";
import { ofPauseAtStart, ofPauseByCommand, ofSetAside } from "#core/verification/conditions/work-rules.ts";
import type { ThreadCore } from "../thread-core.ts";
import { credentialObject, leaseObject } from "./named-objects.ts";

type Core = Pick<ThreadCore, "thread" | "parts" | "crashGuard">;

export function workFindings(core: Core, node: string): Finding[] {
  const { status } = core.thread;
  const own = status.get("pausedAtStart") === 1 ? [ofPauseAtStart(node)] : [];
  return [...own, ...(status.isOpenLeader ? whileReadable(core, () => ofLeader(core)) : [])];
}

function whileReadable<T>({ thread }: Core, read: () => T[]): T[] {
  if (thread.barrier.isSealed) return [];
  try {
    thread.cache.refresh();
    return read();
  } catch {
    // The node was sealed in the meantime, or its data is damaged. Both are conditions of their own.
    return [];
  }
}

function ofLeader(core: Core): Finding[] {
  const { thread, parts, crashGuard } = core;
  const sinceMs = pausedSinceMs(thread.store);
  const setAside = crashGuard.setAside.map(({ place, credential, lease, ...work }) => {
    const entry = place && mountAt(core, place);
    // Without its mount, nothing decides who may see the name.
    const subject = place && !entry ? "work of a mount that is being moved or disabled" : work.subject;
    const object =
      entry && credential
        ? credentialObject(parts.mounts, entry, credential)
        : leaseObject(entry, place && "path" in place ? place.path : lease);
    return ofSetAside({ ...work, subject, object, mount: entry && pathFromRoot(entry) });
  });
  return [...(sinceMs === undefined ? [] : [ofPauseByCommand(sinceMs)]), ...setAside];
}

function mountAt({ thread, parts }: Core, place: NonNullable<WorkName["place"]>): MountEntry | undefined {
  const transaction = new Transaction({ ...thread, nowMs: thread.logTimeMs() });
  return "path" in place
    ? parts.router.findMount(place.namespace, place.path)?.entry
    : parts.mounts.byAccessor(transaction, place.namespace, place.accessor);
}
