// The effect of the entries that a replaced node has not applied. A commit index becomes durable only with
// the next append, so after a power loss these entries can include acknowledged writes. Pure.
import type { Entry } from "#raft/core/entry.ts";
import type { LogTail } from "#storage/snapshot/write-archive.ts";
import { operationOf, payloadOf } from "./missing-writes.ts";

/** @returns `undefined` if there are no entries */
export function tailOf(pages: Iterable<readonly Entry[]>): LogTail | undefined {
  const writes = new Map<string, Uint8Array | undefined>();
  let last: Entry | undefined;
  let logTimeMs = 0;
  for (const page of pages) {
    for (const entry of page) {
      last = entry;
      const payload = payloadOf(entry);
      // A restore would discard the data, and a rekey could lock it with keys that nobody received. Later
      // entries do not depend on either: they would have made its commit index durable.
      if (!payload || operationOf(payload)) continue;
      logTimeMs = Math.max(logTimeMs, payload.logTimeMs);
      for (const { key, value } of payload.writes) writes.set(key, value);
    }
  }
  return last && { index: last.index, term: last.term, logTimeMs, writes };
}
