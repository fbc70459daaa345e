// Applies committed entries in batches, off the path that commits them: while one batch is written, arriving
// entries form the next. Readers see a batch before any caller gets its outcome.
import { assert } from "#lib/base/assert.ts";
import { decodeConfChange } from "#raft/core/confchange/conf-change-codec.ts";
import { type Entry, entryBytes } from "#raft/core/entry.ts";
import { decodePayload, type EntryPayload } from "../../entry-payload.ts";
import type { StagedState } from "../../ordered-log.ts";
import { switchOf } from "../../snapshot/restore-progress.ts";
import { SetHash } from "../../state/set-hash.ts";
import type { CommittedEntry, StateMachine } from "../../state/state-machine.ts";
import { wholeElement } from "../../state/stored-value.ts";
import { StateDamageError } from "../../storage-errors.ts";
import type { StatePort, StateScan } from "./state-port.ts";

interface StateVerificationOptions {
  /** State at the moment that `setHash` describes. */
  readonly scan: StateScan;
  readonly setHash: Uint8Array;
  /** False once the state was replaced: the result for the old one no longer matters. */
  readonly isRequested: () => boolean;
  readonly onVerified: (records: number) => void;
}

/**
 * Compares the whole state with its set hash after an unclean stop: LevelDB may return older values, or none,
 * without an error. The node votes meanwhile.
 */
class StateVerification {
  readonly #options: StateVerificationOptions;
  readonly #hash = new SetHash();
  #records = 0;

  constructor(options: StateVerificationOptions) {
    this.#options = options;
  }

  /** Reads the state page by page. @throws StateDamageError, in one of the scan's callbacks */
  run(): void {
    this.#options.scan.next((page) => {
      if (!this.#options.isRequested()) return;
      for (const [key, bytes] of page) this.#take(key, bytes);
      if (page.length > 0) this.run();
      else this.#conclude();
    });
  }

  #take(key: string, bytes: Uint8Array): void {
    this.#hash.add(wholeElement(key, bytes));
    this.#records++;
  }

  #conclude(): void {
    const { setHash, onVerified } = this.#options;
    if (!this.#hash.equals(SetHash.decode(setHash))) {
      throw new StateDamageError("records are missing, or older than they were");
    }
    onVerified(this.#records);
  }
}

export interface ApplierOptions {
  readonly port: StatePort;
  readonly machine: StateMachine;
  /** Whether the state stopped cleanly. If not, its checksums are verified, and its hash after the replay. */
  readonly isVerified: boolean;
  /** Whether callers are waiting for entries to be applied. */
  readonly isAwaited: () => boolean;
  /** The decoded data of an entry, where it was decoded already. */
  readonly payloadOf: (index: number, term: number) => EntryPayload | undefined;
  /** Readers may see the next batch at any time from now until `onVisible`. */
  readonly onWriting: () => void;
  /** Readers see the effects of `entries`. */
  readonly onVisible: (
    entries: readonly Entry[],
    changed: readonly string[],
    decoded: readonly CommittedEntry[],
  ) => void;
  /** Another state is about to replace the whole one. Threads begin to read it one after the other. */
  readonly onReplacing: () => void;
  /** The replacement is complete. */
  readonly onReplaced: (machine: StateMachine) => void;
  /** Called when the checksums match. */
  readonly onSound: () => void;
  readonly onVerified: (records: number) => void;
}

type Work =
  | { readonly kind: "apply"; readonly entries: readonly Entry[]; readonly done: () => void }
  | { readonly kind: "install"; readonly staged: StagedState; readonly done: () => void };

interface ReadEntry {
  readonly entry: Entry;
  readonly committed: CommittedEntry;
}

/** Maximum size of a batch, so that later entries do not wait long. */
const BATCH_BYTES = 128 * 1024;
/** Units of work that a follower collects until the next tick. */
const MAX_DEFERRED = 64;

export class Applier {
  readonly #options: ApplierOptions;
  #machine: StateMachine;
  #queue: Work[] = [];
  #onStopped: (() => void) | undefined;
  #isBusy = false;
  #isVerified: boolean;
  #isVerifying = false;
  /** Whether the checksums on disk match; `undefined` until they are checked. */
  #isChecked: boolean | undefined;

  constructor(options: ApplierOptions) {
    this.#options = options;
    this.#machine = options.machine;
    this.#isVerified = options.isVerified;
  }

  get machine(): StateMachine {
    return this.#machine;
  }

  /** Whether the state matches its hash, or did at a clean stop. */
  get isVerified(): boolean {
    return this.#isVerified;
  }

  /**
   * Whether requests may be served: the checksums match, as after a clean stop, and no replay is running. The
   * hash scan, which also finds faults of LevelDB and of Coffer, may still be running.
   */
  get canServe(): boolean {
    return (this.#isVerified || this.#isChecked === true) && !this.#machine.isReplaying;
  }

  /** To be called once, when the node begins to work. */
  start(): void {
    if (this.#isVerified) return;
    this.#options.port.check((isSound) => {
      // Replaced meanwhile by a state that was verified.
      if (this.#isVerified) return;
      this.#isChecked = isSound;
      if (isSound) this.#options.onSound();
      // A state that needs no replay may need a scan.
      if (!this.#isBusy) this.#verifyIfDue();
    });
  }

  apply(entries: readonly Entry[], done: () => void): void {
    this.#queue.push({ kind: "apply", entries, done });
    // A batch costs a follower as much as the entry itself, and slows a leader on the same machine.
    if (this.#options.isAwaited() || this.#queue.length >= MAX_DEFERRED) this.#pump();
  }

  tick(): void {
    this.#pump();
  }

  install(staged: StagedState, done: () => void): void {
    this.#queue.push({ kind: "install", staged, done });
    this.#pump();
  }

  /** Finishes the batch that is being written, and begins no other: `done` when nothing is under way. */
  stop(done: () => void): void {
    this.#onStopped = done;
    if (!this.#isBusy) done();
  }

  #pump(): void {
    const first = this.#queue[0];
    if (this.#isBusy || first === undefined || this.#onStopped !== undefined) return;
    this.#isBusy = true;
    if (first.kind === "install") this.#install(first);
    else this.#applyBatch();
  }

  #applyBatch(): void {
    const works = this.#takeBatch();
    const entries = works.flatMap((work) =>
      work.entries.filter(({ index }) => index > this.#machine.position),
    );
    this.#execute(
      entries.map((entry) => ({ entry, committed: this.#committed(entry) })),
      () => this.#finish(works),
    );
  }

  /** Applies entries in order; a restore is a separate batch. */
  #execute(entries: readonly ReadEntry[], done: () => void): void {
    const [first] = entries;
    if (first === undefined) {
      done();
      return;
    }
    const at = entries.findIndex(({ committed }) => this.#isRestore(committed));
    if (at === 0) this.#restore(first, () => this.#execute(entries.slice(1), done));
    else if (at < 0) this.#write(entries, done);
    else this.#write(entries.slice(0, at), () => this.#execute(entries.slice(at), done));
  }

  #write(entries: readonly ReadEntry[], done: () => void): void {
    const decoded = entries.map(({ committed }) => committed);
    const { writes, changed } = this.#machine.stage(decoded);
    this.#options.onWriting();
    this.#options.port.write(writes, () => {
      this.#machine.written();
      this.#options.onVisible(
        entries.map(({ entry }) => entry),
        changed,
        decoded,
      );
      done();
    });
  }

  /** In a replay the restore is either done already, or the state before it is whole again by now. */
  #isRestore({ index, payload }: CommittedEntry): boolean {
    return index > this.#machine.restoredAt && switchOf(payload) !== undefined;
  }

  #restore({ entry }: ReadEntry, done: () => void): void {
    const { index, term, data } = entry;
    this.#options.onReplacing();
    this.#options.port.restore({ index, term, data }, (machine) => {
      assert(machine.position === index, "a restored state is of the entry that restores it");
      this.#replace(machine);
      this.#options.onVisible([entry], [], []);
      done();
    });
  }

  #replace(machine: StateMachine): void {
    this.#machine = machine;
    // The content was verified before it was staged.
    this.#isVerified = true;
    this.#options.onReplaced(machine);
  }

  #finish(works: readonly Work[]): void {
    this.#isBusy = false;
    this.#verifyIfDue();
    for (const { done } of works) done();
    this.#onStopped?.();
    this.#pump();
  }

  #takeBatch(): (Work & { kind: "apply" })[] {
    const works: (Work & { kind: "apply" })[] = [];
    let bytes = 0;
    for (const work of this.#queue) {
      if (work.kind !== "apply" || bytes >= BATCH_BYTES) break;
      works.push(work);
      for (const entry of work.entries) bytes += entryBytes(entry);
    }
    this.#queue = this.#queue.slice(works.length);
    return works;
  }

  #committed(entry: Entry): CommittedEntry {
    const { index, term } = entry;
    const data = entry.kind === "data" ? entry.data : contextOf(entry);
    if (data.length === 0) return { index, term, data: undefined };
    return { index, term, data, payload: this.#options.payloadOf(index, term) ?? decodePayload(data) };
  }

  #install(work: Work & { kind: "install" }): void {
    this.#queue.shift();
    const { snapshot } = work.staged;
    this.#options.onReplacing();
    this.#options.port.install(work.staged, (machine) => {
      assert(machine.position === snapshot.index, "a snapshot's content is not of the index it claims");
      this.#replace(machine);
      this.#finish([work]);
    });
  }

  /**
   * Runs after the checksum check and between batches, so the scan sees the state that the hash describes.
   */
  #verifyIfDue(): void {
    if (this.#isVerified || this.#isVerifying || this.#isChecked === undefined) return;
    if (this.#machine.isReplaying) return;
    this.#isVerifying = true;
    const machine = this.#machine;
    new StateVerification({
      scan: this.#options.port.scan(() => !this.canServe),
      setHash: machine.applied.setHash,
      isRequested: () => machine === this.#machine && this.#onStopped === undefined,
      onVerified: (records) => {
        this.#isVerified = true;
        this.#options.onVerified(records);
      },
    }).run();
  }
}

/** The data of a membership change for the state machine: a payload like any other entry's, or nothing. */
function contextOf(entry: Entry): Uint8Array {
  const change = decodeConfChange(entry.data);
  assert(change !== undefined, "a committed configuration change cannot be decoded");
  return change.context;
}
