import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_BYTES, utf8 } from "#lib/base/bytes.ts";
import type { Entry } from "#raft/core/entry.ts";
import type { Outcome, Proposal } from "#storage/consensus.ts";
import { ProposalBatch } from "#storage/proposal-codec.ts";
import { NO_OFFSET } from "#storage/replicated/clock-offset.ts";
import { ProposalService, type ProposalServiceOptions } from "#storage/replicated/proposal-service.ts";
import { switchWrite } from "#storage/snapshot/restore-progress.ts";
import { encodeRewind, REWIND_KEY } from "#storage/state/rewind-mark.ts";
import { StateMachine } from "#storage/state/state-machine.ts";
import { storeOf } from "#test/simulation/node/simulated-state-port.ts";
import { SimulatedStateStore } from "#test/simulation/node/simulated-state-store.ts";
import { entriesFrom } from "#test/small-log.ts";

const KEY = "logical/a";
const IF_ABSENT = { checks: [{ key: KEY, version: 0 }] };

/** It leads in term 2, and its next entry is number 2. */
async function aLeader(options: Partial<ProposalServiceOptions> = {}) {
  const machine = await StateMachine.open(storeOf(new SimulatedStateStore()), 64);
  machine.begin(1, 2);
  const log: Entry[] = [];
  const service = new ProposalService({
    propose: (batch) => {
      const firstIndex = log.length + 2;
      log.push(...entriesFrom(firstIndex, 2, batch));
      return { kind: "appended", term: 2, firstIndex, lastIndex: log.length + 1 };
    },
    machine: () => machine,
    logTimeMs: () => 10,
    sealEpoch: () => 1,
    nowMs: () => 0,
    doubtMs: () => 100,
    overload: () => undefined,
    maxPending: 2,
    ...options,
  });
  service.open();
  /** @returns the caller's outcomes as they arrive; a number is the committed version */
  const send = (sequence: number, changes: Partial<Proposal> = {}): (Outcome["kind"] | number)[] => {
    const outcomes: (Outcome["kind"] | number)[] = [];
    const batch = new ProposalBatch();
    const id = { origin: 1, sequence, sentAtMs: 10 };
    batch.add(
      1,
      { epoch: 1, checks: [], writes: [{ key: KEY, value: utf8("value") }], id, ...changes },
      4096,
    );
    service.receive(batch.take(), {
      committed: (_call, version) => outcomes.push(version),
      other: (_call, { kind }) => outcomes.push(kind),
      gate: () => {},
    });
    return outcomes;
  };
  const execute = (entries: readonly Entry[]): void => {
    machine.stage(
      entries.map((entry) => ({ ...entry, data: entry.data.length > 0 ? entry.data : undefined })),
    );
    machine.written();
  };
  const commit = (): void => {
    service.submit();
    const entries = log.filter(({ index }) => index > machine.position);
    execute(entries);
    service.applied(entries);
  };
  return { service, log, send, execute, commit };
}

test("a rejected proposal appends nothing, and leaves nothing that blocks its retry", async () => {
  for (const [options, changes, outcome] of [
    [{}, { term: 1 }, "not-leader"],
    [{}, { epoch: 0 }, "busy"],
    [{}, { checks: [{ key: KEY, version: 1 }] }, "conflict"],
    [{}, { id: { origin: 1, sequence: 1, sentAtMs: 0 } }, "unknown"],
    [{ overload: () => "the disk is full" }, {}, "busy"],
    [{ propose: () => ({ kind: "dropped", reason: "uncommitted-limit" }) as const }, IF_ABSENT, "busy"],
    [
      { propose: () => ({ kind: "dropped", reason: "transfer" }) as const },
      { writes: [switchWrite("ab")] },
      "not-leader",
    ],
  ] as const) {
    const { log, send, commit } = await aLeader(options);
    for (let attempt = 0; attempt < 2; attempt++) {
      const outcomes = send(1, changes);
      commit();
      assert.deepEqual([outcomes, log], [[outcome], []]);
    }
  }
});

test("a proposal that is sent again is executed once, and every caller gets its version", async () => {
  const { log, send, commit } = await aLeader();
  const outcomes = [send(1, { term: 2 }), send(1)];
  commit();
  assert.deepEqual([...outcomes, send(1), log.length], [[2], [2], [2], 1]);
});

test("writes are rejected while too many are pending, or while a restore is", async () => {
  for (const [first, expected] of [
    [{}, [[2], [3], ["busy"], [4]]],
    [{ writes: [switchWrite("ab")] }, [[2], ["busy"], ["busy"], [3]]],
  ] as const) {
    const { service, send, commit } = await aLeader();
    const outcomes = [send(1, first)];
    service.submit();
    assert.equal(service.isSteady, !("writes" in first));
    outcomes.push(send(2), send(3));
    commit();
    outcomes.push(send(4));
    commit();
    assert.deepEqual(outcomes, expected);
  }
});

test("when leadership is lost, only appended proposals wait, until their outcome is unknown", async () => {
  let nowMs = 50;
  const { service, send } = await aLeader({ nowMs: () => nowMs });
  const appended = [send(1), send(1)];
  service.submit();
  const waiting = [send(2, IF_ABSENT), send(3)];
  service.close();
  assert.deepEqual([...waiting, send(4)].flat(), Array(3).fill("not-leader"));
  assert.deepEqual(service.figures, { pending: 0, parked: 0, uncertain: 1 });
  for (nowMs of [149, 150]) {
    service.tick();
    assert.deepEqual(appended.flat(), nowMs < 150 ? [] : ["unknown", "unknown"]);
  }
});

test("a former leader learns the outcome from the entry at the same index, or from a snapshot", async () => {
  for (const source of ["entry", "snapshot"]) {
    for (const isKept of [true, false]) {
      const { service, log, send, execute } = await aLeader();
      const outcomes = [send(1), send(2)];
      service.submit();
      service.close();
      const entries = isKept ? log.slice(0, 1) : entriesFrom(2, 3, [EMPTY_BYTES]);
      execute(entries);
      if (source === "entry") service.applied(entries);
      else service.replaced(2);
      assert.deepEqual([outcomes, service.figures.uncertain], [[[isKept ? 2 : "not-leader"], []], 1], source);
    }
  }
});

test("a decoded payload is reused only for the entry with the proposal's index and term", async () => {
  const { service, log, send } = await aLeader();
  for (const sequence of [7, 8]) {
    send(sequence);
    service.submit();
    log.push(...entriesFrom(log.length + 2, 2, [EMPTY_BYTES]));
  }
  const sequencesIn = (term: number) =>
    [1, 2, 3, 4, 5].map((index) => service.payloadOf(index, term)?.id.sequence ?? 0);
  assert.deepEqual(sequencesIn(2), [0, 7, 0, 8, 0]);
  assert.deepEqual(sequencesIn(3), [0, 0, 0, 0, 0]);
});

test("one of several racing creations commits, and all others get a conflict even if none retries", async () => {
  let nowMs = 0;
  const { service, send, commit } = await aLeader({ nowMs: () => nowMs });
  const outcomes = [1, 2, 3].map((sequence) => send(sequence, IF_ABSENT));
  commit();
  nowMs = 1000;
  service.tick();
  commit();
  assert.deepEqual(outcomes, [[2], ["conflict"], ["conflict"]]);
});

test("a leader is steady, and counts its time in office, only while it is open", async () => {
  let nowMs = 50;
  const { service } = await aLeader({ nowMs: () => nowMs });
  nowMs = 80;
  assert.deepEqual([service.isSteady, service.openForMs], [true, 30]);
  service.close();
  assert.deepEqual([service.isSteady, service.openForMs], [false, 0]);
});

test("a proposal from before a restore set log time back is rejected", async () => {
  const store = new SimulatedStateStore();
  store.write([{ key: REWIND_KEY, value: encodeRewind({ logTimeMs: 5, offset: NO_OFFSET }) }]);
  const machine = await StateMachine.open(storeOf(store), 64);
  const { send } = await aLeader({ machine: () => machine });
  assert.deepEqual([send(1, { id: { origin: 1, sequence: 1, sentAtMs: 60_000 } }), send(2)], [["busy"], []]);
});
