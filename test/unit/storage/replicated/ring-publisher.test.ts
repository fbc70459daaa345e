import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "#lib/base/bytes.ts";
import { publishToRings, resetRings } from "#storage/replicated/state/ring-publisher.ts";
import { EventRingReader, EventRingWriter } from "#storage/shared/event-ring.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";
import { restoredWrite } from "#storage/state/restored-mark.ts";
import { StateMachine } from "#storage/state/state-machine.ts";
import { storeOf } from "#test/simulation/node/simulated-state-port.ts";
import { SimulatedStateStore } from "#test/simulation/node/simulated-state-store.ts";

const receiptFor = (node: number): Uint8Array => new Uint8Array(20).with(7, node);

/** What the request threads of node 7 read from the start of each ring. */
async function published(restoredAt: number) {
  const store = new SimulatedStateStore();
  store.write([restoredWrite(restoredAt)]);
  const [events, receipts] = [new SharedArrayBuffer(1024), new SharedArrayBuffer(1024)];
  const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
  const entries = [{ events: utf8("event") }, { receipt: receiptFor(7) }, { receipt: receiptFor(8) }].map(
    (parts, at) => {
      const payload = { id: { origin: 1, sequence: at, sentAtMs: 1 }, logTimeMs: 50, writes: [], ...parts };
      return { index: at + 1, term: 1, data: undefined, payload };
    },
  );
  const rings = {
    id: 7,
    status,
    events: new EventRingWriter(events),
    receipts: new EventRingWriter(receipts),
  };
  publishToRings(rings, entries, await StateMachine.open(storeOf(store)));
  const read = (memory: SharedArrayBuffer) => new EventRingReader(memory).read(0, 1024)?.entries;
  return { events: read(events), receipts: read(receipts) };
}

test("a node publishes all events, and only its own receipts", async () => {
  assert.deepEqual(await published(0), {
    events: [{ index: 1, logTimeMs: 50, bytes: utf8("event") }],
    receipts: [{ index: 2, logTimeMs: 50, bytes: receiptFor(7) }],
  });
});

test("a replayed restore invalidates the event cursors from before it", async () => {
  assert.equal((await published(2)).events, undefined);
});

test("after a state transfer, a missing receipt does not declare a forwarded write not committed", () => {
  const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
  const [events, receipts] = [new SharedArrayBuffer(1024), new SharedArrayBuffer(1024)];
  status.set("appliedTerm", 9);
  resetRings(
    { id: 7, status, events: new EventRingWriter(events), receipts: new EventRingWriter(receipts) },
    5,
  );
  assert.deepEqual([status.get("appliedTerm"), new EventRingReader(receipts).holds(0)], [0, false]);
});
