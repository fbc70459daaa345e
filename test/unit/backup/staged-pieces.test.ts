import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import { ArchiveStaging } from "#backup/archive-staging.ts";
import { deleteAbandonedPieces } from "#backup/staged-pieces.ts";
import type { Proposal } from "#storage/consensus.ts";
import { holdLock } from "#storage/disk/in-turn.ts";
import { recordingLogger } from "#test/recording-logger.ts";

/** More than one entry deletes. */
const PIECES = 100;

/** A leader with a staged archive. `intercept` can replace the outcome of a proposal. */
async function aLeader() {
  const records = new Map<string, { value: Uint8Array; version: number }>();
  let version = 0;
  const commit = ({ checks, writes }: Proposal) => {
    const failed = checks.find((check) => (records.get(check.key)?.version ?? 0) !== check.version);
    if (failed) return { kind: "conflict", key: failed.key };
    version++;
    for (const { key, value } of writes)
      if (value) records.set(key, { value, version });
      else records.delete(key);
    return { kind: "committed", version };
  };
  const log: { intercept?: (proposal: Proposal) => object | undefined } = {};
  const needs = {
    barrier: { epoch: 1 },
    store: {
      get: (key: string) => records.get(key),
      keys: async ({ prefix, limit }: { prefix: string; limit: number }) =>
        [...records.keys()].filter((key) => key.startsWith(prefix)).slice(0, limit),
    },
    status: { get: () => 0 },
    delivery: { isPossible: false, allReadPlans: true },
    maxEntryBytes: 513,
    consensus: { propose: async (proposal: Proposal) => log.intercept?.(proposal) ?? commit(proposal) },
    nextId: () => 1,
    monotonicMs: () => 0,
    pause: async () => {},
    logger: recordingLogger(),
  } as never;
  const stage = async (): Promise<ArchiveStaging> => {
    const staging = await ArchiveStaging.begin(needs, "replaced");
    await staging.add(new Uint8Array(PIECES));
    await staging.flush();
    return staging;
  };
  // A lock is released asynchronously.
  const sweep = () => nextTurn().then(() => deleteAbandonedPieces(needs));
  return { records, log, commit, stage, sweep, staging: await stage() };
}

test("a discarded restore leaves no record", async () => {
  const { records, staging } = await aLeader();
  await staging.discard();
  assert.equal(records.size, 0);
});

for (const committed of [0, 1, 2, 3])
  test(`the leader completes a cleanup that was interrupted after ${committed} entries`, async () => {
    const { records, log, staging, sweep } = await aLeader();
    let proposals = 0;
    log.intercept = () => (proposals++ === committed ? { kind: "not-leader" } : undefined);
    await staging.discard();
    assert.notEqual(records.size, 0);
    await sweep();
    assert.equal(records.size, 0);
  });

test("neither the leader nor a superseded restore deletes the pieces of a running one", async () => {
  const { records, staging, stage, sweep } = await aLeader();
  const running = await stage();
  await staging.discard();
  await sweep();
  assert.equal(records.size, PIECES + 2, "with the claim and its plan");
  await running.putInPlace([]);
});

test("a delayed switch is rejected as soon as any of its pieces may be gone", async () => {
  const { log, commit, staging } = await aLeader();
  const outcomes = new Set<string>();
  log.intercept = (delayed) => {
    log.intercept = ({ writes }) => {
      if (writes[0]?.value === undefined) outcomes.add(commit(delayed).kind);
      return undefined;
    };
    return { kind: "unknown", reason: "timeout" };
  };
  await assert.rejects(staging.putInPlace([]), { code: "outcome_unknown" });
  await staging.discard();
  assert.deepEqual([...outcomes], ["conflict"]);
});

test("another thread sees a claim's lock", async () => {
  using _lock = await holdLock("a claim");
  const code = `import(${JSON.stringify(import.meta.resolve("#storage/disk/in-turn.ts"))})
    .then(({ isLockHeld }) => Promise.all(["a claim", "another"].map(isLockHeld)))
    .then((held) => require("node:worker_threads").parentPort.postMessage(held))`;
  assert.deepEqual(await once(new Worker(code, { eval: true }), "message"), [[true, false]]);
});
