// The log thread's main loop: wait, take all waiting requests, write and sync them once, respond once. It
// blocks in each step, so nothing else may run on its thread. It never waits for more writes: measured under
// load, that makes groups no larger.
import { type MessagePort, receiveMessageOnPort } from "node:worker_threads";
import type { Clock } from "#lib/base/clock.ts";
import type { Disk, DiskFile, OpenMode } from "../../disk/disk.ts";
import { DEFAULT_LOG_LIMITS, type LogLimits } from "../log-limits.ts";
import { type OpenLogOptions, SegmentedLog } from "../segmented-log.ts";
import type { DurableWrite, LogThreadRequest, LogThreadResponse } from "./log-thread-message.ts";
import type { WakeSignal } from "./wake-signal.ts";

class TimedDisk implements Disk {
  readonly #disk: Disk;
  readonly #clock: Pick<Clock, "monotonicMs">;
  #syncMs = 0;

  constructor(disk: Disk, clock: Pick<Clock, "monotonicMs">) {
    this.#disk = disk;
    this.#clock = clock;
  }

  /** Time spent in syncs of files since the last call. */
  takeSyncMs(): number {
    const taken = this.#syncMs;
    this.#syncMs = 0;
    return taken;
  }

  open(path: string, mode: OpenMode): DiskFile {
    const file = this.#disk.open(path, mode);
    return {
      path,
      size: () => file.size(),
      read: (target, offset) => file.read(target, offset),
      write: (parts, offset) => file.write(parts, offset),
      truncate: (size) => file.truncate(size),
      sync: () => this.#timedSync(file),
      close: () => file.close(),
    };
  }

  exists(path: string): boolean {
    return this.#disk.exists(path);
  }

  makeDirectory(path: string): void {
    this.#disk.makeDirectory(path);
  }

  list(directory: string): string[] {
    return this.#disk.list(directory);
  }

  rename(from: string, to: string): void {
    this.#disk.rename(from, to);
  }

  unlink(path: string): void {
    this.#disk.unlink(path);
  }

  syncDirectory(directory: string): void {
    this.#disk.syncDirectory(directory);
  }

  #timedSync(file: DiskFile): void {
    const startedAt = this.#clock.monotonicMs();
    file.sync();
    this.#syncMs += this.#clock.monotonicMs() - startedAt;
  }
}

export interface LogThreadOptions extends OpenLogOptions {
  /** To the consensus thread's LogThreadLink. Must not have been started. */
  readonly port: MessagePort;
  readonly wakeSignal: WakeSignal;
  readonly clock: Pick<Clock, "monotonicMs">;
}

/** After this long without writes, the last group's acknowledgement is written alone. */
const IDLE_MS = 10;

/**
 * Opens the log and serves it until it is told to close. On any failure it reports on the port and throws;
 * the worker's owner then stops the process on the worker's `error` event.
 * @throws LogFailure, LogDamageError, LogFormatError, InvariantError
 */
export function runLogThread(options: LogThreadOptions): void {
  const work = serveLog(options);
  for (let step = work.next(); !step.done;)
    step = work.next(options.wakeSignal.wait(step.value.rings, step.value.timeoutMs));
}

/** Yields the arguments of `WakeSignal.wait` when there is nothing to do, and continues with its result. */
type Work = Generator<{ readonly rings: number; readonly timeoutMs: number }, void, boolean>;

/** `runLogThread` for a caller that does the waiting. */
export function* serveLog(options: LogThreadOptions): Work {
  const { port } = options;
  try {
    yield* new LogThread(options).run();
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    port.postMessage({ kind: "failed", reason } satisfies LogThreadResponse);
    throw error;
  }
  port.postMessage({ kind: "closed" } satisfies LogThreadResponse);
}

class LogThread {
  readonly #port: MessagePort;
  readonly #wakeSignal: WakeSignal;
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #limits: LogLimits;
  readonly #disk: TimedDisk;
  readonly #log: SegmentedLog;
  readonly #discarded: string | undefined;
  #waiting: LogThreadRequest[] = [];

  constructor(options: LogThreadOptions) {
    this.#port = options.port;
    this.#wakeSignal = options.wakeSignal;
    this.#clock = options.clock;
    this.#limits = options.limits ?? DEFAULT_LOG_LIMITS;
    const disk: Disk = options.disk;
    this.#disk = new TimedDisk(disk, options.clock);
    const opened = SegmentedLog.openPastDamage({ ...options, disk: this.#disk });
    this.#log = opened.log;
    this.#discarded = opened.discarded;
  }

  *run(): Work {
    this.#post({ kind: "opened", state: this.#log.state.dump(), discarded: this.#discarded });
    for (;;) {
      const { rings } = this.#wakeSignal;
      this.#drain();
      const next = this.#waiting[0];
      if (next?.kind === "close") break;
      if (next === undefined) yield* this.#rest(rings);
      else if (next.kind === "write") this.#writeGroup(this.#takeGroup());
      else {
        this.#waiting.shift();
        this.#log.leave(next.segment);
      }
    }
    this.#log.close();
  }

  #drain(): void {
    for (
      let got = receiveMessageOnPort(this.#port);
      got !== undefined;
      got = receiveMessageOnPort(this.#port)
    ) {
      this.#waiting.push(got.message as LogThreadRequest);
    }
  }

  /** As many of the waiting writes as one group may carry, at least one. */
  #takeGroup(): (readonly Uint8Array[])[] {
    const group: (readonly Uint8Array[])[] = [];
    let bytes = 0;
    for (const request of this.#waiting) {
      if (request.kind !== "write") break;
      for (const record of request.records) bytes += record.length;
      if (group.length > 0 && bytes > this.#limits.groupBytes) break;
      group.push(request.records);
    }
    this.#waiting = this.#waiting.slice(group.length);
    return group;
  }

  #writeGroup(group: readonly (readonly Uint8Array[])[]): void {
    const startedAt = this.#clock.monotonicMs();
    this.#disk.takeSyncMs();
    const records = group.flat();
    const positions = this.#log.append(records);
    const syncMicros = Math.round(this.#disk.takeSyncMs() * 1000);
    const totalMicros = Math.round((this.#clock.monotonicMs() - startedAt) * 1000);
    let at = 0;
    const writes = group.map((own): DurableWrite => {
      at += own.length;
      return { positions: positions.slice(at - own.length, at), records: own };
    });
    const bytes = records.reduce((sum, record) => sum + record.length, 0);
    const timing = { requests: group.length, records: records.length, bytes, totalMicros, syncMicros };
    this.#post(
      { kind: "durable", writes, timing },
      records.map((record) => record.buffer as ArrayBuffer),
    );
    if (this.#log.needsSpare) this.#log.prepareSpare();
  }

  /** Does postponed work during a pause, else sleeps. */
  *#rest(rings: number): Work {
    if (this.#log.needsSpare) this.#log.prepareSpare();
    else if (!this.#log.needsAcknowledge) yield { rings, timeoutMs: Number.POSITIVE_INFINITY };
    else if (!(yield { rings, timeoutMs: IDLE_MS })) this.#log.acknowledge();
  }

  #post(response: LogThreadResponse, transfer: ArrayBuffer[] = []): void {
    this.#port.postMessage(response, transfer);
  }
}
