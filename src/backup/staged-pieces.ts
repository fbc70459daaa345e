// Deletes the pieces of a restore or import that did not reach its switch. Pieces exist only while a claim
// does, and the request that owns the claim holds a lock of that name.
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import { diskSpaceOf } from "#storage/disk/disk-space.ts";
import { holdLock, isLockHeld } from "#storage/disk/in-turn.ts";
import type { Write } from "#storage/kv-store.ts";
import { CLAIM_KEY, PIECES_PREFIX, PLAN_KEY } from "#storage/snapshot/restore-progress.ts";
import { CheckFailedError, type ProposalNeeds, proposeConfirmed } from "./propose-confirmed.ts";

export type PieceNeeds = ProposalNeeds & {
  readonly store: CoreResources["store"];
  readonly status: Pick<CoreResources["status"], "get">;
};

/** The record under `CLAIM_KEY`. */
interface Claim {
  readonly value: Uint8Array;
  readonly version: number;
}

const DELETED_PER_ENTRY = 64;

/** Tells all threads that the claim is in use. Call before storing it. */
export function lockClaim(value: Uint8Array): Promise<Disposable> {
  return holdLock(lockName(value));
}

function lockName(value: Uint8Array): string {
  return `restore ${utf8Text(value)}`;
}

/** Deletes the pieces of all claims. @throws CheckFailedError if the claim's version has changed */
export async function deletePieces(needs: PieceNeeds, claimVersion: number): Promise<void> {
  for (;;) {
    const keys = await needs.store.keys({ prefix: PIECES_PREFIX, limit: DELETED_PER_ENTRY });
    if (keys.length === 0) return;
    await propose(
      needs,
      claimVersion,
      keys.map((key) => ({ key, value: undefined })),
    );
  }
}

/** Deletes a claim and its pieces. @returns false if it was superseded, or the disks are full */
export async function deleteClaim(needs: PieceNeeds, { value, version }: Claim): Promise<boolean> {
  if (diskSpaceOf(needs.status.get("writeRoom")) === "none") return false;
  try {
    // A new version rejects a delayed piece, and a delayed switch, which would find only some of its pieces.
    const fenced = await propose(needs, version, [
      { key: CLAIM_KEY, value },
      { key: PLAN_KEY, value: undefined },
    ]);
    await deletePieces(needs, fenced);
    await propose(needs, fenced, [{ key: CLAIM_KEY, value: undefined }]);
    return true;
  } catch (error) {
    if (error instanceof CheckFailedError) return false;
    throw error;
  }
}

/** For the leader. Only its own requests can stage, so any other claim is abandoned. @throws VaultError */
export async function deleteAbandonedPieces(
  needs: PieceNeeds & Pick<CoreResources, "logger">,
): Promise<void> {
  const claim = needs.store.get(CLAIM_KEY);
  if (claim === undefined || (await isLockHeld(lockName(claim.value)))) return;
  if (await deleteClaim(needs, claim))
    needs.logger.info("deleted the data of an unfinished restore or import");
}

function propose(needs: PieceNeeds, version: number, writes: readonly Write[]): Promise<number> {
  return proposeConfirmed(needs, {
    epoch: needs.barrier.epoch,
    checks: [{ key: CLAIM_KEY, version }],
    writes,
  });
}
