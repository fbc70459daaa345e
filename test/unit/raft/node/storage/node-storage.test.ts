import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_MEMBERSHIP } from "#raft/core/confchange/membership.ts";
import type { Entry } from "#raft/core/entry.ts";
import type { RawNode } from "#raft/core/raw-node.ts";
import type { Status } from "#raft/core/status.ts";
import { NodeStorage } from "#raft/node/storage/node-storage.ts";
import { SlowLog } from "#test/raft-node/slow-log.ts";

const ENTRY_BYTES = 1000;

test("a leader whose disk stalls knows what must reach the others, though the entries have left its memory", () => {
  const storage = new NodeStorage(
    {
      log: new SlowLog(),
      machine: { apply: () => {}, install: () => {}, isWhole: true, markData: () => new Uint8Array(0) },
      start: { applied: 0, membership: EMPTY_MEMBERSHIP, committed: 0 },
      cacheBytes: 2 * ENTRY_BYTES,
      release: () => {},
      onApplied: () => {},
      staged: () => undefined,
    },
    () => ({}) as RawNode,
  );
  const entries = Array.from(
    { length: 5 },
    (_, at): Entry => ({ index: at + 1, term: 1, kind: "data", data: new Uint8Array(ENTRY_BYTES) }),
  );
  const append = {
    entries,
    mustSync: true,
    hardState: undefined,
    snapshot: undefined,
    responses: [],
    acknowledgement: undefined,
  };
  storage.take({ append } as unknown as Parameters<NodeStorage["take"]>[0], 0);
  const status = { committed: 0, lastIndex: 5, uncommittedBytes: 5 * ENTRY_BYTES } as Status;
  assert.equal(storage.nextBytes(status), 5 * ENTRY_BYTES);
});
