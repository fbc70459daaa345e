// A repair and a DR failover both take a node out of Raft and change its data, so one waits for the other.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as turn } from "node:timers/promises";
import { proven } from "#cluster/membership/lineage/lineage.ts";
import type { Halt } from "#cluster/membership/node-file.ts";
import { LineageChanges, type LineageChangesOptions } from "#cluster/repair/lineage-changes.ts";
import { type FetchedState, StateRepair } from "#cluster/repair/state-repair.ts";
import { EMPTY_MEMBERSHIP } from "#raft/core/confchange/membership.ts";
import type { Lineage } from "#raft/grpc/peer-protocol.ts";
import { StateDamageError } from "#storage/storage-errors.ts";
import { type StubHooks, stubRunner } from "#test/repair/stub-runner.ts";

const KEY = new Uint8Array(32).fill(1);
const FIRST: Lineage = { clusterId: "c", lineageId: "first" };
const FORK = { id: "first", forkIndex: 70, terms: [], atMs: 1, by: "node4" };
const SUCCESSOR = proven(KEY, { clusterId: "c", lineageId: "second", replaced: [FORK] });
const PLEDGED: Halt = { kind: "pledged", pledge: "p" };

/** A voter of the first lineage, with the real repair and failover steps. The test controls downloads and time. */
async function member(hooks: StubHooks = {}, halt?: Halt) {
  const stub = await stubRunner(hooks, halt);
  const { status, calls } = stub;
  status.set("votersBeside", 2);
  const download = Promise.withResolvers<FetchedState>();
  const pauses: (() => void)[] = [];
  const errors: string[] = [];
  const failures: unknown[] = [];
  const fail = (error: unknown) => failures.push(error);
  const logger = { error: (message: string) => errors.push(message), warn: () => {}, info: () => {} };
  const fetch = (): Promise<FetchedState> => {
    calls.push("fetch");
    return download.promise;
  };
  const repair = new StateRepair({
    ...{ ...stub, fail, logger },
    peers: {
      sources: () => [{ nodeId: "peer", fetch }],
      matches: () => [],
      reconnect: () => calls.push("reconnect"),
    },
    log: { firstIndex: 1, settle: async () => {}, continueFrom: async () => {} },
    state: { explain: (error) => error, noteDamage: () => {} },
    repaired: () => {},
    clock: { monotonicMs: () => 0 },
    pause: () => new Promise((resolve) => pauses.push(resolve)),
  });
  const withKey = <T>(use: (key: Uint8Array) => T): T => use(KEY);
  const network = { restart: () => {}, setSuperseded: () => {}, table: { knowsSuccessors: true } };
  const cluster = {
    lineage: FIRST,
    network,
    belongTo: (lineage: Lineage) => {
      cluster.lineage = lineage;
    },
  };
  const lineages = new LineageChanges({
    ...{ ...stub, fail, logger, cluster },
    source: { waitingBytes: 0, committed: { index: 60, term: 2 }, dropUncommitted: async () => {} },
    state: { directory: "/absent/own", store: { get: () => undefined } },
    threads: { cancelPull: () => {}, recordLineage: async () => {} },
    clock: { monotonicMs: () => 0 },
    pause: () => turn(),
    keepReplacedData: async () => {},
    barrier: { withRootKey: withKey, withFirstKey: withKey },
  } as never as LineageChangesOptions);
  const adopt = async (): Promise<void> => status.set("stateDamaged", 0);
  return {
    ...{ ...stub, repair, lineages, cluster, errors, failures },
    async completeDownload(): Promise<void> {
      download.resolve({ snapshot: { index: 50, term: 2, membership: EMPTY_MEMBERSHIP }, adopt });
      await turn();
    },
    async passTime(): Promise<void> {
      for (const resume of pauses.splice(0)) resume();
      await turn();
    },
  };
}

for (const mode of ["handing-over", "repairing"]) {
  test(`a node that is ${mode} rejects a pledge, and accepts it after the repair`, async () => {
    let isLeader = mode === "handing-over";
    const node = await member({ isLeader: () => isLeader });
    node.repair.reported("damage");
    await turn();
    await assert.rejects(node.lineages.pledge(PLEDGED), { code: "not_executed", message: /repairing/ });
    assert.deepEqual([node.lifecycle.mode.kind, node.status.isHalted], [mode, false]);
    isLeader = false;
    await node.passTime();
    await node.completeDownload();
    await node.lineages.pledge(PLEDGED);
    assert.deepEqual(node.calls, ["start 1", "abandon 1", "fetch", "start 2", "reconnect", "close 2"]);
  });
}

test("a repairing node follows another site's failover only when it is greeted again", async () => {
  const node = await member();
  node.repair.reported("damage");
  node.lineages.greeted(SUCCESSOR);
  assert.deepEqual([node.cluster.lineage, node.status.isReplaced], [FIRST, false]);
  await node.completeDownload();
  assert.equal(node.calls.at(-1), "reconnect");
  node.lineages.greeted(SUCCESSOR);
  assert.deepEqual([node.cluster.lineage, node.status.isReplaced], [SUCCESSOR, true]);
});

test("a pledged node still sends its state, since the failover waits for a peer's repair", async () => {
  const halts: Halt[] = [PLEDGED, { kind: "leads", changes: "" }, { kind: "follows", former: FIRST }];
  const nodes = await Promise.all(halts.map((halt) => member({}, halt)));
  assert.deepEqual(
    nodes.map(({ lifecycle }) => lifecycle.maySendState),
    [true, false, false],
  );
});

test("damage that a pledged node finds is repaired when the failover is canceled", async () => {
  const node = await member();
  await node.lineages.pledge(PLEDGED);
  node.repair.reported("damage");
  await node.passTime();
  assert.deepEqual([node.lifecycle.mode.kind, node.status.get("stateDamaged")], ["halted", 1]);
  assert.deepEqual(node.errors, [
    "the state is damaged: this node repairs it when the DR failover has ended",
  ]);
  await node.lineages.withdraw();
  await node.passTime();
  await node.completeDownload();
  assert.deepEqual(node.calls.slice(1), ["close 1", "start 2", "abandon 2", "fetch", "start 3", "reconnect"]);
});

test("damage that a replaced node finds is repaired once it follows the new primary", async () => {
  const drained = Promise.withResolvers<void>();
  const node = await member({ drain: () => drained.promise });
  node.lineages.greeted(SUCCESSOR);
  node.repair.reported("damage");
  await node.passTime();
  assert.equal(node.lifecycle.mode.kind, "halting");
  drained.resolve();
  await turn();
  await node.passTime();
  assert.deepEqual([node.lifecycle.mode.kind, node.cluster.lineage], ["repairing", SUCCESSOR]);
});

test("no repair starts between the end of a halt and the start of the new node", async () => {
  const recovered = Promise.withResolvers<void>();
  const node = await member({ recover: () => recovered.promise }, PLEDGED);
  const withdrawing = node.lineages.withdraw();
  await turn();
  node.repair.reported("damage");
  await turn();
  assert.deepEqual(node.calls, []);
  recovered.resolve();
  await withdrawing;
  await node.passTime();
  assert.deepEqual(node.calls, ["start 2", "abandon 2", "fetch"]);
});

test("damage that interrupts a halted node, or its start, is not repaired", async () => {
  const node = await member({}, PLEDGED);
  const damage = new StateDamageError("damage");
  assert.equal(node.repair.interrupted(damage), false);
  await assert.rejects(
    node.repair.atStart(() => Promise.reject(damage)),
    damage,
  );
});

test("a node that cannot rejoin after a halt exits, so that its next start repairs it", async () => {
  const damage = new StateDamageError("damage");
  const node = await member({ recover: () => Promise.reject(damage) }, PLEDGED);
  await node.lineages.withdraw();
  assert.deepEqual(node.failures, [damage]);
});

test("a shutdown during a repair leaves the state as it is", async () => {
  const node = await member();
  node.repair.reported("damage");
  await turn();
  await node.runner.close();
  await node.completeDownload();
  assert.deepEqual([node.calls, node.status.get("stateDamaged")], [["start 1", "abandon 1", "fetch"], 1]);
});
