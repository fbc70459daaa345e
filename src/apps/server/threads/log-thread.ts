// Entry point of the log thread, which only writes segment files, since it blocks on the disk.
import { workerData } from "node:worker_threads";
import { rejectCodeFromStrings } from "#lib/base/reject-code-from-strings.ts";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import { runLogThread } from "#storage/log/thread/log-thread-loop.ts";
import { WakeSignal } from "#storage/log/thread/wake-signal.ts";
import type { LogThreadData } from "../main/thread-data.ts";
import { systemClock } from "../system-clock.ts";

rejectCodeFromStrings();
const { port, bell, directory, whenAbsent } = workerData as LogThreadData;
const disk = new NodeDisk();
runLogThread({ port, wakeSignal: new WakeSignal(bell), disk, directory, whenAbsent, clock: systemClock });
