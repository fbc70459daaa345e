// Periodically makes the state store durable and records the position in the log. A restart replays from
// there.
import type { LogCheckpoints, LogPosition } from "../../ordered-log.ts";
import type { StatePort } from "./state-port.ts";

export interface CheckpointLimits {
  /** A checkpoint is due after this much log, or this much time with anything applied. */
  readonly checkpointBytes: number;
  readonly checkpointMs: number;
  /** This much log stays, for members that lag. */
  readonly trailingBytes: number;
  /** For an active member that lags further, up to this much stays. */
  readonly laggingBytes: number;
  /** For a non-voter, which may be silent for hours behind a slow link. A start reads all of it. */
  readonly farBytes: number;
}

const MIB = 1024 * 1024;
/** One checkpoint may not suffice, for example on a full disk. */
const DISCARD_AGAIN_MS = 1000;

export const DEFAULT_CHECKPOINT_LIMITS: CheckpointLimits = {
  // LevelDB writes its memtable out twice as often anyway, and the cluster waits while a killed node replays.
  checkpointBytes: 16 * MIB,
  checkpointMs: 60_000,
  trailingBytes: 64 * MIB,
  laggingBytes: 512 * MIB,
  farBytes: 2048 * MIB,
};

export interface CheckpointsOptions {
  readonly log: LogCheckpoints;
  readonly port: Pick<StatePort, "flush">;
  readonly limits: Pick<CheckpointLimits, "checkpointBytes" | "checkpointMs">;
  /** Entries up to here are applied and visible. */
  readonly applied: () => number;
}

export class Checkpoints {
  readonly #options: CheckpointsOptions;
  #isInProgress = false;
  readonly #waiting: (() => void)[] = [];
  #last: number;
  #lastAtMs: number;
  /** The state was replaced up to here: an older checkpoint must not be recorded after that. */
  #replacedThrough = 0;

  /** @param lastAtMs time of the last checkpoint */
  constructor(options: CheckpointsOptions, lastAtMs: number) {
    this.#options = options;
    this.#last = options.log.last;
    this.#lastAtMs = lastAtMs;
  }

  /** To be called regularly once the state is verified. */
  tick(nowMs: number): void {
    if (!this.#isInProgress && this.#isDue(nowMs)) this.begin(nowMs);
  }

  /** Starts a checkpoint after any running one. Calls `done` when the log has recorded it durably. */
  begin(nowMs: number, done: () => void = () => {}, isClean = false): void {
    if (this.#isInProgress) {
      this.#waiting.push(() => this.begin(nowMs, done, isClean));
      return;
    }
    const position = this.#options.log.position();
    if (position === undefined) {
      done();
      this.#goOn();
      return;
    }
    this.#isInProgress = true;
    this.#last = position.index;
    this.#lastAtMs = nowMs;
    this.#options.port.flush(() => this.#record(position, isClean, done));
  }

  /** The state is durable up to `position`: the log may record it. */
  #record(position: LogPosition, isClean: boolean, done: () => void): void {
    const { log } = this.#options;
    const finish = (): void => {
      this.#isInProgress = false;
      done();
      this.#goOn();
    };
    if (position.index < this.#replacedThrough) log.settle(finish);
    else log.record(position, isClean, finish);
  }

  /** Calls waiters whatever the last checkpoint's result, since a shutdown may be waiting here. */
  #goOn(): void {
    this.#waiting.shift()?.();
  }

  /** The state up to `index` was replaced, and is durable. */
  replaced(index: number): void {
    this.#replacedThrough = index;
    this.#last = index;
  }

  #isDue(nowMs: number): boolean {
    const { log, limits, applied } = this.#options;
    if (nowMs - this.#lastAtMs >= DISCARD_AGAIN_MS && (log.canDiscardDamage || log.canFreeSpace)) return true;
    if (applied() <= this.#last) return false;
    if (nowMs - this.#lastAtMs >= limits.checkpointMs) return true;
    return log.bytesAfter(this.#last) >= limits.checkpointBytes;
  }
}
