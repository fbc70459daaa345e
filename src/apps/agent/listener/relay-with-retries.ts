// Forwards a request, and repeats it while the server is not available or has no leader, so that other
// programs need no retries. A write is repeated only if it was certainly not executed.
import { setTimeout as delay } from "node:timers/promises";
import { failureOf, waitBeforeRetry } from "#lib/client/resend.ts";
import { TransportError, type WireResponse } from "#lib/client/transport.ts";
import type { RelayedRequest, VaultClient } from "#lib/client/vault-client.ts";

export interface RelayOptions {
  /** A new login may replace it. */
  readonly client: () => VaultClient;
  /** Number of retries. */
  readonly retries: number;
  /** Whether the client is still waiting for the response. */
  readonly isAwaited: () => boolean;
}

/** The timeout of Vault's clients. */
const MAX_MS = 60_000;
const READS = new Set(["GET", "HEAD", "LIST"]);
/** These paths report the state of one node. A failure is a valid response and is not retried. */
const OF_NODE = /^\/v1\/sys\/(?:health|seal-status|leader|init|ha-status)(?:\?|$)/;

/** @throws TransportError of the last attempt */
export async function relayWithRetries(request: RelayedRequest, rules: RelayOptions): Promise<WireResponse> {
  const limit = OF_NODE.test(request.target) ? 0 : rules.retries;
  const repeatable = READS.has(request.method);
  const endsAtMs = performance.now() + MAX_MS;
  for (let number = 0; ; number++) {
    const outcome = await rules.client().relay(request).catch(asFailure);
    const isFailure = outcome instanceof TransportError || outcome.status >= 400;
    const attempt = { number, limit, repeatable };
    const waitMs = isFailure ? waitBeforeRetry(attempt, failureOf(outcome), Date.now()) : undefined;
    const isOver = waitMs === undefined || performance.now() + waitMs > endsAtMs;
    if (isOver || !rules.isAwaited()) {
      if (outcome instanceof TransportError) throw outcome;
      return outcome;
    }
    if (!(outcome instanceof TransportError)) outcome.body.resume();
    await delay(waitMs);
  }
}

function asFailure(error: unknown): TransportError {
  if (error instanceof TransportError) return error;
  throw error;
}
