// Explains each change of leader, as far as this node can tell.
import type { Message } from "#raft/core/message.ts";
import type { NodeRole } from "./ports.ts";

/** An event explains a change that follows within this many election timeouts. */
const VALID_TIMEOUTS = 3;
const TRANSFERRED = "the leader transferred leadership";

interface Change {
  readonly reason: string;
  /** The leader did not hand over. */
  readonly isLoss: boolean;
}

export class ChangeReasons {
  readonly #nowMs: () => number;
  readonly #electionMs: () => number;
  #expected: { readonly change: Change; readonly untilMs: number } | undefined;
  #last: Change = { reason: "no leader was known since this node started", isLoss: false };

  constructor(nowMs: () => number, electionMs: () => number) {
    this.#nowMs = nowMs;
    this.#electionMs = electionMs;
  }

  /** Records an event that is likely to end the current leader's term. */
  expect(reason: string, { isLoss = false } = {}): void {
    const untilMs = this.#nowMs() + VALID_TIMEOUTS * this.#electionMs();
    this.#expected = { change: { reason, isLoss }, untilMs };
  }

  received(message: Message): void {
    const isTransfer = message.kind === "timeout-now" || (message.kind === "vote" && message.transfer);
    if (isTransfer && this.#pending === undefined) this.expect(TRANSFERRED);
  }

  /** @returns why the last known leader's term ended */
  explain(before: NodeRole, after: NodeRole): Change {
    if (before.leader !== 0)
      this.#last = this.#pending ?? { reason: this.#unexpected(before, after), isLoss: true };
    this.#expected = undefined;
    return this.#last;
  }

  get #pending(): Change | undefined {
    return this.#expected && this.#nowMs() <= this.#expected.untilMs ? this.#expected.change : undefined;
  }

  #unexpected(before: NodeRole, after: NodeRole): string {
    if (after.term > before.term) return "another node started an election";
    const missing = before.role === "leader" ? "no response from a quorum" : "no heartbeat from the leader";
    return `${missing} within ${this.#electionMs()} ms`;
  }
}
