// Executes the core's storage work on the log and its entry cache, the state machine, and snapshots.
import { assert } from "#lib/base/assert.ts";
import type { Membership } from "#raft/core/confchange/membership.ts";
import { type Entry, entryBytes } from "#raft/core/entry.ts";
import type { LogStorage, Snapshot } from "#raft/core/log-storage.ts";
import type { RawNode } from "#raft/core/raw-node.ts";
import type { Ready } from "#raft/core/ready.ts";
import type { Status } from "#raft/core/status.ts";
import type { AppendWork } from "#raft/core/storage-work.ts";
import type { LogMark, LogPort, StagedSnapshot, StateMachinePort } from "../ports.ts";
import type { NodeStart } from "../raft-node-options.ts";
import { AppendQueue } from "./append-queue.ts";
import { ApplyQueue } from "./apply-queue.ts";
import { EntryCache } from "./entry-cache.ts";
import { LogView } from "./log-view.ts";

export interface NodeStorageOptions {
  readonly log: LogPort;
  readonly machine: StateMachinePort;
  readonly start: NodeStart;
  readonly cacheBytes: number;
  /** `work` and all before it are durable. */
  readonly release: (work: AppendWork) => void;
  readonly onApplied: (index: number, membership: Membership) => void;
  /** The content of a snapshot that the core has just accepted. */
  readonly staged: (snapshot: Snapshot) => StagedSnapshot | undefined;
}

/** About the size of one message. */
const MESSAGE_BYTES = 1024 * 1024;

export class NodeStorage {
  readonly view: LogStorage;
  readonly #options: NodeStorageOptions;
  readonly #cache: EntryCache;
  readonly #appends: AppendQueue;
  readonly #applies: ApplyQueue;
  /** Snapshots that the core has accepted and the log does not hold yet, by index. */
  readonly #installing = new Map<number, StagedSnapshot>();

  constructor(options: NodeStorageOptions, raw: () => RawNode) {
    const { log, machine, start, release, onApplied } = options;
    this.#options = options;
    this.#cache = new EntryCache(options.cacheBytes);
    this.#cache.clear(log.lastIndex + 1);
    this.view = new LogView({ log, cache: this.#cache, start, snapshot: () => this.#snapshot() });
    this.#appends = new AppendQueue({
      log,
      cache: this.#cache,
      install: (snapshot, done) => this.#install(snapshot, done),
      release,
    });
    this.#applies = new ApplyQueue({ raw, machine, start, onApplied });
  }

  get applied(): number {
    return this.#applies.applied;
  }

  /** The membership after the last applied entry. */
  get membership(): Membership {
    return this.#applies.membership;
  }

  get backlog(): { readonly appends: number; readonly applying: number; readonly cacheBytes: number } {
    const { length } = this.#appends;
    return { appends: length, applying: this.#applies.pendingEntries, cacheBytes: this.#cache.bytes };
  }

  /** All other members have the entries up to `index`. */
  replicated(index: number): void {
    this.#cache.release(Math.min(index, this.applied));
  }

  /** How long the oldest append has been in progress. */
  oldestAppendMs(nowMs: number): number {
    return this.#appends.oldestMs(nowMs);
  }

  /** Whether appends wait for a snapshot to be installed, rather than for the disk. */
  get isInstalling(): boolean {
    return this.#appends.isHeld;
  }

  /** Bytes that a member needs before it can acknowledge more than is committed: one message or entry. */
  nextBytes({ committed, lastIndex, uncommittedBytes }: Status): number {
    const next = committed < lastIndex ? this.#find(committed + 1) : undefined;
    return Math.max(next === undefined ? 0 : entryBytes(next), Math.min(uncommittedBytes, MESSAGE_BYTES));
  }

  /** An entry that is not durable yet may have left the cache already, if too much waits for the disk. */
  #find(index: number): Entry | undefined {
    const isHeld = index >= this.#cache.first || index <= this.view.lastIndex();
    return isHeld ? this.view.entries(index, index + 1, 0)?.[0] : undefined;
  }

  take({ append, apply }: Ready, nowMs: number): void {
    if (append !== undefined) {
      if (append.snapshot !== undefined) this.#expect(append.snapshot);
      this.#appends.take(append, nowMs);
    }
    if (apply !== undefined) this.#applies.take(apply);
  }

  #expect(snapshot: Snapshot): void {
    const staged = this.#options.staged(snapshot);
    assert(staged !== undefined, "a snapshot without content is to be installed");
    this.#installing.set(snapshot.index, staged);
  }

  #install(snapshot: Snapshot, done: (mark: LogMark) => void): void {
    const { machine } = this.#options;
    const staged = this.#installing.get(snapshot.index);
    assert(staged !== undefined, "the content of a snapshot is missing");
    this.#installing.delete(snapshot.index);
    machine.install(staged, () => {
      this.#applies.installed(snapshot);
      done({ index: snapshot.index, term: snapshot.term, data: machine.markData(snapshot) });
    });
  }

  /** The log position of a snapshot taken now. */
  #snapshot(): Snapshot | undefined {
    const { applied, membership } = this.#applies;
    const term = this.#options.log.term(applied);
    if (applied === 0 || term === undefined || !this.#options.machine.isWhole) return undefined;
    return { index: applied, term, membership };
  }
}
