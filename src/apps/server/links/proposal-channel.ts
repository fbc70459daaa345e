import type { MessagePort } from "node:worker_threads";
import { ChurnMap } from "#lib/base/churn-map.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Consensus, Outcome, Proposal } from "#storage/consensus.ts";
import { ProposalBatch } from "#storage/proposal-codec.ts";
import type { OutcomeListener } from "#storage/replicated/pending-proposals.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import { systemClock } from "../system-clock.ts";

/** From a request thread, once a turn of its event loop. */
export interface ProposalMessage {
  /** A ProposalBatch; its buffer is transferred. */
  proposals: Uint8Array | undefined;
  /** The number of a query: does this node lead, and are its reads linearizable from now on? */
  gate: number | undefined;
  /** The same for a follower. */
  followerGate: number | undefined;
}

/** To a request thread, once a turn of the consensus thread. */
export interface OutcomeMessage {
  /** Pairs of call and version. */
  committed?: Float64Array | undefined;
  others?: readonly { call: number; outcome: Outcome }[];
  gates?: readonly { gate: number; isOpen: boolean }[];
}

/**
 * How long a read of a follower waits for its consensus thread, which itself gives up earlier
 * (replicated-node.ts): if that thread hangs, the leader can still serve the read.
 */
const FOLLOWER_WAIT_MS = 1000;
/** A batch of this size is sent immediately, so that both threads work in parallel. */
const PROPOSALS_AT_ONCE = 8;
/** The largest entry that `extraBytes` permits: it is encrypted without yielding, and must fit the log. */
const MAX_EXTENDED_BYTES = 4 * 1024 * 1024;

export function allowedEntryBytes(maxEntryBytes: number, extraBytes: number): number {
  return Math.max(maxEntryBytes, Math.min(maxEntryBytes + extraBytes, MAX_EXTENDED_BYTES));
}

export interface RequestProposalsOptions {
  port: MessagePort;
  status: NodeStatus;
  maxEntryBytes: number;
}

/** The request thread's end: batches a turn's proposals into transferred buffers, and gets outcomes. */
export class RequestProposals implements Consensus {
  readonly #options: RequestProposalsOptions;
  readonly #batch = new ProposalBatch();
  readonly #waiting = new ChurnMap<number, (outcome: Outcome) => void>();
  readonly #gates = new ReadGateQueries();
  readonly #followerGates = new ReadGateQueries(() => FOLLOWER_WAIT_MS + this.#options.status.get("slackMs"));
  #calls = 0;
  /** Proposals in the batch. */
  #held = 0;
  #isFlushDue = false;

  constructor(options: RequestProposalsOptions) {
    this.#options = options;
    options.port.on("message", (message: OutcomeMessage) => this.#receive(message));
  }

  propose(proposal: Proposal): Promise<Outcome> {
    const call = this.#nextCall();
    const { maxEntryBytes } = this.#options;
    const allowed = allowedEntryBytes(maxEntryBytes, proposal.extraBytes ?? 0);
    const bytes = this.#batch.add(call, proposal, allowed);
    if (bytes > allowed) {
      const limit = `the write is too large: its log entry would have ${bytes} bytes; max_entry_size is ${maxEntryBytes}`;
      return Promise.reject(new VaultError("too_large", limit));
    }
    if (++this.#held >= PROPOSALS_AT_ONCE) this.#flush();
    else this.#flushLater();
    return new Promise((resolve) => this.#waiting.set(call, resolve));
  }

  readGate(): MaybePromise<boolean> {
    const { status } = this.#options;
    if (!status.isOpenLeader) return false;
    const leaseEndMs = status.get("leaseEndMs");
    if (leaseEndMs === 0 ? status.get("votersBeside") === 0 : systemClock.monotonicMs() < leaseEndMs)
      return true;
    return this.#gates.query(this.#nextQuestion);
  }

  followerGate(): MaybePromise<boolean> {
    return this.#options.status.get("leader") !== 0 && this.#followerGates.query(this.#nextQuestion);
  }

  readonly #nextQuestion = (): number => {
    this.#flushLater();
    return this.#nextCall();
  };

  #nextCall(): number {
    this.#calls = (this.#calls + 1) >>> 0;
    return this.#calls;
  }

  #flushLater(): void {
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    setImmediate(() => this.#flush());
  }

  #flush(): void {
    this.#held = 0;
    this.#isFlushDue = false;
    const gate = this.#gates.take();
    const followerGate = this.#followerGates.take();
    if (this.#batch.isEmpty && gate === undefined && followerGate === undefined) return;
    const proposals = this.#batch.isEmpty ? undefined : this.#batch.take();
    const message: ProposalMessage = { proposals, gate, followerGate };
    this.#options.port.postMessage(message, proposals ? [proposals.buffer as ArrayBuffer] : []);
  }

  #receive(message: OutcomeMessage): void {
    const { committed, others, gates } = message;
    for (let at = 0; at + 1 < (committed?.length ?? 0); at += 2) {
      this.#settle(committed?.[at] ?? 0, { kind: "committed", version: committed?.[at + 1] ?? 0 });
    }
    for (const { call, outcome } of others ?? []) this.#settle(call, outcome);
    for (const { gate, isOpen } of gates ?? []) {
      this.#gates.responded(gate, isOpen);
      this.#followerGates.responded(gate, isOpen);
    }
  }

  #settle(call: number, outcome: Outcome): void {
    const resolve = this.#waiting.get(call);
    this.#waiting.delete(call);
    resolve?.(outcome);
  }
}

/** The consensus thread's end of the channel: collects the responses for one request thread. */
export class ProposalResponses implements OutcomeListener {
  readonly port: MessagePort;
  #committed: number[] = [];
  #others: { call: number; outcome: Outcome }[] = [];
  #gates: { gate: number; isOpen: boolean }[] = [];

  constructor(port: MessagePort) {
    this.port = port;
  }

  committed(call: number, version: number): void {
    this.#committed.push(call, version);
  }

  other(call: number, outcome: Outcome): void {
    this.#others.push({ call, outcome });
  }

  gate(gate: number, isOpen: boolean): void {
    this.#gates.push({ gate, isOpen });
  }

  /** Sends the responses of this turn. */
  flush(): void {
    if (this.#committed.length + this.#others.length + this.#gates.length === 0) return;
    const message: OutcomeMessage = {};
    const transferred: ArrayBuffer[] = [];
    if (this.#committed.length > 0) {
      message.committed = Float64Array.from(this.#committed);
      transferred.push(message.committed.buffer as ArrayBuffer);
    }
    if (this.#others.length > 0) message.others = this.#others;
    if (this.#gates.length > 0) message.gates = this.#gates;
    this.port.postMessage(message, transferred);
    this.#committed = [];
    this.#others = [];
    this.#gates = [];
  }
}

interface Waiting {
  readonly resolve: (isOpen: boolean) => void;
  readonly patience: NodeJS.Timeout | undefined;
}

/** Checks that reads are linearizable. A turn's reads share a query, which also resolves earlier ones. */
class ReadGateQueries {
  readonly #limitMs: (() => number) | undefined;
  readonly #waiting = new Map<number, Waiting>();
  #due: Promise<boolean> | undefined;
  #toAsk: number | undefined;

  /** @param limitMs `false` without a response by then; absent: it waits without a limit */
  constructor(limitMs?: () => number) {
    this.#limitMs = limitMs;
  }

  /** @param begin called once for all reads of the turn: the number of a query that `take` will send */
  query(begin: () => number): Promise<boolean> {
    this.#due ??= this.#begin(begin());
    return this.#due;
  }

  /** Called at the end of the turn. Returns the query to send, if there is one. */
  take(): number | undefined {
    const sent = this.#toAsk;
    this.#due = undefined;
    this.#toAsk = undefined;
    return sent;
  }

  /** Responses to other kinds of queries are ignored. */
  responded(question: number, isOpen: boolean): void {
    if (!this.#waiting.has(question)) return;
    for (const [sent, { resolve, patience }] of this.#waiting) {
      this.#waiting.delete(sent);
      clearTimeout(patience);
      resolve(isOpen);
      if (sent === question) return;
    }
  }

  #begin(question: number): Promise<boolean> {
    this.#toAsk = question;
    const limitMs = this.#limitMs?.();
    const patience =
      limitMs === undefined ? undefined : setTimeout(() => this.responded(question, false), limitMs).unref();
    return new Promise((resolve) => this.#waiting.set(question, { resolve, patience }));
  }
}
