// A node's request thread as clients meet it: it sends proposals in their wire form, asks for read gates, and reads
// applied state once a gate is open.
import type { Outcome, Proposal } from "#storage/consensus.ts";
import { ProposalBatch } from "#storage/proposal-codec.ts";
import type { OutcomeListener } from "#storage/replicated/pending-proposals.ts";
import { decodeStored } from "#storage/state/stored-value.ts";
import type { SimulatedProcess } from "../node/simulated-process.ts";

export interface ReadResponse {
  /** `undefined`: this node cannot answer now. */
  readonly found: { readonly value: Uint8Array | undefined; readonly version: number } | undefined;
  /** What a judgement about expiry rests on. */
  readonly logTimeMs: number;
}

const MAX_BYTES = 8 * 1024;
const REJECTED: ReadResponse = { found: undefined, logTimeMs: 0 };

export class RequestService implements OutcomeListener {
  readonly #process: SimulatedProcess;
  readonly #proposals = new Map<number, (outcome: Outcome) => void>();
  readonly #gates = new Map<number, (isOpen: boolean) => void>();
  #calls = 0;

  constructor(process: SimulatedProcess) {
    this.#process = process;
  }

  propose(proposal: Proposal, done: (outcome: Outcome) => void): void {
    const { node, status } = this.#process;
    if (node === undefined || !status.isOpenLeader) {
      done({ kind: "not-leader" });
      return;
    }
    const call = ++this.#calls;
    const batch = new ProposalBatch();
    batch.add(call, proposal, MAX_BYTES);
    const bytes = batch.take();
    this.#proposals.set(call, done);
    this.#process.input(() => node.submit(this, bytes, undefined));
  }

  read(key: string, done: (response: ReadResponse) => void): void {
    const { node, status } = this.#process;
    if (node === undefined) {
      done(REJECTED);
      return;
    }
    const isLeader = status.isOpenLeader;
    const askedAtMs = node.clock.nowMs();
    const floor = this.#process.readChecks.floor(node);
    const gate = ++this.#calls;
    this.#gates.set(gate, (isOpen) => {
      if (isOpen) this.#process.readChecks.opened(this.#process.machine.id, node, floor);
      // A follower knows the leader's time once it is confirmed.
      const logTimeMs = isLeader ? askedAtMs : node.clock.nowMs();
      done(isOpen ? { found: this.#check(key), logTimeMs } : REJECTED);
    });
    this.#process.input(() =>
      isLeader ? node.submit(this, undefined, gate) : node.requestFollowerRead(this, gate),
    );
  }

  committed(call: number, version: number): void {
    this.#process.respond(() => this.#settle(call, { kind: "committed", version }));
  }

  other(call: number, outcome: Outcome): void {
    this.#process.respond(() => this.#settle(call, outcome));
  }

  gate(gate: number, isOpen: boolean): void {
    this.#process.respond(() => {
      const done = this.#gates.get(gate);
      this.#gates.delete(gate);
      done?.(isOpen);
    });
  }

  #settle(call: number, outcome: Outcome): void {
    const done = this.#proposals.get(call);
    this.#proposals.delete(call);
    done?.(outcome);
  }

  #check(key: string): NonNullable<ReadResponse["found"]> {
    const bytes = this.#process.machine.store.getRaw(key);
    if (bytes === undefined) return { value: undefined, version: 0 };
    const { value, version } = decodeStored(bytes);
    return { value, version };
  }
}
