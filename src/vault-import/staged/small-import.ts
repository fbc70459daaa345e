// Commits a small import with a single log entry. Larger ones rebuild the whole state of each node.
import { type ProposalNeeds, proposeConfirmed } from "#backup/propose-confirmed.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { REQUEST_NOTE, type RequestNote } from "#core/state/write-note.ts";
import { utf8 } from "#lib/base/bytes.ts";
import type { Write } from "#storage/kv-store.ts";
import type { LevelStore } from "#storage/level/level-store.ts";
import { UNANNOUNCED } from "#storage/shared/event-ring.ts";
import { decodeStored } from "#storage/state/stored-value.ts";
import type { CheckedCommit } from "./plan-base.ts";

/** Encoding overhead per record and per entry. */
const AROUND_RECORD_BYTES = 32;
const AROUND_ENTRY_BYTES = 4096;
/** For the list of lost writes, which recognizes a large import by its entry. */
const NOTE: RequestNote = { path: "", accessor: "", operation: "import" };

interface Options {
  readonly maxEntryBytes: number;
  readonly guard: CheckedCommit;
}

/** @returns false when one entry cannot hold the changes: nothing was written. @throws VaultError */
export async function commitIfSmall(
  needs: ProposalNeeds & Pick<CoreResources, "status">,
  staged: LevelStore,
  { maxEntryBytes, guard }: Options,
): Promise<boolean> {
  const { epoch } = needs.barrier;
  const writes: Write[] = [];
  let room = maxEntryBytes - AROUND_ENTRY_BYTES;
  for await (const page of staged.rawPages("")) {
    for (const [key, stored] of page) {
      const { value } = decodeStored(stored);
      // An empty record is a deletion.
      writes.push({ key, value: value.length === 0 ? undefined : value });
      room -= Buffer.byteLength(key) + value.length + AROUND_RECORD_BYTES;
    }
    if (room < 0) return false;
  }
  const request =
    needs.status.get("otherSites") === 1
      ? needs.barrier.encrypt(REQUEST_NOTE, utf8(JSON.stringify(NOTE)))
      : undefined;
  await guard((checks) => proposeConfirmed(needs, { epoch, checks, writes, request, events: UNANNOUNCED }));
  return true;
}
