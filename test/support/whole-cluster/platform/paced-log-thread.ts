// Replaces the blocking loop around the log thread's work. It is part of the bundle (program.ts), where
// `Atomics.waitAsync` and `node:fs/promises` are simulated.
import { access } from "node:fs/promises";
import { type LogThreadOptions, serveLog } from "#storage/log/thread/log-thread-loop.ts";

export async function runLogThread(options: LogThreadOptions): Promise<void> {
  const words = new Int32Array(options.wakeSignal.memory);
  const work = serveLog(options);
  for (let step = work.next(); !step.done;) {
    const result = await Atomics.waitAsync(words, 0, step.value.rings, step.value.timeoutMs).value;
    // Synchronous calls take no virtual time, so the disk's latency is paid before them.
    await access("/");
    step = work.next(result !== "timed-out");
  }
  process.exit(0);
}
