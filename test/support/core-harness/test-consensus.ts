// Consensus of a single voter with the real state machine and leader checks. It applies one batch of entries in each
// turn, and proposals are encoded as on the wire. Tests ask for faults by name.
import { type Check, type Consensus, type Outcome, type Proposal, proposalName } from "#storage/consensus.ts";
import { decodePayload, stampLogTime } from "#storage/entry-payload.ts";
import { isAnnounced } from "#storage/key-areas.ts";
import { ProposalBatch, readProposals } from "#storage/proposal-codec.ts";
import type { ChangeRingWriter } from "#storage/shared/change-ring.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import { LeaderChecks } from "#storage/state/leader-checks.ts";
import type { CommittedEntry, StateMachine } from "#storage/state/state-machine.ts";
import type { TestClock } from "./test-clock.ts";
import type { Turns } from "./turns.ts";

const MAX_ENTRY_BYTES = 8 * 1024 * 1024;
const NEVER = new Promise<Outcome>(() => {});

interface Offered {
  name: string;
  checks: readonly Check[];
  keys: readonly string[];
  payload: Uint8Array;
  respond(outcome: Outcome): void;
}

export interface TestConsensusOptions {
  machine: StateMachine;
  status: NodeStatus;
  ring: ChangeRingWriter;
  clock: TestClock;
  turns: Turns;
}

export class TestConsensus implements Consensus {
  readonly #options: TestConsensusOptions;
  readonly #checks: LeaderChecks<Offered>;
  readonly #accepted: Offered[] = [];
  readonly #watchers: ((proposal: Proposal) => Outcome | undefined)[] = [];
  #isDead = false;
  #isHeld = false;
  #isLeaving = false;

  constructor(options: TestConsensusOptions) {
    this.#options = options;
    this.#checks = new LeaderChecks((key) => options.machine.versionOf(key));
    options.turns.onTurn(() => this.#turn());
  }

  /** Number of proposals that were accepted but not applied. */
  get pending(): number {
    return this.#accepted.length;
  }

  get parked(): number {
    return this.#checks.parked;
  }

  propose(proposal: Proposal): Promise<Outcome> {
    if (this.#isDead) return NEVER;
    if (this.#isLeaving) return Promise.resolve({ kind: "not-leader" });
    for (const watcher of this.#watchers) {
      const outcome = watcher(proposal);
      if (outcome) return Promise.resolve(outcome);
    }
    const { status, turns } = this.#options;
    if (!status.isOpenLeader) return Promise.resolve({ kind: "not-leader" });
    if (proposal.epoch !== status.get("sealEpoch")) {
      return Promise.resolve({ kind: "busy", reason: "sealed meanwhile" });
    }
    return turns.during(this.#offer(proposal));
  }

  readGate(): boolean {
    return this.#options.status.isOpenLeader;
  }

  followerGate(): boolean {
    return !this.#isDead;
  }

  /** Intercepts every proposal and may answer it. @returns a function that stops this */
  intercept(watcher: (proposal: Proposal) => Outcome | undefined): () => void {
    this.#watchers.push(watcher);
    return () => {
      this.#watchers.splice(this.#watchers.indexOf(watcher), 1);
    };
  }

  /** The next `count` proposals are not executed. */
  rejectNext(count: number, outcome: Outcome): void {
    let left = count;
    const stop = this.intercept(() => {
      if (--left <= 0) stop();
      return outcome;
    });
  }

  /** Applies nothing until `release`. */
  hold(): void {
    this.#isHeld = true;
  }

  release(): void {
    this.#isHeld = false;
  }

  /** Like kill -9: loses everything that was not applied, and answers nothing any more. */
  kill(): void {
    this.#isDead = true;
    this.#accepted.length = 0;
    this.#options.turns.halt();
  }

  /**
   * Loses leadership. Waiting proposals are rejected; accepted ones have an unknown outcome and are not executed here.
   */
  stepDown(): void {
    this.#options.status.setRole("follower");
    for (const { candidate } of this.#checks.clear()) candidate.respond({ kind: "not-leader" });
    for (const offered of this.#accepted.splice(0))
      offered.respond({ kind: "unknown", reason: "the leader changed" });
  }

  /** Proposals that are in progress do not hear that they are committed, and no further one is. `stepDownLate` follows. */
  beginToLeave(): void {
    this.#isLeaving = true;
  }

  /** Loses leadership while accepted proposals are still committed, by the next leader. */
  async stepDownLate(): Promise<void> {
    this.beginToLeave();
    await this.#apply(this.#accepted.splice(0));
    this.stepDown();
  }

  #offer(proposal: Proposal): Promise<Outcome> {
    const { machine } = this.#options;
    const recalled = machine.recall(proposal.id);
    if (recalled.kind === "executed") {
      return Promise.resolve({ kind: "committed", version: machine.versionAt(recalled.index) });
    }
    if (recalled.kind === "forgotten") {
      return Promise.resolve({ kind: "unknown", reason: "it was sent too long ago" });
    }
    return new Promise((resolve) => this.#encode(proposal, resolve));
  }

  #encode(proposal: Proposal, respond: (outcome: Outcome) => void): void {
    const batch = new ProposalBatch();
    const bytes = batch.add(1, proposal, MAX_ENTRY_BYTES);
    if (batch.isEmpty) throw new RangeError(`an entry of ${bytes} bytes is larger than max_entry_size`);
    for (const { checks, payload } of readProposals(batch.take())) {
      const keys = decodePayload(payload).writes.map((write) => write.key);
      this.#evaluate({ name: proposalName(proposal.id), checks, keys, payload, respond });
    }
  }

  #evaluate(offered: Offered): void {
    const verdict = this.#checks.offer(offered, this.#options.clock.monotonicMs());
    if (verdict.kind === "conflict") offered.respond(verdict);
    if (verdict.kind === "accept") this.#accepted.push(offered);
  }

  async #turn(): Promise<void> {
    if (this.#isDead) return;
    const { clock } = this.#options;
    if (!this.#isHeld && this.#accepted.length > 0) await this.#apply(this.#accepted.splice(0));
    const nowMs = clock.monotonicMs();
    for (const { candidate, key } of this.#checks.expire(nowMs)) candidate.respond({ kind: "conflict", key });
    for (const offered of this.#checks.takeReady(nowMs)) this.#evaluate(offered);
  }

  async #apply(batch: readonly Offered[]): Promise<void> {
    const { machine, status, ring, clock } = this.#options;
    const from = machine.applied.index;
    const entries = batch.map(({ payload }, at): CommittedEntry => {
      stampLogTime(payload, clock.logTimeMs());
      return { index: from + at + 1, term: status.get("term"), data: payload };
    });
    const changed = await machine.apply(entries);
    for (const key of changed) if (isAnnounced(key)) ring.append(key);
    ring.publish();
    status.set("expiring", machine.applied.expiring);
    status.set("appliedIndex", machine.applied.index);
    batch.forEach((offered, at) => {
      const woken = this.#checks.settle(offered.keys, clock.monotonicMs());
      offered.respond(
        this.#isLeaving
          ? { kind: "unknown", reason: "the leader changed" }
          : { kind: "committed", version: machine.versionAt(from + at + 1) },
      );
      for (const { candidate, key } of woken) candidate.respond({ kind: "conflict", key });
    });
  }
}
