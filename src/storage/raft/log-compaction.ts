// Checkpoints in the log on this node's disk. Each removes the entries that neither a restart nor a member
// that lags needs.
import type { Membership } from "#raft/core/confchange/membership.ts";
import type { Acknowledgement } from "#raft/node/acknowledged-logs.ts";
import type { LogNeeds } from "#raft/node/leading/log-needs.ts";
import type { LogPort, LogWork } from "#raft/node/ports.ts";
import type { DiskSpaceLevel } from "../disk/disk-space.ts";
import type { LogCheckpoints, LogPosition } from "../ordered-log.ts";
import type { CheckpointLimits } from "../replicated/state/checkpoints.ts";
import { encodeNodeMark } from "./recovery/recovery-marks.ts";

export interface LogCompactionOptions {
  readonly log: LogPort;
  readonly limits: CheckpointLimits;
  /** Entries up to `index` are applied and visible, and this is the membership there. */
  readonly applied: () => { readonly index: number; readonly membership: Membership };
  readonly needs: () => LogNeeds;
  readonly acknowledged: () => readonly Acknowledgement[];
  /** The less room the disk has, the less of the log is kept for others. */
  readonly level: () => DiskSpaceLevel;
}

type KeptBytes = Pick<CheckpointLimits, "trailingBytes" | "laggingBytes" | "farBytes">;

/** On a nearly full disk, a member may lag by one checkpoint. One that lags further pulls the state. */
function keptAt(level: DiskSpaceLevel, limits: CheckpointLimits): KeptBytes {
  if (level === "ample") return limits;
  const { checkpointBytes: much } = limits;
  const little = much / 16;
  return level === "none"
    ? { trailingBytes: 0, laggingBytes: little, farBytes: 0 }
    : { trailingBytes: little, laggingBytes: much, farBytes: much };
}

export class LogCompaction implements LogCheckpoints {
  readonly #options: LogCompactionOptions;

  constructor(options: LogCompactionOptions) {
    this.#options = options;
  }

  get last(): number {
    return this.#options.log.mark?.index ?? 0;
  }

  get canFreeSpace(): boolean {
    const { level, applied } = this.#options;
    return level() !== "ample" && this.#compaction(applied().index).compactTo !== undefined;
  }

  get canDiscardDamage(): boolean {
    const { damagedThrough } = this.#options.log;
    return damagedThrough !== undefined && damagedThrough <= this.#options.applied().index;
  }

  /** Also `undefined` if a snapshot has replaced the state but not yet the log; startup completes that. */
  position(): LogPosition | undefined {
    const { log, applied } = this.#options;
    const { index, membership } = applied();
    const term = log.term(index);
    return index === 0 || term === undefined ? undefined : { index, term, membership };
  }

  bytesAfter(index: number): number {
    return this.#options.log.bytesAfter(index);
  }

  record({ index, term, membership }: LogPosition, isClean: boolean, done: () => void): void {
    const acknowledged = this.#options.acknowledged();
    const snapshot = { index, term, data: encodeNodeMark({ membership, isClean, acknowledged }) };
    this.#write({ snapshot, checkpoint: index, ...this.#compaction(index) }, done);
  }

  settle(done: () => void): void {
    this.#write({}, done);
  }

  #write(work: LogWork, done: () => void): void {
    const { log } = this.#options;
    log.write(work, done);
    log.flush();
  }

  #compaction(checkpoint: number): Pick<LogWork, "compactTo"> {
    const { log, needs, level } = this.#options;
    const { transfer, slowest, far } = needs();
    let limit = Math.min(checkpoint, transfer);
    if (slowest < limit && log.bytesAfter(slowest) <= this.#kept.laggingBytes) limit = slowest;
    if (far < limit && log.bytesAfter(far) <= this.#kept.farBytes) limit = far;
    const unneeded = this.#largestWithTrailing(limit);
    // A member with a full disk cannot pull the state, so entries that cost no space stay for it.
    const dropped = level() === "ample" ? unneeded : log.freesAsMuchAs(unneeded);
    // Damaged entries go even if a member needs them. It then pulls the state.
    const index = Math.max(dropped, Math.min(checkpoint, log.damagedThrough ?? 0));
    const term = log.term(index);
    return index < log.firstIndex || term === undefined ? {} : { compactTo: { index, term } };
  }

  get #kept(): KeptBytes {
    return keptAt(this.#options.level(), this.#options.limits);
  }

  /** The highest index up to `limit` after which enough of the log stays. */
  #largestWithTrailing(limit: number): number {
    const { log } = this.#options;
    const { trailingBytes } = this.#kept;
    let low = log.firstIndex - 1;
    let high = Math.min(limit, log.lastIndex);
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if (log.bytesAfter(middle) >= trailingBytes) low = middle;
      else high = middle - 1;
    }
    return low;
  }
}
