// Forwards a request with a ticket. If no result comes, this node's log tells what became of the request
// (docs/decisions/receipts.md).

import type { Clock, Pause } from "#lib/base/clock.ts";
import type { IssuedTicket, Verdict } from "#lib/base/ticket-verdict.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { fillRandom } from "#lib/crypto/secure-random.ts";
import { isAwaited } from "#sdk/logical/awaited-request.ts";
import type { Request, Ticket } from "#sdk/logical/request.ts";
import { InterruptedAfterUse } from "#sdk/logical/request-progress.ts";
import type { CrashWatch } from "./crash-reports.ts";
import { ELECTION_WAIT_MS } from "./leader-wait.ts";
import { ForwardError, type RelayedResponse } from "./outcome.ts";
import type { Leader } from "./serve-or-forward.ts";

export interface TrackedForwardingOptions<Served> {
  readonly receipts: {
    issue(): IssuedTicket;
    inquire(ticket: IssuedTicket, isAwaited: () => boolean, done: (verdict: Verdict) => void): void;
  };
  readonly status: { get(cell: "leader" | "term"): number };
  readonly clock: Pick<Clock, "monotonicMs">;
  /** Absent: no node reports its crash. */
  readonly crashes?: { watch(id: number): CrashWatch; readonly pause: Pause };
  readonly isTransactional: (request: Request) => boolean;
  readonly hasEffects: (request: Request) => boolean;
  readonly leaderWaitMs: () => number;
  /** @throws ForwardError */
  readonly send: (leader: Leader, request: Request) => Promise<RelayedResponse>;
  /** These two decrypt the content of a receipt. `undefined`: that failed. */
  readonly responseIn: (content: Uint8Array, ticket: Ticket, requestId: string) => Served | undefined;
  readonly useIn: (content: Uint8Array, ticket: Ticket) => Uint8Array | undefined;
  /** @throws VaultError if the response is not recorded */
  readonly audit: (request: Request, response: Served) => Promise<void>;
}

const KEY_BYTES = 32;
/** If no crash is reported for this long, only the connection broke. */
const NOTICE_WAIT_MS = 1500;
const RECHECK_MS = 5;

export class TrackedForwarding<Served> {
  readonly #options: TrackedForwardingOptions<Served>;

  constructor(options: TrackedForwardingOptions<Served>) {
    this.#options = options;
  }

  /** @throws ForwardError; VaultError outcome_unknown if the request is known to have had an effect */
  async forward(leader: Leader, request: Request): Promise<RelayedResponse | Served> {
    const { receipts, isTransactional, send, audit, responseIn, useIn } = this.#options;
    // A node that only guesses the leader knows neither its term nor its log.
    if (leader.isGuess || !isTransactional(request)) return await send(leader, request);
    const issued = receipts.issue();
    const ticket = { id: issued.id, term: issued.term, key: new Uint8Array(KEY_BYTES) };
    fillRandom(ticket.key);
    const hasCrashed = this.#options.crashes?.watch(leader.id) ?? (() => false);
    try {
      return await send(leader, { ...request, ticket });
    } catch (error) {
      if (!(error instanceof ForwardError) || error.outcome !== "in-log") throw error;
      const verdict = await this.#verdict(issued, request, hasCrashed);
      // The response itself may have crashed the leader, and this node would audit and encode it too.
      if (verdict.kind === "committed" && !error.response) await this.#awaitNotice(issued, hasCrashed);
      if (hasCrashed()) throw error;
      if (verdict.kind === "not-committed")
        throw new ForwardError("not-committed", error.message, error.response);
      const use = verdict.kind === "token-use" && useIn(verdict.use, ticket);
      if (use) throw new InterruptedAfterUse(use, error.message);
      const response = verdict.kind === "committed" && responseIn(verdict.response, ticket, request.id);
      if (!response) return unproven(verdict, error);
      await audit(request, response).catch((cause: unknown) => {
        // Clients retry after a 500 or 503.
        throw outcomeUnknown("the leader was lost, and this node cannot audit the response", cause);
      });
      return response;
    }
  }

  #verdict(ticket: IssuedTicket, request: Request, hasCrashed: CrashWatch): Promise<Verdict> {
    const { receipts, clock, leaderWaitMs, hasEffects } = this.#options;
    const untilMs = clock.monotonicMs() + leaderWaitMs();
    const electionMs = hasEffects(request) ? ELECTION_WAIT_MS : 0;
    const waits = (): boolean => {
      // If only the connection broke, no later term will come.
      const extraMs = this.#isSameLeader(ticket) ? 0 : electionMs;
      return isAwaited(request) && !hasCrashed() && clock.monotonicMs() < untilMs + extraMs;
    };
    return new Promise((resolve) => receipts.inquire(ticket, waits, resolve));
  }

  /** A thread without memory closes its connections, but its node leads until it has reported the crash. */
  async #awaitNotice(ticket: IssuedTicket, hasCrashed: CrashWatch): Promise<void> {
    const { crashes, clock } = this.#options;
    const untilMs = clock.monotonicMs() + NOTICE_WAIT_MS;
    while (crashes && !hasCrashed() && this.#isSameLeader(ticket) && clock.monotonicMs() < untilMs)
      await crashes.pause(RECHECK_MS);
  }

  #isSameLeader({ term }: IssuedTicket): boolean {
    const { status } = this.#options;
    return status.get("leader") !== 0 && status.get("term") === term;
  }
}

function unproven(verdict: Verdict, error: ForwardError): RelayedResponse {
  if (error.response) return error.response;
  if (verdict.kind === "unknown") throw error;
  throw outcomeUnknown("the leader was lost after it had begun the request");
}

function outcomeUnknown(reason: string, cause?: unknown): VaultError {
  return new VaultError("outcome_unknown", `write outcome unknown: ${reason}`, { cause });
}
