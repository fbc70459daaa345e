// Explains each change of leader, as far as this node can tell.
import type { Message } from "#raft/core/message.ts";
import type { NodeRole } from "./ports.ts";

/** An event explains a change that follows within this many election timeouts. */
const VALID_TIMEOUTS = 3;
const TRANSFERRED = "the leader transferred leadership";

export class ChangeReasons {
  readonly #nowMs: () => number;
  readonly #electionMs: () => number;
  #expected: { readonly reason: string; readonly untilMs: number } | undefined;
  #last = "no leader was known since this node started";

  constructor(nowMs: () => number, electionMs: () => number) {
    this.#nowMs = nowMs;
    this.#electionMs = electionMs;
  }

  /** Records an event that is likely to end the current leader's term. */
  expect(reason: string): void {
    this.#expected = { reason, untilMs: this.#nowMs() + VALID_TIMEOUTS * this.#electionMs() };
  }

  received(message: Message): void {
    const isTransfer = message.kind === "timeout-now" || (message.kind === "vote" && message.transfer);
    if (isTransfer && this.#pending === undefined) this.expect(TRANSFERRED);
  }

  /** @returns why the last known leader's term ended */
  explain(before: NodeRole, after: NodeRole): string {
    if (before.leader !== 0) this.#last = this.#pending ?? this.#unexpected(before, after);
    this.#expected = undefined;
    return this.#last;
  }

  get #pending(): string | undefined {
    return this.#expected && this.#nowMs() <= this.#expected.untilMs ? this.#expected.reason : undefined;
  }

  #unexpected(before: NodeRole, after: NodeRole): string {
    if (after.term > before.term) return "another node started an election";
    const missing = before.role === "leader" ? "no response from a quorum" : "no heartbeat from the leader";
    return `${missing} within ${this.#electionMs()} ms`;
  }
}
