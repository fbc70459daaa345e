// A cursor can reach events whose path means something else today, or that a namespace lock now covers.
import type { EventMessage } from "#core/events/event-message.ts";
import type { Acl } from "#core/model/acl.ts";
import { findLock } from "#core/mounts/namespaces/locate.ts";
import { mountAccessorKey, mountAccessorRecord } from "#core/mounts/write-mount.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { type EventRecord, namespacePath } from "#core/state/event-record.ts";
import { mountKey, mountRecord } from "#core/state/mount-entry.ts";
import { namespaceKey, namespaceRecord } from "#core/state/namespace-record.ts";
import { Transaction } from "#core/state/transaction.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";

/** Whether its namespace is locked, or was deleted and recreated, or its mount moved to a denied path. */
export function isHiddenToday(thread: CoreResources, { note, logTimeMs }: EventMessage, acl: Acl): boolean {
  const path = namespacePath(note.namespace);
  if (path !== "" && findLock(thread.cache, path) !== undefined) return true;
  const namespace =
    path === ""
      ? { id: ROOT_NAMESPACE, createdAtMs: 0 }
      : thread.cache.read(namespaceRecord, namespaceKey(path)).value;
  if (!namespace) return false;
  if (logTimeMs < (namespace.createdAtMs ?? 0)) return true;
  const moved = movedDataPath(thread, namespace.id, note);
  return moved !== undefined && acl.denies?.(path + moved) === true;
}

function movedDataPath(
  { cache, store, barrier, logTimeMs }: CoreResources,
  namespace: string,
  { mount, dataPath }: EventRecord,
): string | undefined {
  if (cache.read(mountRecord, mountKey(namespace, mount.path)).value?.accessor === mount.accessor)
    return undefined;
  const transaction = new Transaction({ store, barrier, nowMs: logTimeMs() });
  const current = transaction.peek(mountAccessorRecord, mountAccessorKey(namespace, mount.accessor))?.path;
  return current && current + dataPath.slice(mount.path.length);
}
