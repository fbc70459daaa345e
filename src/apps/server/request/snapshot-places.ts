// Connects the scheduled snapshots of this node with those of the other members.

import type { ScheduledSnapshots } from "#backup/loaded/loaded-paths.ts";
import type { SnapshotPlaces } from "#backup/schedule/cluster-snapshots.ts";
import { type SnapshotFiles, snapshotFilesOf } from "#cluster/membership/network/snapshot-files.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { Transaction } from "#core/state/transaction.ts";
import type { ClusterEndpoint } from "./cluster-endpoint.ts";

export function snapshotPlaces(
  thread: CoreResources,
  peers: ClusterEndpoint,
  { self, scheduled }: { readonly self: string; readonly scheduled: ScheduledSnapshots },
): SnapshotPlaces {
  const reading = () => {
    thread.cache.refresh();
    return { transaction: new Transaction({ ...thread, nowMs: thread.logTimeMs() }) };
  };
  const own: SnapshotFiles = {
    list: async (schedule) => await scheduled.list(reading(), schedule),
    async *open(schedule, url) {
      yield* await scheduled.open(reading(), schedule, url);
    },
  };
  return {
    self,
    nodes: () => [...new Set([...peers.members.members.map(({ nodeId }) => nodeId), self])],
    filesOf: (node) => (node === self ? own : snapshotFilesOf(node, peers, thread.clock)),
  };
}
