// The leader periodically writes the whole state to the shared store, and then deletes the log up to the
// previous state. So a node that is reading the log has time until the next one.
import { freezeState } from "#cluster/state-transfer/state-source.ts";
import { type FoundState, findState, storeState } from "#cluster/state-transfer/stored-state.ts";
import type { Clock } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { Membership } from "#raft/core/confchange/membership.ts";
import type { LevelStore } from "#storage/level/level-store.ts";
import type { SharedLog } from "#storage/shared-log/shared-log.ts";
import {
  groupsThrough,
  piecesThrough,
  type SharedStore,
  statesBefore,
} from "#storage/shared-log/shared-store.ts";
import { RESTORED_KEY, restoredIndex } from "#storage/state/restored-mark.ts";

export interface StoredStatesOptions {
  readonly store: SharedStore;
  readonly log: SharedLog;
  readonly state: () => LevelStore;
  readonly membershipAt: (index: number) => Membership | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

const LOOK_MS = 1000;
/** A starting node reads up to this much log, or up to the size of the state. */
const LOG_BYTES = 16 * 1024 * 1024;

export class StoredStates {
  readonly #options: StoredStatesOptions;
  readonly #timer: NodeJS.Timeout;
  #writing: Promise<unknown> | undefined;
  /** A node needs the newest state, since it cannot read the log. */
  #isWanted = false;
  /** Index of the newest stored state that this node knows about. */
  #index = 0;
  #sizeBytes = 0;
  /** Earlier entries are covered by that state. */
  #sinceBytes = 0;

  constructor(options: StoredStatesOptions) {
    this.#options = options;
    this.#timer = setInterval(() => this.#check(), LOOK_MS).unref();
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    await this.#writing;
  }

  want(): void {
    this.#isWanted = true;
  }

  /** Writes the state now, so that no node reads earlier entries. @returns whether it succeeded */
  async renew(): Promise<boolean> {
    await this.#writing;
    const { store, log } = this.#options;
    const before = await findState(store);
    const index = await this.#store(before);
    return index !== undefined && (await log.announceRemoval(index));
  }

  #check(): void {
    const { log, logger } = this.#options;
    if (this.#writing || !log.isLeading || !(this.#isWanted || this.#isDue)) return;
    this.#writing = (this.#isWanted ? this.#renewWanted() : this.#write())
      .catch((error: Error) =>
        logger.warn("could not write the state to the shared store; will retry", { reason: error.message }),
      )
      .finally(() => {
        this.#writing = undefined;
      });
  }

  async #renewWanted(): Promise<void> {
    this.#isWanted = !(await this.renew());
  }

  /** Also after a snapshot was restored, since a starting node could not replay that. */
  get #isDue(): boolean {
    const { log, state } = this.#options;
    const logBytes = log.entries.bytes - this.#sinceBytes;
    return (
      logBytes >= Math.max(LOG_BYTES, this.#sizeBytes) ||
      restoredIndex(state().getRaw(RESTORED_KEY)) > this.#index
    );
  }

  async #write(): Promise<void> {
    const { store, log } = this.#options;
    const before = await findState(store);
    if (before !== undefined && before.state.index !== this.#index) {
      // A former leader stored it. Replayed entries must count, or regular restarts let the log grow forever.
      this.#known(before.state, log.entries.bytesThrough(before.state.index));
      return;
    }
    const index = await this.#store(before);
    if (before && index !== undefined && index > before.state.index)
      await this.#removeLog(before.state.index);
  }

  /** @returns the index of the state that was written */
  async #store(before: FoundState | undefined): Promise<number | undefined> {
    const { store, log, state, membershipAt, clock, logger } = this.#options;
    const sinceBytes = log.entries.bytes;
    const startedMs = clock.monotonicMs();
    const known = async (index: number) => (log.applied >= index ? membershipAt(index) : undefined);
    await using frozen = await freezeState({ store: state, membershipAt: known });
    // In the middle of a group of entries. The next check tries again.
    if (frozen === undefined || !log.entries.isGroupEnd(frozen.snapshot.index)) return undefined;
    if (!(await storeState(store, frozen, before?.mark))) return undefined;
    const after = await findState(store);
    if (after) this.#known(after.state, sinceBytes);
    const { index } = frozen.snapshot;
    const tookMs = Math.round(clock.monotonicMs() - startedMs);
    logger.info("wrote the state to the shared store", { index, took_ms: tookMs });
    return index;
  }

  #known({ index, bytes }: { readonly index: number; readonly bytes: number }, sinceBytes: number): void {
    this.#index = index;
    this.#sizeBytes = bytes;
    this.#sinceBytes = sinceBytes;
  }

  async #removeLog(index: number): Promise<void> {
    const { store, log } = this.#options;
    if (!(await log.announceRemoval(index))) return;
    await store.remove(groupsThrough(index));
    await store.remove(piecesThrough(index));
    await store.remove(statesBefore(index));
  }
}
