// Forwards a request with a ticket. If no result comes, this node's log tells what became of the request
// (docs/decisions/receipts.md).

import type { CrashWatch } from "#cluster/forwarding/crash-reports.ts";
import { ForwardError, type Leader, type RelayedResponse } from "#cluster/forwarding/outcome.ts";
import type { CoreResponse } from "#core/model/core-response.ts";
import { responseIn, useIn } from "#core/pipeline/receipt.ts";
import type { IssuedTicket, Verdict } from "#lib/base/ticket-verdict.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { fillRandom } from "#lib/crypto/secure-random.ts";
import { isAwaited } from "#sdk/logical/awaited-request.ts";
import type { Request } from "#sdk/logical/request.ts";
import { InterruptedAfterUse } from "#sdk/logical/request-progress.ts";
import type { ForwardingNode } from "./forwarding-node.ts";
import { ELECTION_WAIT_MS, hasEffects, leaderWaitMs } from "./resend-limits.ts";

type Node = Pick<ForwardingNode, "thread" | "parts" | "links">;

const KEY_BYTES = 32;
/** If no crash is reported for this long, only the connection broke. */
const NOTICE_WAIT_MS = 1500;
const RECHECK_MS = 5;

/** @throws ForwardError; VaultError outcome_unknown if the request is known to have had an effect */
export async function forwardTracked(
  node: Node,
  leader: Leader,
  request: Request,
): Promise<RelayedResponse | CoreResponse> {
  const { links, parts } = node;
  // A node that only guesses the leader knows neither its term nor its log.
  if (leader.isGuess || !parts.paths.isTransactional(request)) return await links.forward(leader, request);
  const issued = links.receipts.issue();
  const ticket = { id: issued.id, term: issued.term, key: new Uint8Array(KEY_BYTES) };
  fillRandom(ticket.key);
  const hasCrashed = links.crashes.watch(leader.id);
  try {
    return await links.forward(leader, { ...request, ticket });
  } catch (error) {
    if (!(error instanceof ForwardError) || error.outcome !== "in-log") throw error;
    const verdict = await verdictOf(node, issued, request, hasCrashed);
    // The response itself may have crashed the leader, and this node would audit and encode it too.
    if (verdict.kind === "committed" && !error.response) await awaitNotice(node, issued, hasCrashed);
    if (hasCrashed()) throw error;
    if (verdict.kind === "not-committed")
      throw new ForwardError("not-committed", error.message, error.response);
    const use = verdict.kind === "token-use" && useIn(verdict.use, ticket);
    if (use) throw new InterruptedAfterUse(use, error.message);
    const response = verdict.kind === "committed" && responseIn(verdict.response, ticket, request.id);
    if (!response) return unproven(verdict, error);
    await parts.pipeline.auditCommitted(request, response).catch((cause: unknown) => {
      // Clients retry after a 500 or 503.
      throw outcomeUnknown("the leader was lost, and this node cannot audit the response", cause);
    });
    return response;
  }
}

function verdictOf(
  node: Node,
  ticket: IssuedTicket,
  request: Request,
  hasCrashed: CrashWatch,
): Promise<Verdict> {
  const { clock, status } = node.thread;
  const untilMs = clock.monotonicMs() + leaderWaitMs(status);
  const electionMs =
    request.wrapTtlSeconds !== undefined || hasEffects(node.parts, request) ? ELECTION_WAIT_MS : 0;
  const waits = (): boolean => {
    // If only the connection broke, no later term will come.
    const extraMs = isSameLeader(node, ticket) ? 0 : electionMs;
    return isAwaited(request) && !hasCrashed() && clock.monotonicMs() < untilMs + extraMs;
  };
  return new Promise((resolve) => node.links.receipts.inquire(ticket, waits, resolve));
}

/** A thread without memory closes its connections, but its node leads until it has reported the crash. */
async function awaitNotice(node: Node, ticket: IssuedTicket, hasCrashed: CrashWatch): Promise<void> {
  const { clock, pause } = node.thread;
  const untilMs = clock.monotonicMs() + NOTICE_WAIT_MS;
  while (!hasCrashed() && isSameLeader(node, ticket) && clock.monotonicMs() < untilMs)
    await pause(RECHECK_MS);
}

function isSameLeader({ thread: { status } }: Node, { term }: IssuedTicket): boolean {
  return status.get("leader") !== 0 && status.get("term") === term;
}

function unproven(verdict: Verdict, error: ForwardError): RelayedResponse {
  if (error.response) return error.response;
  if (verdict.kind === "unknown") throw error;
  throw outcomeUnknown("the leader was lost after it had begun the request");
}

function outcomeUnknown(reason: string, cause?: unknown): VaultError {
  return new VaultError("outcome_unknown", `write outcome unknown: ${reason}`, { cause });
}
