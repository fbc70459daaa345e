import assert from "node:assert/strict";
import { tmpdir } from "node:os";
import { test } from "node:test";
import { ArchiveStaging } from "#backup/archive-staging.ts";
import { SnapshotService } from "#backup/snapshot-service.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { inChunks } from "#test/snapshot-archive.ts";
import { archive as validArchive } from "#test/snapshot-schedules.ts";

const FORCED = { isForced: true, authorizeAgain: () => {} };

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
  await assert.rejects(snapshots.restore(archive, FORCED), /upgrade node2, node3 first/);
});

test("a restore succeeds if the leader changes after the data was replaced", async (t) => {
  const putInPlace = t.mock.fn(async () => {});
  t.mock.method(ArchiveStaging, "begin", async () => ({
    add: async () => {},
    flush: async () => {},
    putInPlace,
  }));
  const run = t.mock.fn(() => Promise.reject(new VaultError("not_executed", "the leader changed")));
  const snapshots = new SnapshotService({
    data: { dataDirectory: tmpdir() } as never,
    thread: { barrier: { isSealed: false }, transactor: { run }, logger: { warn: () => {} } } as never,
    effectsOwner: () => ({ originalDataId: () => undefined }) as never,
    peers: {} as never,
    verifier: { forgeries: 0 },
    membership: { withoutImports: () => [] },
  });
  await snapshots.restore(inChunks(validArchive), FORCED);
  assert.deepEqual([putInPlace.mock.callCount(), run.mock.callCount()], [1, 1]);
});

test("a restore discards its data if the caller loses access while it is replicated", async (t) => {
  const steps: string[] = [];
  const step = (name: string) => async () => void steps.push(name);
  t.mock.method(ArchiveStaging, "begin", async () => ({
    add: async () => {},
    flush: step("flush"),
    putInPlace: step("putInPlace"),
    discard: step("discard"),
  }));
  const snapshots = new SnapshotService({
    data: { dataDirectory: tmpdir() } as never,
    thread: {} as never,
    effectsOwner: () => ({}) as never,
    peers: {} as never,
    verifier: { forgeries: 0 },
    membership: { withoutImports: () => [] },
  });
  const authorizeAgain = (): never => {
    throw new VaultError("permission_denied", "permission denied");
  };
  const restoring = snapshots.restore(inChunks(validArchive), { isForced: true, authorizeAgain });
  await assert.rejects(restoring, /permission denied/);
  assert.deepEqual(steps, ["flush", "discard"]);
});
