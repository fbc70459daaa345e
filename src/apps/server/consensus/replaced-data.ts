// Saves the lost writes and a snapshot of a former DR primary before it takes the new primary's data. They
// may hold the only copy of a rotated transit key or database password.
import { createWriteStream, existsSync } from "node:fs";
import { rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { ArchiveSource } from "#backup/archive-source.ts";
import { includes } from "#cluster/membership/lineage/lineage.ts";
import { tailOf } from "#cluster/membership/lineage/log-tail.ts";
import { replacedStateName, saveMissingWrites } from "#cluster/membership/lineage/missing-writes.ts";
import type { MemberTracker } from "#cluster/membership/member-tracker.ts";
import type { Barrier } from "#core/barrier/barrier.ts";
import { REQUEST_NOTE } from "#core/state/write-note.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { ReplacedLineage } from "#raft/grpc/peer-protocol.ts";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import { sealSums } from "#storage/snapshot/archive-sums.ts";
import { writeArchive } from "#storage/snapshot/write-archive.ts";
import type { RaftSource } from "./raft-source.ts";
import type { StateHolder } from "./state-holder.ts";

export interface ReplacedDataOptions {
  readonly dataDirectory: string;
  readonly source: RaftSource;
  readonly state: StateHolder;
  readonly cluster: Pick<MemberTracker, "view">;
  readonly barrier: Barrier;
  readonly status: NodeStatus;
  readonly logger: Logger;
}

/** May be repeated after a crash. @throws VaultError sealed; errors of the disk */
export async function keepReplacedData(options: ReplacedDataOptions, end: ReplacedLineage): Promise<void> {
  const { dataDirectory, source, barrier, logger } = options;
  const snapshot = join(dataDirectory, replacedStateName(end.id));
  // The snapshot is written last, so its presence means that everything was saved.
  if (existsSync(snapshot)) return new NodeDisk().syncDirectory(dataDirectory);
  const isComplete = source.firstIndex <= end.forkIndex + 1;
  const count = await saveMissingWrites(source.entriesBehind(end), {
    dataDirectory,
    end,
    committed: source.committed.index,
    isComplete,
    reencrypt: (note) => {
      // A restore may have removed the note's key here, and the new primary may still have it.
      const plain = barrier.tryDecrypt(REQUEST_NOTE, note);
      return plain ? barrier.encryptUnderFirstKey(REQUEST_NOTE, plain) : note;
    },
  });
  // The operator needs the list now, and the snapshot may wait for disk space.
  options.status.set("lostWritesPending", 0);
  if (count === 0 && isComplete) return;
  const hasLostData = count > 0 || !includes(end, source.committed);
  if (hasLostData) await saveState(options, snapshot);
  new NodeDisk().syncDirectory(dataDirectory);
  if (hasLostData) {
    const message =
      "the failover lost writes of this node: list them with `coffer operator site missing-writes`";
    logger.warn(message, { count, snapshot });
  }
}

async function saveState(
  { source, state, cluster, barrier }: ReplacedDataOptions,
  path: string,
): Promise<void> {
  const { store } = state;
  const createdMs = Date.now();
  // Without a leader no ticket can be issued. Any number is valid in the restored state, which has seen none.
  const frozen = await ArchiveSource.open({
    freeze: () => store.freeze(),
    barrier,
    store,
    ticket: createdMs,
    sites: cluster.view.members.map(({ site }) => site),
    // This may be the only copy, and a failure would keep the node from rejoining.
    allowsDamage: true,
    // Applying these entries could seal the node, and would keep it from reusing its state.
    tail: tailOf(source.unappliedEntries()),
  });
  const seal = (sums: string): string => barrier.withRootKey((key) => sealSums(key, sums));
  const temporary = `${path}.new`;
  try {
    const file = createWriteStream(temporary, { mode: 0o600, flush: true });
    await pipeline(writeArchive({ state: frozen, createdMs, seal }), file);
    await rename(temporary, path);
  } finally {
    await rm(temporary, { force: true });
  }
}
