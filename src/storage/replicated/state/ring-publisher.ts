// Passes the events and receipts of applied entries to the request threads.
import { type EntryEvents, UNANNOUNCED } from "../../shared/event-ring.ts";
import { isReceiptFor } from "../../shared/receipts.ts";
import type { CommittedEntry, StateMachine } from "../../state/state-machine.ts";
import type { ReplicatedNodeOptions } from "../replicated-node-options.ts";

type Rings = Pick<ReplicatedNodeOptions<never>, "id" | "status" | "events" | "receipts">;

/** Readers of the state already see `entries`. */
export function publishToRings(
  rings: Rings,
  entries: readonly CommittedEntry[],
  machine: StateMachine,
): void {
  const events: EntryEvents[] = [];
  const receipts: EntryEvents[] = [];
  for (const { index, payload } of entries) {
    if (!payload) continue;
    const { logTimeMs, receipt } = payload;
    // A replay does not repeat a restore, but must still invalidate the cursors from before it.
    const bytes = index === machine.restoredAt ? UNANNOUNCED : payload.events;
    if (bytes) events.push({ index, logTimeMs, bytes });
    if (receipt && isReceiptFor(rings.id, receipt)) receipts.push({ index, logTimeMs, bytes: receipt });
  }
  rings.events.publish(events, machine.position);
  rings.receipts.publish(receipts, machine.position);
  rings.status.set("appliedTerm", entries.at(-1)?.term ?? 0);
}

/** The state has reached `index` without applying the entries. */
export function resetRings({ status, events, receipts }: Rings, index: number): void {
  status.set("appliedTerm", 0);
  events.reset(index);
  receipts.reset(index);
}
