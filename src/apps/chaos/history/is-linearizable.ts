// Decides whether operations on one register have an order that respects real time and makes every
// response correct (Wing and Gong 1993; with Lowe's cache of visited configurations, 2017). An operation
// with an unknown outcome may take effect at any time after it began, or never.
import type { Operation } from "./operation.ts";

export type Verdict = "linearizable" | "not linearizable" | "too hard";

/** Configurations to try before giving up. A check that gives up does not pass. */
const MAX_CONFIGURATIONS = 2_000_000;

interface Search {
  readonly operations: readonly Operation[];
  /** One bit each. */
  readonly done: Uint32Array;
  readonly visited: Set<string>;
  readonly mostConfigurations: number;
  /** Of known outcome and not yet placed. */
  left: number;
}

export function isLinearizable(
  operations: readonly Operation[],
  initial = 0,
  mostConfigurations = MAX_CONFIGURATIONS,
): Verdict {
  const sorted = withoutUnseen(operations).sort((a, b) => a.begunAt - b.begunAt);
  const search: Search = {
    operations: sorted,
    done: new Uint32Array(Math.ceil(sorted.length / 32)),
    visited: new Set(),
    mostConfigurations,
    left: sorted.filter(({ endedAt }) => endedAt !== Number.POSITIVE_INFINITY).length,
  };
  return place(search, initial);
}

/**
 * Drops writes with an unknown outcome whose value was never observed. Values are unique, so any order with
 * such a write is also valid without it. Each one that remains may double the search.
 */
function withoutUnseen(operations: readonly Operation[]): Operation[] {
  const seen = new Set<number>([0]);
  for (const { kind, value, expected } of operations) {
    if (kind === "read") seen.add(value);
    if (kind === "cas") seen.add(expected);
  }
  return operations.filter(({ endedAt, value }) => endedAt !== Number.POSITIVE_INFINITY || seen.has(value));
}

interface Frame {
  readonly state: number;
  /** Which operation led here; -1 for the start. */
  readonly placed: number;
  readonly candidates: readonly number[];
  next: number;
}

/** Depth first without recursion: histories may be long. */
function place(search: Search, initial: number): Verdict {
  const stack: Frame[] = [{ state: initial, placed: -1, candidates: choicesAt(search, initial), next: 0 }];
  for (;;) {
    if (search.left === 0) return "linearizable";
    const frame = stack.at(-1);
    if (frame === undefined) return "not linearizable";
    const candidate = frame.candidates[frame.next++];
    if (candidate === undefined) {
      stack.pop();
      if (frame.placed >= 0) mark(search, frame.placed, false);
      continue;
    }
    const after = effect(search.operations[candidate] as Operation, frame.state);
    if (after === undefined) continue;
    mark(search, candidate, true);
    const configuration = `${after}|${search.done.join(",")}`;
    if (search.visited.has(configuration)) {
      mark(search, candidate, false);
      continue;
    }
    search.visited.add(configuration);
    if (search.visited.size > search.mostConfigurations) return "too hard";
    stack.push({ state: after, placed: candidate, candidates: choicesAt(search, after), next: 0 });
  }
}

/** A read that fits changes nothing, so placing it first loses no order and avoids trying every subset. */
function choicesAt(search: Search, state: number): number[] {
  const candidates = candidatesOf(search);
  const read = candidates.find((at) => {
    const { kind, value } = search.operations[at] as Operation;
    return kind === "read" && value === state;
  });
  return read === undefined ? candidates : [read];
}

/** The operations that may come next: those that began before any unplaced one ended. */
function candidatesOf({ operations, done }: Search): number[] {
  const from = firstUnplaced(done);
  let firstEnd = Number.POSITIVE_INFINITY;
  const candidates: number[] = [];
  for (let at = from; at < operations.length; at++) {
    const { begunAt, endedAt } = operations[at] as Operation;
    if (begunAt > firstEnd) break;
    if (isDone(done, at)) continue;
    candidates.push(at);
    firstEnd = Math.min(firstEnd, endedAt);
  }
  return candidates;
}

/** All before it are placed; a whole word at a time. */
function firstUnplaced(done: Uint32Array): number {
  const word = done.findIndex((bits) => bits !== 0xffff_ffff);
  return word < 0 ? done.length * 32 : word * 32;
}

/** The register afterwards; `undefined` when the operation cannot have happened on `state`. */
function effect({ kind, value, expected }: Operation, state: number): number | undefined {
  if (kind === "write") return value;
  if (kind === "read") return value === state ? state : undefined;
  return expected === state ? value : undefined;
}

function isDone(done: Uint32Array, at: number): boolean {
  return (((done[at >>> 5] ?? 0) >>> (at & 31)) & 1) === 1;
}

function mark(search: Search, at: number, isPlaced: boolean): void {
  const word = at >>> 5;
  const bit = 1 << (at & 31);
  const before = search.done[word] ?? 0;
  search.done[word] = isPlaced ? before | bit : before & ~bit;
  const isKnown = search.operations[at]?.endedAt !== Number.POSITIVE_INFINITY;
  if (isKnown) search.left += isPlaced ? -1 : 1;
}
