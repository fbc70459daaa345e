import assert from "node:assert/strict";
import { test } from "node:test";
import { SnapshotService } from "#backup/snapshot-service.ts";

test("nothing is restored while a member could not apply it: it would end, or keep other data than the others", async () => {
  const snapshots = new SnapshotService({
    // Nothing is read or proposed.
    data: {} as never,
    thread: {} as never,
    effectsOwner: () => ({}) as never,
    peers: {} as never,
    verifier: { forgeries: 0 },
    membership: { withoutImports: () => ["node2", "node3"] },
  });
  const archive = (async function* () {
    yield await Promise.reject<Uint8Array>(new Error("the archive was read"));
  })();
  await assert.rejects(snapshots.restore(archive, { isForced: true }), /upgrade node2, node3 first/);
});
