// What a node does with its log and its state while sites take over from each other.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as delay, setImmediate as turn } from "node:timers/promises";
import { signed } from "#cluster/membership/lineage/failover-signature.ts";
import { proven } from "#cluster/membership/lineage/lineage.ts";
import type { Halt } from "#cluster/membership/node-file.ts";
import { LineageChanges, type LineageChangesOptions } from "#cluster/repair/lineage-changes.ts";
import type { Lineage } from "#raft/grpc/peer-protocol.ts";
import { type StubHooks, stubRunner } from "#test/repair/stub-runner.ts";

const KEY = new Uint8Array(32).fill(1);
const FIRST: Lineage = { clusterId: "c", lineageId: "first" };
const threads = { cancelPull: () => {} };
const RIVAL = proven(KEY, { ...successor(FIRST, 60), lineageId: "rival" });

/** @param node the dependencies that the test reaches */
async function changesOf<Node extends object>(node: Node & StubHooks, halt?: Halt) {
  const stub = await stubRunner(node, halt);
  const options = {
    clock: { monotonicMs: () => performance.now() },
    pause: (ms: number) => delay(ms),
    discardState: async () => {},
    keepReplacedData: async () => {},
    ...node,
    ...stub,
  };
  return { ...stub, changes: new LineageChanges(options as never as LineageChangesOptions) };
}

test("a node has pledged itself once all that it had received is in its log", async () => {
  const source = { waitingBytes: 100 };
  const node = { source, threads };
  const { changes, status } = await changesOf(node);
  let hasPledged = false;
  const pledging = changes.pledge({ kind: "pledged", pledge: "p" }).then(() => {
    hasPledged = true;
  });
  await turn();
  assert.deepEqual([status.isHalted, hasPledged], [true, false]);
  source.waitingBytes = 0;
  await pledging;
});

test("a halt cancels a running state download", async (t) => {
  const cancelPull = t.mock.fn();
  const node = {
    source: { waitingBytes: 0 },
    threads: { cancelPull },
    drain: turn,
  };
  const { changes } = await changesOf(node);
  await changes.pledge({ kind: "pledged", pledge: "p" });
  assert.equal(cancelPull.mock.callCount(), 1);
});

test("a canceled failover restarts Raft only after the node has stopped", async () => {
  const restore = Promise.withResolvers<void>();
  let runs = 0;
  const node = {
    source: { waitingBytes: 0 },
    threads,
    drain: () => restore.promise,
    run: async () => void runs++,
  };
  const { changes, status } = await changesOf(node);
  const steps = [changes.pledge({ kind: "pledged", pledge: "p" }), changes.withdraw()];
  await turn();
  assert.deepEqual([status.isHalted, runs], [true, 0]);
  restore.resolve();
  await Promise.all(steps);
  assert.deepEqual([status.isHalted, runs], [false, 1]);
});

test("a repeated pledge does not halt the node while the first halt is pending", async () => {
  const restore = Promise.withResolvers<void>();
  let halts = 0;
  const halt = (): Promise<void> => {
    halts++;
    return restore.promise;
  };
  const node = { source: { waitingBytes: 0 }, threads, drain: halt };
  const { changes } = await changesOf(node);
  const pledges = ["p", "q"].map((pledge) => changes.pledge({ kind: "pledged", pledge }));
  await turn();
  assert.equal(halts, 1);
  restore.resolve();
  await Promise.all(pledges);
});

test("a replaced node that restarts replays its log before it saves its data", async () => {
  const replay = Promise.withResolvers<void>();
  const saving = Promise.withResolvers<boolean>();
  let hasReplayed = false;
  const node = {
    cluster: { lineage: successor(FIRST, 70), network: { table: { knowsSuccessors: true } } },
    source: {
      waitingBytes: 0,
      committed: { index: 60, term: 2 },
      dropUncommitted: () => new Promise(() => {}),
    },
    state: { directory: "/absent/own" },
    threads,
    keepReplacedData: async () => saving.resolve(hasReplayed),
    drain: () => replay.promise,
    fail: () => {},
  };
  const { changes } = await changesOf(node, { kind: "follows", former: FIRST });
  changes.begin();
  await turn();
  hasReplayed = true;
  replay.resolve();
  assert.equal(await saving.promise, true);
});

/** Starts a replaced node without lost writes. @returns whether it resumes or waits for the new primary */
async function afterDemotion(knowsSuccessors: boolean, greeting?: Lineage): Promise<string> {
  const next = Promise.withResolvers<string>();
  let looks = 0;
  const table = {
    get knowsSuccessors(): boolean {
      // The failure stops the node's wait.
      if (++looks > 1) throw new Error("waits");
      return knowsSuccessors;
    },
  };
  const node = {
    cluster: { lineage: successor(FIRST, 70), network: { table } },
    source: {
      waitingBytes: 0,
      committed: { index: 60, term: 2 },
      dropUncommitted: () => new Promise(() => next.resolve("resumes")),
    },
    state: { directory: "/absent/own", store: { get: () => undefined } },
    barrier: barrierWith(KEY),
    threads,
    fail: (error: Error) => next.resolve(error.message),
    logger: { error: () => {}, warn: () => {} },
  };
  const halt: Halt = { kind: "follows", former: FIRST };
  const { changes } = await changesOf(node, halt);
  changes.begin();
  if (greeting) changes.greeted(greeting);
  return await next.promise;
}

test("a replaced node without lost writes stays halted until it reaches the new primary", async () => {
  assert.deepEqual([await afterDemotion(false), await afterDemotion(true)], ["waits", "resumes"]);
});

test("a replaced node stays halted while it cannot verify a later failover", async () => {
  assert.equal(await afterDemotion(true, successor(successor(FIRST, 70), 90)), "waits");
});

test("a node that restarts with a pending failover replays its log", async (t) => {
  const halt = t.mock.fn(async () => {});
  const logger = { warn: () => {} };
  const node = { source: { waitingBytes: 0 }, threads, drain: halt, logger };
  const { changes } = await changesOf(node, { kind: "pledged", pledge: "p" });
  changes.begin();
  await turn();
  assert.equal(halt.mock.callCount(), 1);
});

test("a state of a lineage that was replaced during the download is not taken", async () => {
  const key = new Uint8Array(32).fill(1);
  const first: Lineage = { clusterId: "c", lineageId: "first" };
  const north = successor(first, 70);
  const south = proven(key, successor(north, 90));
  const asked: string[] = [];
  const adopted: string[] = [];
  const { promise: follows, resolve: run } = Promise.withResolvers<void>();
  const cluster = {
    lineage: north,
    belongTo: (lineage: Lineage) => {
      cluster.lineage = lineage;
    },
    snapshotRequest: () => ({ ids: cluster.lineage }),
    network: {
      table: { peers: [1], knowsSuccessors: true },
      view: () => ({ isConnected: true }),
      restart: () => {},
      setSuperseded: () => {},
    },
  };
  const state = {
    directory: "/absent/own",
    store: { get: () => undefined },
    adopt: async (directory: string) => {
      adopted.push(directory);
      state.directory = directory;
    },
  };
  const { changes } = await changesOf(
    {
      cluster,
      state,
      source: {
        committed: { index: 99, term: 2 },
        waitingBytes: 0,
        renewLog: async () => {},
      },
      threads: {
        ...threads,
        recordLineage: async () => {},
        pullState: async ({ ids }: { ids: Lineage }) => {
          asked.push(ids.lineageId);
          if (asked.length === 1) changes.greeted(south);
          return { directory: `/absent/state-of-${ids.lineageId}` };
        },
      },
      barrier: barrierWith(key),
      run: async () => run(),
      fail: assert.fail,
      logger: { info: () => {}, warn: () => {} },
    },
    { kind: "follows", former: first },
  );
  changes.begin();
  await follows;
  assert.deepEqual(asked, ["after first", "after after first"]);
  assert.deepEqual(adopted, ["/absent/state-of-after after first"]);
});

test("a replaced node reports that its lost writes are not listed while its halt waits for disk space", async () => {
  const node = {
    cluster: { lineage: FIRST, belongTo: () => {}, network: { restart: () => {}, setSuperseded: () => {} } },
    state: { store: { get: () => undefined } },
    threads,
    barrier: barrierWith(KEY),
    drain: () => new Promise(() => {}),
    logger: { warn: () => {} },
  };
  const { changes, status } = await changesOf(node);
  changes.greeted(RIVAL);
  assert.equal(status.get("lostWritesPending"), 1);
});

test("a replaced node notifies its site while its halt waits for disk space", async (t) => {
  const restart = t.mock.fn();
  const node = {
    cluster: { lineage: FIRST, belongTo: () => {}, network: { restart, setSuperseded: () => {} } },
    state: { store: { get: () => undefined } },
    threads,
    barrier: barrierWith(KEY),
    drain: () => new Promise(() => {}),
    fail: assert.fail,
    logger: { warn: () => {} },
  };
  const { changes } = await changesOf(node);
  changes.greeted(RIVAL);
  await turn();
  assert.equal(restart.mock.callCount(), 1);
});

/** A node of lineage `own` that records its halts and errors. */
async function nodeOf(own: Lineage, halt: Halt | undefined) {
  const recorded: unknown[] = [];
  const errors: string[] = [];
  const options = {
    cluster: { lineage: own, belongTo: () => {} },
    state: { store: { get: () => undefined } },
    source: { waitingBytes: 0 },
    threads: { ...threads, recordLineage: async (record: unknown) => void recorded.push(record) },
    barrier: barrierWith(KEY),
    run: async () => assert.fail("it serves again"),
    fail: assert.fail,
    logger: { error: (message: string) => errors.push(message) },
  };
  return { ...(await changesOf(options, halt)), recorded, errors };
}

test("a rival's next greeting does not undo the pledge that resolves the conflict", async () => {
  const { changes, lifecycle, recorded } = await nodeOf(successor(FIRST, 70), {
    kind: "rival",
    rival: RIVAL,
  });
  await changes.pledge({ kind: "pledged", pledge: "p", rival: RIVAL });
  changes.greeted(RIVAL);
  await turn();
  assert.deepEqual([lifecycle.halt?.kind, recorded], ["pledged", []]);
});

test("canceling that failover leaves the node stopped", async () => {
  const { changes, lifecycle } = await nodeOf(successor(FIRST, 70), {
    kind: "pledged",
    pledge: "p",
    rival: RIVAL,
  });
  await changes.withdraw();
  assert.equal(lifecycle.halt?.kind, "rival");
});

test("a rival's greeting does not erase the epoch of the data that a node has yet to replace", async () => {
  const { changes, lifecycle, recorded } = await nodeOf(successor(FIRST, 70), {
    kind: "follows",
    former: FIRST,
  });
  changes.greeted(RIVAL);
  await turn();
  assert.deepEqual([lifecycle.halt?.kind, recorded], ["follows", []]);
});

test("a node that has yet to replace its data rejects a failover to its site", async () => {
  const { changes } = await nodeOf(successor(FIRST, 70), { kind: "follows", former: FIRST });
  await assert.rejects(changes.pledge({ kind: "pledged", pledge: "p" }), /becoming its DR secondary/);
});

test("a node that was replaced after its pledge does not become the leader", async () => {
  const { changes } = await nodeOf(successor(FIRST, 70), { kind: "follows", former: FIRST });
  await assert.rejects(changes.lead(RIVAL, ""), /becoming its DR secondary/);
});

test("a failover that cannot be verified stops nothing, and is logged once and reported", async () => {
  const { changes, status, errors } = await nodeOf(FIRST, undefined);
  const forged = proven(new Uint8Array(32).fill(9), successor(FIRST, 70));
  changes.greeted(forged);
  changes.greeted(forged);
  assert.deepEqual([status.isHalted, changes.hasUnverifiedFailover, errors.length], [false, true, 1]);
});

test("a node that stored a failover without its signature learns it", async () => {
  const { changes, recorded } = await nodeOf(proven(KEY, successor(FIRST, 70)), undefined);
  const lineage = signed({ rootKey: KEY, firstKey: KEY }, successor(FIRST, 70));
  changes.greeted(lineage);
  assert.deepEqual(recorded, [{ cluster: lineage }]);
});

function barrierWith(key: Uint8Array) {
  const withKey = <T>(use: (key: Uint8Array) => T): T => use(key);
  return { withRootKey: withKey, withFirstKey: withKey };
}

function successor({ clusterId, lineageId, replaced = [] }: Lineage, forkIndex: number): Lineage {
  const end = { id: lineageId, forkIndex, terms: [], atMs: 1, by: "node4" };
  return { clusterId, lineageId: `after ${lineageId}`, replaced: [...replaced, end] };
}
