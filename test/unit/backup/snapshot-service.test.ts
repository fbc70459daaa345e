import assert from "node:assert/strict";
import { tmpdir } from "node:os";
import { type TestContext, test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { ArchiveSource } from "#backup/archive-source.ts";
import { ArchiveStaging } from "#backup/archive-staging.ts";
import { SnapshotService } from "#backup/snapshot-service.ts";
import { TICKET_KEY, ticketRecord } from "#cluster/membership/restore-ticket.ts";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Write } from "#storage/kv-store.ts";
import { REPLACED_ID_KEY } from "#storage/snapshot/restore-progress.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { fakeFreeBytes } from "#test/fake-free-bytes.ts";
import { inChunks, storedRecord } from "#test/snapshot-archive.ts";
import { archive as validArchive } from "#test/snapshot-schedules.ts";

const barrier = { isSealed: false, withRootKey: () => false };
const peers = { state: { directory: tmpdir() } } as never;
const TIME = { status: { get: () => 0 }, logTimeMs: () => 0 };
const FORCED = { isForced: true, authorizeAgain: () => {} };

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
    thread: { ...TIME, barrier, transactor: { run }, logger: { warn: () => {} } } as never,
    effectsOwner: () => ({ originalDataId: () => undefined }) as never,
    peers,
    delivery: {} as never,
    verifier: { forgeries: 0, genuine: [] },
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
    thread: { barrier } as never,
    effectsOwner: () => ({}) as never,
    peers,
    delivery: {} as never,
    verifier: { forgeries: 0, genuine: [] },
  });
  const authorizeAgain = (): never => {
    throw new VaultError("permission_denied", "permission denied");
  };
  const restoring = snapshots.restore(inChunks(validArchive), { isForced: true, authorizeAgain });
  await assert.rejects(restoring, /permission denied/);
  assert.deepEqual(steps, ["flush", "discard"]);
});

function aService(thread: object, noteRestore = (): void => {}): SnapshotService {
  return new SnapshotService({
    data: { dataDirectory: tmpdir(), record: { nodeId: "n1" } } as never,
    thread: { ...TIME, ...thread } as never,
    effectsOwner: () => ({ originalDataId: () => "data", noteRestore }) as never,
    peers,
    delivery: {} as never,
    verifier: { forgeries: 0, genuine: [] },
  });
}

test("a restore discards its data if the switch is rejected", async (t) => {
  const discard = t.mock.fn(async () => {});
  const putInPlace = () => Promise.reject(new VaultError("not_executed", "the seal has changed"));
  t.mock.method(ArchiveStaging, "begin", async () => ({
    add: async () => {},
    flush: async () => {},
    putInPlace,
    discard,
  }));
  await assert.rejects(aService({ barrier }).restore(inChunks(validArchive), FORCED), /the seal has changed/);
  assert.equal(discard.mock.callCount(), 1);
});

test("a snapshot that cannot fit is rejected before any of it is staged", async (t) => {
  const add = t.mock.fn(async () => {});
  t.mock.method(ArchiveStaging, "begin", async () => ({ add, discard: async () => {} }));
  using _disk = fakeFreeBytes(() => 1024 * 1024);
  await assert.rejects(
    aService({ barrier }).restore(inChunks(validArchive), FORCED),
    /needs 12 MiB more free space/,
  );
  assert.equal(add.mock.callCount(), 0);
});

test("a save completes a pending restore first, so that a copy gets its hold", async (t) => {
  const { node, thread } = await aCore();
  const { transactor } = thread;
  await node.turns.during(
    transactor.run((transaction) => transaction.write(ticketRecord, TICKET_KEY, { number: 1 })),
  );
  const noteRestore = t.mock.fn();
  await node.turns.during(aService({ transactor, store: node.disk.store }, noteRestore).ticket());
  assert.equal(noteRestore.mock.callCount(), 1);
});

for (const hasOwnKey of [true, false])
  test(`the switch names the replaced data only for the cluster's root key: ${hasOwnKey}`, async (t) => {
    const putInPlace = t.mock.fn(async (..._: unknown[]) => {});
    t.mock.method(ArchiveStaging, "begin", async () => ({
      add: async () => {},
      flush: async () => {},
      putInPlace,
    }));
    const thread = { barrier: { isSealed: true, withRootKey: () => hasOwnKey }, logger: { warn: () => {} } };
    await aService(thread).restore(inChunks(validArchive), FORCED);
    const expected = hasOwnKey ? [{ key: REPLACED_ID_KEY, value: utf8("data") }] : [];
    assert.deepEqual(putInPlace.mock.calls[0]?.arguments[1], expected);
  });

test("a restore undoes a clock accident", async (t) => {
  const putInPlace = t.mock.fn(async (_checks: unknown, _writes: readonly Write[]) => {});
  t.mock.method(ArchiveStaging, "begin", async () => ({
    add: async () => {},
    flush: async () => {},
    putInPlace,
  }));
  const cells: Record<string, number> = { clockOffsetMs: 60_000, skippedMs: 60_000, doubtfulMs: 60_000 };
  const thread = {
    status: { get: (cell: string) => cells[cell] ?? 0 },
    logTimeMs: () => 61_000,
    barrier: { isSealed: true, withRootKey: () => false },
    logger: { warn: () => {} },
  };
  await new SnapshotService({
    data: { dataDirectory: tmpdir() } as never,
    thread: thread as never,
    effectsOwner: () => ({}) as never,
    peers,
    delivery: {} as never,
    verifier: { forgeries: 0, genuine: [] },
  }).restore(inChunks(validArchive), FORCED);
  const writes = putInPlace.mock.calls[0]?.arguments[1];
  assert.deepEqual(
    writes?.map(({ value }) => value && JSON.parse(utf8Text(value)).logTimeMs),
    [1000],
  );
});

test("downloads that stall give up their slots", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  let open = 0;
  t.mock.method(ArchiveSource, "open", async () => {
    open++;
    const pages = () => Array.from({ length: 8 }, () => [["logical/a", new Uint8Array(1024 * 1024)]]);
    return { id: "a", index: 1, term: 1, logTimeMs: 0, pages, [Symbol.asyncDispose]: async () => open-- };
  });
  const snapshots = aService({
    barrier,
    cache: { refresh: () => {}, read: () => ({ value: { number: 1 } }) },
    clock: { monotonicMs: () => 0, wallMs: () => 0 },
  });
  await snapshots.save(1);
  await snapshots.save(1);
  await assert.rejects(snapshots.save(1), /already being taken/);
  for (let turns = 0; open > 0 && turns < 100_000; turns++) {
    t.mock.timers.tick(5 * 60_000);
    await nextTurn();
  }
  await (await snapshots.save(1)).cancel();
});

/** Restores without `force` a snapshot whose state was frozen just before `change`. */
async function saveAndRestore(t: TestContext, change: (rootKey: Uint8Array) => unknown): Promise<void> {
  const rootKey = new Uint8Array(32);
  const done = async () => {};
  t.mock.method(ArchiveStaging, "begin", async () => ({
    add: done,
    flush: done,
    putInPlace: done,
    discard: done,
  }));
  t.mock.method(ArchiveSource, "open", async () => {
    change(rootKey);
    return {
      id: "a",
      index: 1,
      term: 1,
      logTimeMs: 0,
      pages: () => [[storedRecord("logical/root/a", utf8("a"))]],
      [Symbol.asyncDispose]: done,
    };
  });
  const snapshots = aService({
    barrier: { isSealed: true, withRootKey: (use: (key: Uint8Array) => unknown) => use(rootKey) },
    cache: { refresh: () => {}, read: () => ({ value: { number: 1 } }) },
    clock: { monotonicMs: () => 0, wallMs: () => 0 },
    logger: { warn: () => {} },
  });
  await snapshots.restore(await snapshots.save(1), { ...FORCED, isForced: false });
}

test("a snapshot under the current root key is restored without force", async (t) => {
  await saveAndRestore(t, () => {});
});

test("a snapshot during which the root key changed needs force", async (t) => {
  await assert.rejects(
    saveAndRestore(t, (rootKey) => rootKey.fill(1)),
    /force/,
  );
});
