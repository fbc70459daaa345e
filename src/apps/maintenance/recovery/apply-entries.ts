// Applies entries of a log to a copy of the state, without a running node.

import { decodeConfChange } from "#raft/core/confchange/conf-change-codec.ts";
import type { Entry } from "#raft/core/entry.ts";
import { decodePayload } from "#storage/entry-payload.ts";
import type { ReaderLogPort } from "#storage/raft/reader-log-port.ts";
import { switchOf } from "#storage/snapshot/restore-progress.ts";
import type { CommittedEntry, StateMachine } from "#storage/state/state-machine.ts";

/** @throws Error for the restore of a snapshot, which needs a running node */
export async function applyEntries(machine: StateMachine, entries: readonly Entry[]): Promise<void> {
  const read = entries.map(({ index, term, kind, data: bytes }): CommittedEntry => {
    const data = kind === "data" ? bytes : (decodeConfChange(bytes)?.context ?? new Uint8Array(0));
    if (data.length === 0) return { index, term, data: undefined };
    const payload = decodePayload(data);
    if (index > machine.restoredAt && switchOf(payload) !== undefined)
      throw new Error(
        "a snapshot was restored just before the stop: start a node once more, and stop it again",
      );
    return { index, term, data, payload };
  });
  await machine.apply(read);
}

const PAGE_BYTES = 1 << 20;

/** Applies the entries after the machine's position, up to `lastIndex`. @throws as `applyEntries` */
export async function applyLog(machine: StateMachine, log: ReaderLogPort, lastIndex: number): Promise<void> {
  while (machine.position < lastIndex) {
    const entries = log.entries(machine.position + 1, lastIndex + 1, PAGE_BYTES);
    if (entries === undefined) throw new Error(`entry ${machine.position + 1} is missing in its log`);
    await applyEntries(machine, entries);
  }
}
