// Copies of the root key under a seal key that was replaced (docs/decisions/seals.md). They are
// ordinary copies with a reserved name, so snapshots include them and earlier releases can unseal with them.
import { copiesIn, encodeCopies, type SealedCopy } from "./sealed-copies.ts";

export interface Replacement {
  /** The seal's name in the configuration. */
  readonly seal: string;
  /** When it was detected, in Unix milliseconds. */
  readonly atMs: number;
}

const NAME = /^\0replaced (\d+) (.*)$/s;
/** Bounds the record if a peer loses its key at every restart. */
const MAX_REPLACED = 32;

export function asReplaced(copy: SealedCopy, { seal, atMs }: Replacement): SealedCopy {
  return { ...copy, name: `\0replaced ${Math.round(atMs)} ${seal}` };
}

export function replacementOf({ name = "" }: SealedCopy): Replacement | undefined {
  const [, atMs, seal] = NAME.exec(name) ?? [];
  return seal === undefined ? undefined : { seal, atMs: Number(atMs) };
}

export function isReplaced(copy: SealedCopy): boolean {
  return replacementOf(copy) !== undefined;
}

/** @param replaced oldest first. The limit spares the oldest and newest, which may have backups. */
export function withReplaced(blob: Uint8Array, replaced: readonly SealedCopy[]): Uint8Array {
  if (replaced.length === 0) return blob;
  const kept = replaced.toSpliced(MAX_REPLACED / 2, Math.max(0, replaced.length - MAX_REPLACED));
  return encodeCopies([...copiesIn(blob), ...kept]);
}

/** The inverse of `withReplaced`. */
export function withoutReplaced(blob: Uint8Array): Uint8Array {
  const copies = copiesIn(blob);
  const current = copies.filter((copy) => !isReplaced(copy));
  if (current.length === copies.length) return blob;
  const [only, second] = current;
  return only?.name === "" && !second ? only.blob : encodeCopies(current);
}

export function currentCopies(blob: Uint8Array): readonly SealedCopy[] {
  return copiesIn(withoutReplaced(blob));
}
