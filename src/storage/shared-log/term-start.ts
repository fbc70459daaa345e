// Starts the lease holder's term, once it has read all entries of earlier leaders.
import type { Entry } from "#raft/core/entry.ts";
import { Election, type ElectionOptions } from "./election.ts";
import { LogRepair, type LogRepairOptions } from "./log-repair.ts";
import { entriesOfTerm } from "./members.ts";

export interface TermStartOptions extends ElectionOptions, Omit<LogRepairOptions, "election"> {
  /** Lets this member lead instead. */
  readonly release: (successor: number) => void;
  /** The first entries of this node's term are in the store. */
  readonly opened: (term: number, first: readonly Entry[]) => void;
}

export class TermStart {
  readonly election: Election;
  readonly repair: LogRepair;
  readonly #options: TermStartOptions;

  constructor(options: TermStartOptions) {
    this.#options = options;
    this.election = new Election(options);
    this.repair = new LogRepair({ ...options, election: this.election });
  }

  /** To be called again after the log was read again. @param isWhole entries or a state were missing there */
  next(term: number, isWhole: boolean): void {
    const { election, repair } = this;
    if (!election.isWon(term)) this.#elect(term, isWhole);
    else if (repair.isDue) repair.begin(term);
    else this.#open(term);
  }

  #elect(term: number, isWhole: boolean): void {
    const { access, holder, release } = this.#options;
    access.request(this.election.hold(term), (ahead) => {
      if (holder.term !== term || !holder.isValid) return;
      if (ahead !== 0) release(ahead);
      else if (isWhole) this.next(term, true);
      else access.pollNow();
    });
  }

  /** From the first entry of this term on, writes of others fail. */
  #open(term: number): void {
    const { id, access, holder, log, entries, opened } = this.#options;
    const first = entriesOfTerm({ term, index: entries.committed + 1 }, entries.members, id);
    access.request(log.write(first, entries.last), (isWritten) => {
      if (!isWritten) access.pollNow();
      if (isWritten && holder.term === term && holder.isValid) opened(term, first);
    });
  }
}
