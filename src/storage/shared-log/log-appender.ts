// Appends the leader's entries to the log in the shared store: one write at a time, with all that wait.
import type { ConfChange } from "#raft/core/confchange/conf-change.ts";
import { encodeConfChange } from "#raft/core/confchange/conf-change-codec.ts";
import { type Entry, entriesBytes } from "#raft/core/entry.ts";
import type { AppendOutcome } from "../ordered-log.ts";
import type { CommittedEntries } from "./committed-entries.ts";
import type { LeaseHolder } from "./lease-holder.ts";
import { changedMembers } from "./members.ts";
import type { StoreAccess } from "./store-access.ts";
import type { StoreLog } from "./store-log.ts";

/** Maximum size of a group. Larger ones would only delay their callers. */
const GROUP_BYTES = 1024 * 1024;

/** Entries that the leader accepted while a group is being written. They form the next group. */
class GroupQueue {
  #waiting: Entry[] = [];
  #written: readonly Entry[] | undefined;
  #bytes = 0;

  /** Includes entries that are being written. */
  get length(): number {
    return this.#waiting.length + (this.#written?.length ?? 0);
  }

  get bytes(): number {
    return this.#bytes;
  }

  add(entries: readonly Entry[]): void {
    for (const entry of entries) this.#waiting.push(entry);
    this.#bytes += entriesBytes(entries);
  }

  /** The next group to write; `undefined` if there is none or one is being written. */
  take(): readonly Entry[] | undefined {
    if (this.#written !== undefined || this.#waiting.length === 0) return undefined;
    let count = 0;
    for (let bytes = 0; count < this.#waiting.length && bytes < GROUP_BYTES; count++) {
      bytes += this.#waiting[count]?.data.length ?? 0;
    }
    this.#written = this.#waiting.splice(0, count);
    return this.#written;
  }

  written(): void {
    this.#bytes -= entriesBytes(this.#written ?? []);
    this.#written = undefined;
  }

  clear(): void {
    this.#waiting = [];
    this.#written = undefined;
    this.#bytes = 0;
  }
}

export interface LogAppenderOptions {
  readonly access: StoreAccess;
  readonly holder: LeaseHolder;
  readonly log: StoreLog;
  readonly entries: CommittedEntries;
  /** Called when the node must stop leading. */
  readonly lost: (reason: string) => void;
}

export class LogAppender {
  readonly #options: LogAppenderOptions;
  readonly #queue = new GroupQueue();

  constructor(options: LogAppenderOptions) {
    this.#options = options;
  }

  get isIdle(): boolean {
    return this.#queue.length === 0;
  }

  get pendingBytes(): number {
    return this.#queue.bytes;
  }

  /** Index of the last entry, committed or waiting. */
  get lastIndex(): number {
    return this.#options.entries.committed + this.#queue.length;
  }

  add(
    term: number,
    proposed: readonly Pick<Entry, "kind" | "data">[],
  ): Extract<AppendOutcome, { kind: "appended" }> {
    const firstIndex = this.lastIndex + 1;
    this.#queue.add(proposed.map((entry, at) => ({ ...entry, term, index: firstIndex + at })));
    return { kind: "appended", term, firstIndex, lastIndex: this.lastIndex };
  }

  addMembershipChange(term: number, change: ConfChange): AppendOutcome {
    const next = changedMembers(this.#options.entries.members, change);
    if (typeof next === "string") return { kind: "dropped", reason: "change-refused", detail: next };
    return this.add(term, [{ kind: "conf-change", data: encodeConfChange(change) }]);
  }

  /** Writes all waiting entries, unless a write is in progress. The lease must be valid. */
  write(): void {
    const { access, holder, log, entries: committed } = this.#options;
    const entries = this.#queue.take();
    if (entries === undefined) return;
    const { term } = holder;
    const write = log.write(entries, committed.last).catch(() => undefined);
    access.after(
      write.then((isWritten) => {
        if (holder.term === term) this.#written(entries, isWritten);
      }),
    );
  }

  clear(): void {
    this.#queue.clear();
  }

  /** @param isWritten `undefined`: the outcome is unknown */
  #written(entries: readonly Entry[], isWritten: boolean | undefined): void {
    const { holder, log, lost } = this.#options;
    if (isWritten === undefined) lost("the store does not accept writes");
    else if (log.isIncomplete) lost("the store has lost entries");
    else if (!isWritten) lost("another node is the leader");
    // With an expired lease, another leader's entry may have been written there and removed before.
    else if (!holder.isValid) lost("the store responded too late");
    else {
      this.#queue.written();
      this.#options.entries.add(entries);
    }
  }
}
