import assert from "node:assert/strict";
import { test } from "node:test";
import { concatBytes, utf8 } from "#lib/base/bytes.ts";
import type { Verdict } from "#lib/base/ticket-verdict.ts";
import { EventRingReader, EventRingWriter } from "#storage/shared/event-ring.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";
import { isReceiptFor, Receipts } from "#storage/shared/receipts.ts";

/** Node 7 has forwarded a request in term 3, and lost the response. */
function anInquiry() {
  const memory = new SharedArrayBuffer(1032);
  const writer = new EventRingWriter(memory);
  const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
  for (const cell of ["term", "appliedTerm"] as const) status.set(cell, 3);
  const timers: (() => void)[] = [];
  let [tickets, index, isAwaited] = [0, 0, true];
  const receipts = new Receipts({
    self: () => 7,
    ring: new EventRingReader(memory),
    status,
    fillRandom: (bytes) => bytes.fill(++tickets),
    shortly: (callback) => timers.push(callback),
  });
  const ticket = receipts.issue();
  const verdicts: Verdict[] = [];
  receipts.inquire(
    ticket,
    () => isAwaited,
    (verdict) => verdicts.push(verdict),
  );
  const publish = (id: Uint8Array, response: string): void =>
    writer.publish([{ index: ++index, logTimeMs: 0, bytes: concatBytes(id, utf8(response)) }], index);
  const events = {
    begun: () => publish(ticket.id, ""),
    completed: () => publish(ticket.id, "ok"),
    unrelated: () => publish(receipts.issue().id, "other"),
    newTerm: () => status.set("appliedTerm", 4),
    snapshot: () => writer.reset(++index),
    timeout: () => {
      isAwaited = false;
    },
    check: () => timers.shift()?.(),
  };
  return { ticket, events, verdicts, timers };
}

test("a request is declared not committed only after its whole term was searched", () => {
  for (const [steps, verdict] of [
    [["unrelated"], undefined],
    [["begun"], undefined],
    [["begun", "check", "completed"], { kind: "committed", response: utf8("ok") }],
    [["unrelated", "check", "newTerm"], { kind: "not-committed" }],
    [["begun", "check", "newTerm"], { kind: "incomplete" }],
    [["completed", "snapshot", "newTerm"], { kind: "unknown" }],
    [["completed", "snapshot"], { kind: "unknown" }],
    [["timeout"], { kind: "unknown" }],
  ] as const) {
    const { events, verdicts, timers } = anInquiry();
    for (const step of steps) events[step]();
    events.check();
    assert.deepEqual([verdicts, timers.length], verdict ? [[verdict], 0] : [[], 1], steps.join());
  }
});

test("a receipt belongs to the node that issued its ticket", () => {
  const { id } = anInquiry().ticket;
  assert.deepEqual(
    [isReceiptFor(7, id), isReceiptFor(8, id), isReceiptFor(7, id.subarray(0, -1))],
    [true, false, false],
  );
});
