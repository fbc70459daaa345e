import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_MEMBERSHIP } from "#raft/core/confchange/membership.ts";
import { CommittedEntries } from "#storage/shared-log/committed-entries.ts";
import { entriesOf } from "#test/raft-core/paper-node.ts";

test("after a state is installed, the last group of the replaced log is forgotten", () => {
  const start = { index: 0, term: 0, membership: EMPTY_MEMBERSHIP };
  const entries = new CommittedEntries(
    start,
    { committed() {}, apply() {}, install() {} } as never,
    () => {},
  );
  entries.add(entriesOf([1, 1]));
  assert.equal(entries.last?.length, 2);
  entries.install({ snapshot: { ...start, index: 9, term: 2 }, discard() {} });
  assert.deepEqual([entries.committed, entries.last], [9, undefined]);
});
