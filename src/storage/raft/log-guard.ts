// Gets a running node past damage in its Raft log, which could prevent its next start. The node still has the
// term and vote in memory, so the log continues in a new segment. The damaged one is deleted like any other:
// by compaction, once a checkpoint covers all of its entries (docs/internals/log-format.md).
import type { Entry } from "#raft/core/entry.ts";
import { DiskError } from "../disk/disk.ts";
import { findSegmentDamage, type SegmentCheck } from "../log/check-segment.ts";
import { segmentAt, segmentOfName } from "../log/format/layout.ts";
import { type LogDamage, LogDamageError } from "../log/log-errors.ts";
import type { LogReader } from "../log/log-reader.ts";
import { ReaderLogPort, type ReaderLogPortOptions } from "./reader-log-port.ts";

export interface LogGuardOptions {
  readonly directory: string;
  readonly reader: LogReader;
  /** The damage that the log got past when it opened. */
  readonly discardedAtStart?: string | undefined;
  /** Starts a new segment, if this is the one that is being written. */
  readonly leave: (segment: number) => void;
  /** Called once for each damaged segment. */
  readonly onDamage: (reason: string) => void;
}

export class LogGuard {
  readonly #options: LogGuardOptions;
  /** The newest damaged segment. Deleting it deletes all older ones too. */
  #found: { readonly segment: number; readonly reason: string } | undefined;

  constructor(options: LogGuardOptions) {
    this.#options = options;
  }

  get damage(): LogDamage | undefined {
    const reason = this.#found?.reason ?? this.#options.discardedAtStart;
    return reason === undefined ? undefined : { reason, isDiscarded: this.damagedThrough === undefined };
  }

  /** See `LogPort.damagedThrough`. */
  get damagedThrough(): number | undefined {
    const { state, segments } = this.#options.reader;
    if (this.#found === undefined || this.#found.segment < segments.oldest) return undefined;
    let [low, high] = [state.firstIndex - 1, state.lastIndex];
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if (segmentAt(state.locate(middle)?.recordPosition ?? 0) <= this.#found.segment) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  /** Verifies each segment once. */
  async check(pause: SegmentCheck["pause"]): Promise<void> {
    const { directory, reader } = this.#options;
    const { oldest, newest } = reader.segments;
    for (let segment = Math.max(1, oldest); segment <= newest; segment++) {
      const check = { directory, segment, isContinued: segment < newest, pause };
      // A second read rules out a slot that was being written.
      const damage = (await findSegmentDamage(check)) && (await findSegmentDamage(check));
      if (damage && !reader.isReleased(segment)) this.report(segment, damage.finding);
    }
  }

  report(segment: number, reason: string): void {
    const { leave, onDamage } = this.#options;
    // Repeated for known damage too, since a full disk may have prevented it.
    leave(segment);
    if (segment <= (this.#found?.segment ?? 0)) return;
    this.#found = { segment, reason };
    onDamage(reason);
  }
}

export interface GuardedLogPortOptions extends ReaderLogPortOptions {
  readonly guard: LogGuard;
  readonly applied: () => number;
}

/** The log as a running Raft node uses it. */
export class GuardedLogPort extends ReaderLogPort {
  readonly #options: GuardedLogPortOptions;

  constructor(options: GuardedLogPortOptions) {
    super(options);
    this.#options = options;
  }

  get damagedThrough(): number | undefined {
    return this.#options.guard.damagedThrough;
  }

  /**
   * Only a member that lags needs applied entries. Damaged ones count as compacted, so it gets the state.
   * @throws LogDamageError, DiskError if entries that are not applied yet cannot be read
   */
  override entries(low: number, high: number, maxBytes: number): readonly Entry[] | undefined {
    try {
      return super.entries(low, high, maxBytes);
    } catch (error) {
      const damage = damageIn(error);
      const segment = damage && segmentOfName(damage.file.slice(damage.file.lastIndexOf("/") + 1));
      if (damage === undefined || segment === undefined || low > this.#options.applied()) throw error;
      this.#options.guard.report(segment, damage.finding);
      return undefined;
    }
  }
}

function damageIn(error: unknown): LogDamageError | undefined {
  if (error instanceof LogDamageError) return error;
  const isLost = error instanceof DiskError && (error.errno === "EIO" || error.errno === "ENOENT");
  return isLost ? new LogDamageError(error.path, 0, error.message) : undefined;
}
