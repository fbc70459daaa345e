// Replicated nodes on an in-memory shared log, with a clock that the test advances.
import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import { utf8Text } from "#lib/base/bytes.ts";
import { SeededRandom } from "#lib/base/seeded-random.ts";
import { EMPTY_MEMBERSHIP } from "#raft/core/confchange/membership.ts";
import { LogClock } from "#storage/replicated/log-clock.ts";
import { ReplicatedNode } from "#storage/replicated/replicated-node.ts";
import { DEFAULT_NODE_LIMITS } from "#storage/replicated/replicated-node-options.ts";
import { ChangeRingReader, ChangeRingWriter } from "#storage/shared/change-ring.ts";
import { EventRingWriter } from "#storage/shared/event-ring.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";
import type { StateWrite } from "#storage/state/applied-state.ts";
import { StateMachine } from "#storage/state/state-machine.ts";
import { decodeStored } from "#storage/state/stored-value.ts";
import { type SharedList, SharedLog } from "#test/shared-log.ts";
import { SimulatedStatePort, storeOf } from "#test/simulation/node/simulated-state-port.ts";
import { SimulatedStateStore } from "#test/simulation/node/simulated-state-store.ts";

const RING_BYTES = 64 * 1024 + 8;
export const KEY = "settings/greeting";
export const MEMBERSHIP = { ...EMPTY_MEMBERSHIP, voters: [1, 2] };
let nowMs = 0;

export function advance(ms: number): void {
  nowMs += ms;
}

export async function aNode(
  id: number,
  list: SharedList,
  records: readonly StateWrite[] = [],
  isVerified = true,
) {
  const store = new SimulatedStateStore();
  const opened = await StateMachine.open(storeOf(store));
  store.write([...opened.begin(1, 1), ...records]);
  const machine = await StateMachine.open(storeOf(store));
  const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
  status.set("unsealed", 1);
  const due: (() => void | Promise<void>)[] = [];
  const reports: string[] = [];
  const changeRing = new SharedArrayBuffer(RING_BYTES);
  const clock = { wallMs: () => 1e12 + nowMs, monotonicMs: () => nowMs };
  const node = new ReplicatedNode({
    id,
    clock,
    logClock: new LogClock({ id, clock, status }),
    openLog: (user) => new SharedLog(id, list, user),
    state: new SimulatedStatePort({
      store: () => store,
      replace: () => assert.fail("nothing is replaced"),
      random: new SeededRandom(id),
      slowFactor: () => 1,
      later: (_ms, run) => due.push(run),
      onOperation: () => {},
      recentIds: 64,
    }),
    status,
    changes: new ChangeRingWriter(changeRing),
    events: new EventRingWriter(new SharedArrayBuffer(RING_BYTES)),
    receipts: new EventRingWriter(new SharedArrayBuffer(RING_BYTES)),
    limits: DEFAULT_NODE_LIMITS,
    start: { machine, membership: MEMBERSHIP, isVerified },
    onRole: () => {},
    onSound: () => reports.push("sound"),
    onVerified: () => reports.push("verified"),
  });
  node.start();
  const valueNow = () => {
    const bytes = store.getRaw(KEY);
    return bytes && utf8Text(decodeStored(bytes).value);
  };
  return { node, status, due, reports, valueNow, changes: new ChangeRingReader(changeRing) };
}

export type Running = Awaited<ReturnType<typeof aNode>>;

/** A few turns of both nodes. */
export async function pass(nodes: readonly Running[]): Promise<void> {
  for (let turn = 0; turn < 12; turn++) {
    nowMs += 10;
    for (const { node, due } of nodes) {
      for (const run of due.splice(0)) await run();
      node.tick();
    }
    await setImmediate();
  }
}
