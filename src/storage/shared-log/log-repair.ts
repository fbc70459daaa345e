// Repairs the log when the store has lost entries. The leader either has them or declares them lost. Before
// it continues, it writes its whole state to the store so that no node needs them. The others wait for it.
import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { Entry } from "#raft/core/entry.ts";
import type { StagedState } from "../ordered-log.ts";
import type { Election } from "./election.ts";
import type { StoredCluster } from "./lease-record.ts";
import type { LogAppenderOptions } from "./log-appender.ts";
import { describeLost, divergedError, LOST_TERM, placeholders } from "./lost-entries.ts";
import { groupsAfter } from "./shared-store.ts";

export interface LogRepairOptions extends Omit<LogAppenderOptions, "lost"> {
  readonly election: Election;
  /** Writes the whole state to the store, and retires all earlier entries. @returns whether it succeeded */
  readonly saveState: () => Promise<boolean>;
  /** Loads the latest state from the store, if there is one. */
  readonly pull: () => Promise<StagedState | undefined>;
  /** Asks the leader to write its state, since this node cannot read the next entries. */
  readonly requestState: () => Promise<void>;
  readonly logger: Logger;
}

/** Interval at which a node asks for the state that it needs. */
const ASK_MS = 3000;

export class LogRepair {
  readonly #options: LogRepairOptions;
  #askedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: LogRepairOptions) {
    this.#options = options;
  }

  /** No entry may be written before `begin`. */
  get isDue(): boolean {
    return this.#options.log.isIncomplete;
  }

  /** A term may have started among the lost entries, so its absence does not show a diverged log. */
  get isPassingOver(): boolean {
    const { holder, entries } = this.#options;
    return holder.term !== undefined && entries.last?.at(-1)?.term === LOST_TERM;
  }

  /**
   * Adds a group of entries. @param begun the cluster that this node creates, if any @returns false if
   * entries are missing before these, and this node does not lead. @throws Error if they follow others than
   * this node has
   */
  add(group: readonly Entry[], begun: StoredCluster | undefined): boolean {
    const { access, holder, entries, election } = this.#options;
    if (entries.isHoleBefore(group)) {
      if (holder.term === undefined) return false;
      if (holder.lease.record?.clusterId === begun?.clusterId) {
        // These entries belong to a cluster whose store was emptied during a write.
        void access.store.remove(groupsAfter((group[0]?.index ?? 0) - 1)).catch(() => {});
        return false;
      }
      if (!election.isWon(holder.term)) return false;
      this.#passOver((group[0]?.index ?? 0) - 1);
    } else if (!this.isPassingOver && beginsLate(group, entries.term)) throw divergedError();
    entries.add(group);
    return true;
  }

  /** The next entries were removed: loads the state in their place. @param lacking called if that is lost */
  install(removedThrough: number, lacking: () => void): void {
    const { access, entries, pull, logger } = this.#options;
    logger.info("this node is far behind: loading the latest state from the store");
    access.request(pull(), (staged) => {
      if (staged !== undefined && entries.install(staged)) return;
      // The log may continue after them.
      if (this.#passOver(removedThrough)) access.pollNow();
      else lacking();
    });
  }

  /**
   * Handles a store that has neither the entries up to `through` nor a state that replaces them. The leader
   * continues without them. @returns whether this node does
   */
  #passOver(through: number): boolean {
    const { holder, log, entries, election, logger } = this.#options;
    if (holder.term === undefined || !election.isWon(holder.term)) return false;
    const lost = placeholders(entries.committed, through);
    logger.error(describeLost(lost));
    log.isIncomplete = true;
    entries.add(lost);
    return true;
  }

  /** The leader has entries that this node cannot read. @returns whether there is a leader */
  ask(): boolean {
    const { access, holder, requestState, logger } = this.#options;
    const nowMs = access.nowMs();
    if (holder.lease.leaderAt(nowMs) === 0) return false;
    if (nowMs - this.#askedAtMs < ASK_MS) return true;
    this.#askedAtMs = nowMs;
    logger.warn("the shared store has lost entries: waiting for the leader's state");
    requestState().catch(() => {});
    return true;
  }

  /**
   * Writes the state as soon as all entries are applied, in this `term`. The state ends with an entry that
   * the log never had, which forces all other nodes to load it: one may still have the lost entries.
   */
  begin(term: number): void {
    const { access, log, entries, saveState, logger } = this.#options;
    if (entries.term < term)
      entries.add([{ index: entries.committed + 1, term, kind: "data", data: EMPTY_BYTES }]);
    if (entries.applied < entries.committed) return;
    logger.warn("the shared store has lost entries: writing the whole state of this node to it");
    access.request(saveState(), (isSaved) => {
      if (!isSaved) return;
      log.isIncomplete = false;
      entries.last = undefined;
      access.pollNow();
    });
  }
}

/** Each term starts with an entry without data. If these start one, this node has different entries there. */
function beginsLate([first]: readonly Entry[], term: number): boolean {
  return first !== undefined && first.term > term && first.data.length > 0;
}
