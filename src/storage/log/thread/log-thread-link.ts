// The consensus thread's end of the log thread: collects the writes of a turn, sends them as one, and reports
// when they are durable. Reads entries back from the segment files itself, by the positions in each response.
import type { MessagePort } from "node:worker_threads";
import { assert, unreachable } from "#lib/base/assert.ts";
import type { Disk } from "../../disk/disk.ts";
import { BufferPool, draftWrites } from "../draft-writes.ts";
import { DEFAULT_LOG_LIMITS, type LogLimits } from "../log-limits.ts";
import { LogReader } from "../log-reader.ts";
import { LogState, type LogStateDump } from "../log-state.ts";
import type { LogWrite } from "../log-write.ts";
import type { DurableWrite, GroupTiming, LogThreadRequest, LogThreadResponse } from "./log-thread-message.ts";
import type { WakeSignal } from "./wake-signal.ts";

export interface LogThreadLinkOptions {
  readonly port: MessagePort;
  readonly wakeSignal: WakeSignal;
  /** For reading: the directory that the log thread writes. */
  readonly disk: Disk;
  readonly directory: string;
  /** Must equal the log thread's. */
  readonly limits?: LogLimits;
  /** The log has failed and the process is about to exit. Called once; no other callback follows. */
  readonly onFailure: (reason: string) => void;
  readonly onGroup?: (timing: GroupTiming) => void;
}

interface SentWrites {
  readonly bytes: number;
  readonly done: readonly (() => void)[];
  /** Entries up to here may be deleted while the request is under way. */
  readonly givesUpThrough: number;
}

export class LogThreadLink {
  /** The damage that the log discarded when it opened. */
  readonly discarded: string | undefined;
  readonly #options: LogThreadLinkOptions;
  readonly #limits: LogLimits;
  readonly #pool: BufferPool;
  readonly #reader: LogReader;
  #writes: LogWrite[] = [];
  #done: (() => void)[] = [];
  #sent: SentWrites[] = [];
  #pendingBytes = 0;
  #isOver = false;
  #onClosed: (() => void) | undefined;

  /** Waits until the thread has opened the log. A failure to open is reported only to `onFailure`. */
  static open(options: LogThreadLinkOptions): Promise<LogThreadLink> {
    return new Promise((resolve) => {
      let link: LogThreadLink | undefined;
      options.port.on("message", (response: LogThreadResponse) => {
        if (response.kind === "opened") {
          link = new LogThreadLink(options, response.state, response.discarded);
          resolve(link);
        } else if (link !== undefined) link.#take(response);
        else if (response.kind === "failed") options.onFailure(response.reason);
      });
    });
  }

  private constructor(options: LogThreadLinkOptions, state: LogStateDump, discarded: string | undefined) {
    this.discarded = discarded;
    this.#options = options;
    this.#limits = options.limits ?? DEFAULT_LOG_LIMITS;
    this.#pool = new BufferPool(this.#limits.recordBytes);
    this.#reader = new LogReader(options.disk, options.directory, LogState.load(state));
  }

  /** Entries and state as far as they are durable. */
  get reader(): LogReader {
    return this.#reader;
  }

  /** Bytes sent but not yet durable, for back-pressure. */
  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  /** Asks for `write` to be made durable after all before it. Nothing happens before `flush`. */
  write(write: LogWrite, done: () => void): void {
    this.#writes.push(write);
    this.#done.push(done);
  }

  /** Sends the requests of this turn. To be called at the end of each turn that wrote. */
  flush(): void {
    if (this.#writes.length === 0 || this.#isOver) return;
    const records = draftWrites(this.#writes, this.#limits, (bytes) => this.#pool.take(bytes));
    const bytes = records.reduce((sum, record) => sum + record.length, 0);
    this.#sent.push({
      bytes,
      done: this.#done,
      givesUpThrough: this.#givenUpBy(this.#writes),
    });
    this.#pendingBytes += bytes;
    this.#writes = [];
    this.#done = [];
    this.#giveUp();
    const buffers = records.map((record) => record.buffer as ArrayBuffer);
    this.#send({ kind: "write", records }, buffers);
  }

  /** See `SegmentedLog.leave`. */
  leave(segment: number): void {
    if (!this.#isOver) this.#send({ kind: "leave", segment });
  }

  /** Resolves once everything sent is durable and the log thread has closed the log. */
  close(): Promise<void> {
    this.flush();
    return new Promise((resolve) => {
      this.#onClosed = resolve;
      this.#send({ kind: "close" });
    });
  }

  #send(request: LogThreadRequest, buffers: ArrayBuffer[] = []): void {
    this.#options.port.postMessage(request, buffers);
    this.#options.wakeSignal.ring();
  }

  #take(response: LogThreadResponse): void {
    switch (response.kind) {
      case "durable":
        for (const write of response.writes) this.#settle(write);
        this.#options.onGroup?.(response.timing);
        break;
      case "failed":
        this.#isOver = true;
        this.#options.onFailure(response.reason);
        break;
      case "closed":
        this.#isOver = true;
        this.#reader.close();
        this.#options.port.close();
        this.#onClosed?.();
        break;
      case "opened":
        break;
      default:
        unreachable(response);
    }
  }

  #settle({ records, positions }: DurableWrite): void {
    const sent = this.#sent.shift();
    assert(sent !== undefined, "the log thread answers a write that was not sent");
    for (const [at, record] of records.entries()) {
      this.#reader.learn(record, positions[at] ?? 0);
      this.#pool.release(record);
    }
    this.#pendingBytes -= sent.bytes;
    this.#giveUp();
    for (const done of sent.done) done();
  }

  #givenUpBy(writes: readonly LogWrite[]): number {
    let through = 0;
    for (const { install, compactTo } of writes) {
      through = Math.max(
        through,
        compactTo?.index ?? 0,
        install === undefined ? 0 : this.#reader.state.lastIndex,
      );
    }
    return through;
  }

  #giveUp(): void {
    this.#reader.giveUpThrough(
      this.#sent.reduce((through, sent) => Math.max(through, sent.givesUpThrough), 0),
    );
  }
}
