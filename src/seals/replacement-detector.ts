// Decides which copies of the root key a rewrap must keep. A seal that still decrypts its earlier copy was
// rotated, and the copy can go. Otherwise its key was replaced, and may yet be restored from a backup.
import type { OpenedCopies } from "./opened-copies.ts";
import { asReplaced, currentCopies, replacementOf } from "./replaced-copies.ts";
import type { Seal, SealMember } from "./seal.ts";
import { copiesIn, type SealedCopy } from "./sealed-copies.ts";

export interface Rewrap {
  readonly before: Uint8Array;
  readonly nowMs: number;
  /** Whether a copy with a member's name can belong to another seal: another site's, or a disabled one. */
  readonly mayBeForeign: boolean;
}

interface RewrappingMember extends SealMember {
  readonly isOnlyOfType: boolean;
}

/**
 * @param fresh the member's new copy; `undefined`: it is unreachable
 * @returns the member's replaced copies; `undefined` if its key changed again meanwhile
 */
export async function copiesToKeep(
  member: RewrappingMember,
  fresh: Uint8Array | undefined,
  { before, nowMs, mayBeForeign }: Rewrap,
  opened: OpenedCopies,
): Promise<readonly SealedCopy[] | undefined> {
  const { name, seal, isOnlyOfType } = member;
  const isOfType = ({ type }: SealedCopy): boolean => type === seal.type;
  const earlier = copiesIn(before).filter((copy) => isOfType(copy) && replacementOf(copy)?.seal === name);
  if (!fresh) return earlier;
  const current = currentCopies(before).filter(isOfType);
  const kept = await undecryptable(seal, earlier);
  const failed = await undecryptable(seal, current);
  const wasRestored = kept.length < earlier.length;
  // After a restart, only the name tells whose copy it was.
  const trustsName = failed.length === current.length && (wasRestored || !mayBeForeign);
  const isOwn = (copy: SealedCopy): boolean =>
    opened.hasOpened(seal, copy.blob) || (trustsName && (copy.name ? copy.name === name : isOnlyOfType));
  const lost = failed.filter(isOwn).map((copy) => asReplaced(copy, { seal: name, atMs: nowMs }));
  // Last, to prove that the key that decrypted the dropped copies also decrypts the new one.
  return (await decrypts(seal, fresh)) ? [...kept, ...lost] : undefined;
}

async function undecryptable(seal: Seal, copies: readonly SealedCopy[]): Promise<SealedCopy[]> {
  const results = await Promise.all(copies.map(({ blob }) => decrypts(seal, blob)));
  return copies.filter((_, at) => !results[at]);
}

/** A KMS denies access to a disabled or deleted key as it does in an outage, so any failure counts. */
async function decrypts(seal: Seal, blob: Uint8Array): Promise<boolean> {
  const outcome = await seal.unwrap(blob, "root-key");
  if (outcome.kind === "unwrapped") outcome.secret.wipe();
  return outcome.kind === "unwrapped";
}
