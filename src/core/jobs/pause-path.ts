// sys/leases/pause: an operator stops the leader's background work. `sys/leases/release` does not resume it,
// because that would also release the hold on a restored copy.
import type { AnyPath } from "#sdk/logical/path.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import { PAUSED_KEY } from "#storage/snapshot/restore-progress.ts";
import { bumpWorkGeneration } from "../model/external-work.ts";
import { systemPath, systemReads, systemWrites } from "../model/system-path.ts";
import { writePause } from "../state/pause-record.ts";

const STILL_PAUSED =
  "Background work stays paused, because the leader was started with pause_background_work. Remove that setting, and restart the nodes one at a time.";

export function pausePath(status: NodeStatus): AnyPath<unknown> {
  const isPausedAtStart = (): boolean => status.get("pausedAtStart") === 1;
  return systemPath({
    pattern: "leases/pause",
    access: "sudo",
    writeEffect: "destroys",
    summary: "Pause the leader's background work, such as revocations and rotations. Delete it to resume.",
    operations: {
      read: systemReads(({ transaction }) => ({
        data: { paused: isPausedAtStart() || transaction.has(PAUSED_KEY) },
      })),
      update: systemWrites(
        ({ transaction }) => {
          writePause(transaction);
          // Wakes the leader, which is not told of changes to the record itself.
          bumpWorkGeneration(transaction);
          return undefined;
        },
        { freesSpace: true },
      ),
      delete: systemWrites(({ transaction }) => {
        transaction.delete(PAUSED_KEY);
        bumpWorkGeneration(transaction);
        return isPausedAtStart() ? { warnings: [STILL_PAUSED] } : undefined;
      }),
    },
  });
}
