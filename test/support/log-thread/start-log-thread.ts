import { MessageChannel, Worker } from "node:worker_threads";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import { DEFAULT_LOG_LIMITS, type LogLimits } from "#storage/log/log-limits.ts";
import { LogThreadLink } from "#storage/log/thread/log-thread-link.ts";
import type { GroupTiming } from "#storage/log/thread/log-thread-message.ts";
import { WakeSignal } from "#storage/log/thread/wake-signal.ts";

export interface StartedLogThread {
  readonly link: Promise<LogThreadLink>;
  readonly worker: Worker;
  /** The failure that the link reported. */
  readonly failure: Promise<string>;
  /** The error that stopped the worker, or undefined after a normal exit. */
  readonly ended: Promise<unknown>;
}

/** The log of `directory` on a thread of its own, this thread holding the other end. */
export function startLogThread(
  directory: string,
  options: { limits?: LogLimits; onGroup?: (timing: GroupTiming) => void } = {},
): StartedLogThread {
  const { limits = DEFAULT_LOG_LIMITS, onGroup = () => {} } = options;
  const { port1, port2 } = new MessageChannel();
  const doorbell = new WakeSignal();
  const worker = new Worker(new URL("./worker.ts", import.meta.url), {
    workerData: { port: port1, bell: doorbell.memory, directory, limits },
    transferList: [port1],
  });
  let fail: (reason: string) => void = () => {};
  const failure = new Promise<string>((resolve) => {
    fail = resolve;
  });
  const ended = new Promise<unknown>((resolve) => {
    worker.once("error", resolve);
    worker.once("exit", () => resolve(undefined));
  });
  const disk = new NodeDisk();
  const link = LogThreadLink.open({
    port: port2,
    wakeSignal: doorbell,
    disk,
    directory,
    limits,
    onFailure: fail,
    onGroup,
  });
  return { link, worker, failure, ended };
}
