// The parts of one node's shared log, over a store that responds immediately and a clock that tests set.
import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import { SeededRandom } from "#lib/base/seeded-random.ts";
import { EMPTY_MEMBERSHIP } from "#raft/core/confchange/membership.ts";
import type { Message } from "#raft/core/message.ts";
import type { PeerBatch } from "#raft/node/ports.ts";
import type { LogUser } from "#storage/ordered-log.ts";
import { CommittedEntries } from "#storage/shared-log/committed-entries.ts";
import { LeaseHolder } from "#storage/shared-log/lease-holder.ts";
import { encodeLease, firstLease, type LeaseRecord } from "#storage/shared-log/lease-record.ts";
import { PeerNotes } from "#storage/shared-log/peer-notes.ts";
import { StoreAccess } from "#storage/shared-log/store-access.ts";
import { StoreLog } from "#storage/shared-log/store-log.ts";
import { recordingLogger } from "../recording-logger.ts";
import { SimulatedStore } from "./simulated-store.ts";

export const LEASE_TIMES = { durationMs: 1000, renewalMs: 250 };
export const MEMBERS = { ...EMPTY_MEMBERSHIP, voters: [1, 2, 3] };
const CLUSTER = { clusterId: "cluster", lineageId: "lineage" };
const TIME = { logTimeMs: 0, isLogTimeWarm: true, wallMs: 0 };

const APPLIES_IMMEDIATELY: LogUser = {
  isWhole: true,
  roleChanged: () => {},
  committed: () => {},
  apply: (_entries, done) => done(),
  applied: () => {},
  install: (_staged, done) => done(),
  readReady: () => {},
  timeNote: () => TIME,
  timeNoteReceived: () => {},
};

/** By default, node 2 holds it in term 5. */
export function aLease(changes: Partial<LeaseRecord> = {}): Uint8Array {
  return encodeLease({
    ...firstLease(CLUSTER, { holder: 2, term: 5, logTimeMs: 0, applied: 10 }),
    ...changes,
  });
}

export function heartbeat(from: number, term: number, commit: number, round = 1): Message {
  return { kind: "heartbeat", from, to: 1, term, commit, round };
}

export function batchOf(message: Message, isEligible = true): PeerBatch {
  return {
    messages: [message],
    note: { ...TIME, isEligible, electionWishMs: 0, electionMs: 0, diskRoom: 0 },
  };
}

/** Node 1 of three, whose last entry is number 10 of term 5. */
export class LogParts {
  nowMs = 0;
  readonly records = new Map<string, Uint8Array>();
  readonly sent: Message[] = [];
  /** The reasons for which it had to stop leading. */
  readonly losses: string[] = [];
  /** As published to request threads. */
  leaseEndMs = 0;
  readonly logger = recordingLogger();
  readonly own = { ...TIME, isEligible: true, isLeaving: false, term: 5, applied: 0, beat: 0 };
  readonly store = Object.assign(
    new SimulatedStore({
      records: this.records,
      random: new SeededRandom(1),
      later: (_ms, run) => queueMicrotask(run),
    }),
    { leaseTimes: LEASE_TIMES },
  );
  readonly access = new StoreAccess({
    type: "simulated",
    store: this.store,
    clock: { wallMs: () => this.nowMs, monotonicMs: () => this.nowMs },
    pause: async (ms) => {
      this.nowMs += ms;
    },
    work: () => {},
    fail: (error) => assert.ifError(error),
    onFault: () => {},
    logger: this.logger,
  });
  readonly entries = new CommittedEntries(
    { index: 10, term: 5, membership: MEMBERS },
    APPLIES_IMMEDIATELY,
    () => {},
  );
  readonly log = new StoreLog(this.store, this.access.writes);
  readonly notes = new PeerNotes(1, { send: (_to, { messages }) => this.sent.push(...messages) }, () => ({
    ...this.own,
  }));
  readonly holder = new LeaseHolder({
    id: 1,
    access: this.access,
    time: () => ({ logTimeMs: this.nowMs }),
    applied: () => this.entries.applied,
    opened: () => undefined,
    lastTerm: () => this.entries.term,
    extended: (endMs) => {
      this.leaseEndMs = endMs;
    },
    lost: (reason) => this.losses.push(reason),
  });

  async acquire(): Promise<this> {
    this.holder.acquire(CLUSTER, () => {});
    await setImmediate();
    return this;
  }

  hear(message: Message, isEligible = true): void {
    this.notes.receive(message.from, batchOf(message, isEligible), this.nowMs);
  }
}
