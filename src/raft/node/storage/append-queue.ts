// The core's work for the log, in order: each piece is written, and the messages that wait for it are
// released when it and all before it are durable. Several pieces may be in progress concurrently.
import { assert } from "#lib/base/assert.ts";
import type { HardState, Snapshot } from "#raft/core/log-storage.ts";
import type { AppendWork } from "#raft/core/storage-work.ts";
import type { LogMark, LogPort, LogWork } from "../ports.ts";
import type { EntryCache } from "./entry-cache.ts";

export interface AppendQueueOptions {
  readonly log: LogPort;
  readonly cache: EntryCache;
  /** Replaces the state with the staged content of `snapshot`, durably; then the log may be replaced. */
  readonly install: (snapshot: Snapshot, done: (mark: LogMark) => void) => void;
  /** `work` and all before it are durable: send its responses, tell the core. */
  readonly release: (work: AppendWork) => void;
}

interface Piece {
  readonly work: AppendWork;
  readonly sinceMs: number;
  isDurable: boolean;
}

export class AppendQueue {
  readonly #options: AppendQueueOptions;
  #pieces: Piece[] = [];
  /** Work that waits for a snapshot to be installed and is not written yet. */
  #held: Piece[] | undefined;
  /** A commit index that no message waits for; it is written with the next work. */
  #unsynced: HardState | undefined;

  constructor(options: AppendQueueOptions) {
    this.#options = options;
  }

  /** How long the oldest write has been in progress; 0 when none is. */
  oldestMs(nowMs: number): number {
    const oldest = this.#pieces[0];
    return oldest === undefined ? 0 : nowMs - oldest.sinceMs;
  }

  get length(): number {
    return this.#pieces.length;
  }

  /** Whether a snapshot is being installed. */
  get isHeld(): boolean {
    return this.#held !== undefined;
  }

  take(work: AppendWork, nowMs: number): void {
    const piece = { work, sinceMs: nowMs, isDurable: false };
    this.#pieces.push(piece);
    if (this.#held === undefined) this.#begin(piece);
    else this.#held.push(piece);
  }

  #begin(piece: Piece): void {
    const { work } = piece;
    if (work.snapshot !== undefined) {
      this.#held = [];
      this.#options.install(work.snapshot, (mark) => {
        this.#options.cache.clear(mark.index + 1);
        this.#write(piece, { install: mark });
        this.#goOn();
      });
    } else if (work.mustSync) {
      this.#write(piece, {});
    } else {
      this.#unsynced = work.hardState ?? this.#unsynced;
      piece.isDurable = true;
      this.#settle();
    }
  }

  /** Work that arrived while a snapshot was installed. Another snapshot among it holds up the rest again. */
  #goOn(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const piece of held) {
      if (this.isHeld) this.#held = [...(this.#held ?? []), piece];
      else this.#begin(piece);
    }
  }

  #write(piece: Piece, head: Pick<LogWork, "install">): void {
    const { hardState = this.#unsynced, entries } = piece.work;
    this.#unsynced = undefined;
    this.#options.cache.append(entries);
    const states = hardState === undefined ? {} : { hardState };
    this.#options.log.write({ ...head, ...states, entries }, () => {
      assert(!piece.isDurable, "a write is durable twice");
      piece.isDurable = true;
      this.#settle();
    });
  }

  #settle(): void {
    for (let first = this.#pieces[0]; first?.isDurable; first = this.#pieces[0]) {
      this.#pieces.shift();
      this.#options.release(first.work);
    }
  }
}
