import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import type { Outcome } from "#storage/consensus.ts";
import { decodePayload, encodePayload } from "#storage/entry-payload.ts";
import {
  type MembershipRequest,
  MembershipService,
  type MembershipServiceOptions,
} from "#storage/replicated/membership-service.ts";
import { StateMachine } from "#storage/state/state-machine.ts";
import { storeOf } from "#test/simulation/node/simulated-state-port.ts";
import { SimulatedStateStore } from "#test/simulation/node/simulated-state-store.ts";
import { entriesFrom } from "#test/small-log.ts";

const APPENDED = {
  kind: "appended",
  term: 2,
  firstIndex: 7,
  lastIndex: 7,
} as const;

async function aService(options: Partial<MembershipServiceOptions> = {}) {
  const machine = await StateMachine.open(storeOf(new SimulatedStateStore()));
  const service = new MembershipService({
    propose: () => APPENDED,
    machine: () => machine,
    isOpen: () => true,
    logTimeMs: () => 0,
    sealEpoch: () => 1,
    nowMs: () => 0,
    doubtMs: () => 100,
    ...options,
  });
  const outcomes: Outcome["kind"][] = [];
  const propose = (changes: Partial<MembershipRequest> = {}): void => {
    const checks = [{ key: "member/2", version: 0 }];
    const request = {
      transition: "auto",
      steps: [],
      payload: EMPTY_BYTES,
      checks,
      epoch: 1,
      membersIndex: 0,
    } as const;
    service.propose({ ...request, ...changes }, ({ kind }) => outcomes.push(kind));
  };
  return { service, propose, outcomes };
}

test("a membership change needs an open leader, the current seal epoch and current versions", async () => {
  for (const [options, changes, kind] of [
    [{ isOpen: () => false }, {}, "not-leader"],
    [{}, { epoch: 0 }, "busy"],
    [{}, { checks: [{ key: "member/2", version: 3 }] }, "conflict"],
    [{ propose: () => ({ kind: "dropped", reason: "transfer" }) as const }, {}, "not-leader"],
    [
      { propose: () => ({ kind: "dropped", reason: "change-refused", detail: "joint" }) as const },
      {},
      "busy",
    ],
    [{ propose: () => ({ kind: "dropped", reason: "uncommitted-limit" }) as const }, {}, "busy"],
  ] as const) {
    const { propose, outcomes } = await aService(options);
    propose(changes);
    assert.deepEqual(outcomes, [kind]);
  }
});

test("a change that was decided before the last one was applied is rejected", async () => {
  const { service, propose, outcomes } = await aService();
  service.visible(entriesFrom(5, 2, [""]).map((entry) => ({ ...entry, kind: "conf-change" })));
  service.visible(entriesFrom(6, 2, [""]));
  propose({ membersIndex: 4 });
  propose({ membersIndex: 5 });
  service.visible(entriesFrom(7, 2, [""]));
  service.applied();
  assert.deepEqual(outcomes, ["busy", "committed"]);
});

test("one change runs at a time, and succeeds only when its own entry is applied", async () => {
  for (const [index, term, kind] of [
    [7, 2, "committed"],
    [7, 3, "not-leader"],
    [6, 2, "busy"],
  ] as const) {
    const { service, propose, outcomes } = await aService();
    propose();
    service.visible(entriesFrom(index, term, [""]));
    service.applied();
    propose();
    assert.deepEqual(outcomes, [kind]);
  }
});

test("the outcome becomes unknown a fixed time after leadership was first lost", async () => {
  let nowMs = 0;
  const { service, propose, outcomes } = await aService({ nowMs: () => nowMs });
  propose();
  for (nowMs of [1000, 1099, 1100]) {
    service.tick();
    service.doubt();
    assert.deepEqual(outcomes, nowMs < 1100 ? [] : ["unknown"]);
  }
});

test("the writes of a membership change carry the leader's log time", async () => {
  const times: number[] = [];
  const { propose } = await aService({
    logTimeMs: () => 5000,
    propose: ({ context }) => {
      times.push(decodePayload(context).logTimeMs);
      return APPENDED;
    },
  });
  propose({ payload: encodePayload({ origin: 1, sequence: 1, sentAtMs: 0 }, []) });
  assert.deepEqual(times, [5000]);
});
