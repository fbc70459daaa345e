// One thread's sorted index of the undo journal, shared by its open views. It covers the journal from the
// start of the oldest view, so the journal's size bounds it.
import { VaultError } from "#lib/base/vault-error.ts";
import { compareKeys } from "../../kv-store.ts";
import type { Undo, UndoJournal } from "./undo-journal.ts";

/** The moment that a view shows. */
export interface Moment {
  readonly position: number;
}

export class UndoIndex {
  readonly #journal: UndoJournal;
  /** Of open views that the journal still covers, oldest first. */
  readonly #moments = new Set<Moment>();
  /** Oldest first. */
  readonly #byKey = new Map<string, Undo[]>();
  #sortedKeys: string[] = [];
  #start = 0;
  #end = 0;

  constructor(journal: UndoJournal) {
    this.#journal = journal;
  }

  async open(): Promise<Moment> {
    await this.#journal.subscribe();
    const moment = { position: this.#journal.written };
    if (this.#moments.size === 0) this.#restartAt(moment.position);
    this.#moments.add(moment);
    return moment;
  }

  close(moment: Moment): void {
    this.#moments.delete(moment);
    if (this.#moments.size === 0) this.#restartAt(0);
    this.#journal.unsubscribe();
  }

  /**
   * Call after reading the database: the index then has every change that the read saw.
   * @throws VaultError if the journal no longer reaches back to `moment`
   */
  catchUp(moment: Moment): void {
    const { end, keyCapacity } = this.#journal;
    if (end > this.#end) {
      for (const one of this.#moments) if (end - one.position > keyCapacity) this.#moments.delete(one);
      const [oldest] = this.#moments;
      if (oldest) this.#advance(oldest.position, end);
    }
    if (!this.#moments.has(moment)) throw this.#overtaken();
  }

  /** The record at `moment`, if it has changed since. */
  undoOf(key: string, { position }: Moment): Undo | undefined {
    const all = this.#byKey.get(key);
    return all?.[firstWhere(all, (undo) => undo.position >= position)];
  }

  /** The same for a range, in key order. */
  *undosIn(from: string, before: string | undefined, moment: Moment): Generator<Undo> {
    const end = before === undefined ? this.#sortedKeys.length : this.#placeOf(before);
    for (let at = this.#placeOf(from); at < end; at++) {
      const undo = this.undoOf(this.#sortedKeys[at] as string, moment);
      if (undo) yield undo;
    }
  }

  /** @throws VaultError if the journal no longer has the value */
  previousValue({ valuePosition, valueBytes }: Undo): Uint8Array | undefined {
    if (valueBytes === undefined) return undefined;
    const value = this.#journal.readValue(valuePosition, valueBytes);
    if (value === undefined) throw this.#overtaken();
    return value;
  }

  #advance(start: number, end: number): void {
    // Dropping entries only once half are obsolete keeps the cost per entry constant.
    if (start - this.#start > this.#end - start) this.#restartAt(start);
    const entries = this.#journal.read(this.#end, end);
    if (entries === undefined) this.#moments.clear();
    for (const undo of entries ?? []) this.#add(undo);
    this.#end = end;
  }

  #add(undo: Undo): void {
    const known = this.#byKey.get(undo.key);
    if (known) known.push(undo);
    else {
      this.#byKey.set(undo.key, [undo]);
      this.#sortedKeys.splice(this.#placeOf(undo.key), 0, undo.key);
    }
  }

  #restartAt(position: number): void {
    this.#byKey.clear();
    this.#sortedKeys = [];
    this.#start = position;
    this.#end = position;
  }

  #placeOf(key: string): number {
    return firstWhere(this.#sortedKeys, (one) => compareKeys(one, key) >= 0);
  }

  #overtaken(): VaultError {
    const reason = `other writes changed more than ${this.#journal.limits} while it was reading`;
    return new VaultError("not_executed", `the request was not executed: ${reason}; retry, or list in pages`);
  }
}

/** Binary search. `holds` is false for a prefix of `sorted`, and true for the rest. */
function firstWhere<T>(sorted: readonly T[], holds: (item: T) => boolean): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds(sorted[middle] as T)) high = middle;
    else low = middle + 1;
  }
  return low;
}
