// Entry point of the log thread, which only writes segment files, since it blocks on the disk.
import { workerData } from "node:worker_threads";
import { rejectCodeFromStrings } from "#lib/base/reject-code-from-strings.ts";
import { DiskRoom } from "#storage/disk/disk-room.ts";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import { runLogThread } from "#storage/log/thread/log-thread-loop.ts";
import { waitingLogSpace } from "#storage/log/thread/waiting-log-space.ts";
import { WakeSignal } from "#storage/log/thread/wake-signal.ts";
import { NodeStatus } from "#storage/shared/node-status.ts";
import type { LogThreadData } from "../main/thread-data.ts";
import { systemClock } from "../system-clock.ts";

rejectCodeFromStrings();
const { port, bell, status, directory, whenAbsent } = workerData as LogThreadData;
runLogThread({
  port,
  wakeSignal: new WakeSignal(bell),
  disk: new NodeDisk(),
  directory,
  whenAbsent,
  clock: systemClock,
  space: waitingLogSpace(new DiskRoom(new NodeStatus(status))),
});
