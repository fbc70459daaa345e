// Sends a client's request to the server, with the proxy's timeout and retries.
import type { IncomingMessage } from "node:http";
import { Readable } from "node:stream";
import { setTimeout as delay } from "node:timers/promises";
import { failureOf, waitBeforeRetry } from "#lib/client/resend.ts";
import { TransportError, type WireResponse } from "#lib/client/transport.ts";
import type { RelayedRequest, VaultClient } from "#lib/client/vault-client.ts";
import { MAX_RESPONSE_BYTES, wholeOrStream } from "../cache/bodies.ts";

interface RelayOptions {
  /** A new login may replace it. */
  readonly client: () => VaultClient;
  readonly retries: number;
  /** Whether the client is still waiting for the response. */
  readonly isAwaited: () => boolean;
  /** Whether identical requests wait for a JSON body, which the timeout must then cover. */
  readonly isBuffered: boolean;
}

/** The timeout of Vault's clients. */
const MAX_MS = 60_000;
const READS = new Set(["GET", "HEAD", "LIST"]);
/** These paths report the state of one node. A failure is a valid response and is not retried. */
const OF_NODE = /^\/v1\/sys\/(?:health|seal-status|leader|init|ha-status)(?:\?|$)/;

/** Enough for a TLS handshake with a distant server. */
const HALF_CLOSED_MS = 1000;

/**
 * A client that has disconnected looks like one that has only half-closed, as `nc -N` does. Its write is
 * therefore sent at once or not at all.
 */
export function awaitedBy({ socket, method = "GET" }: IncomingMessage): () => boolean {
  const lateAtMs = READS.has(method) ? Number.POSITIVE_INFINITY : performance.now() + HALF_CLOSED_MS;
  return () => !socket.destroyed && !(socket.readableEnded && performance.now() > lateAtMs);
}

/**
 * Retries while the server is unavailable or has no leader, but repeats a write only if it is harmless or was
 * certainly not executed. @throws TransportError of the last attempt
 */
export async function relayWithRetries(request: RelayedRequest, rules: RelayOptions): Promise<WireResponse> {
  const limit = OF_NODE.test(request.target) ? 0 : rules.retries;
  const repeatable = READS.has(request.method);
  const endsAtMs = performance.now() + MAX_MS;
  for (let number = 0; ; number++) {
    const { outcome, errorBody } = await relayOnce(request, rules);
    const isFailure = outcome instanceof TransportError || outcome.status >= 400;
    const hasNoLeader = errorBody !== undefined && new TextDecoder().decode(errorBody).trim() === NO_LEADER;
    const attempt = { number, limit, repeatable: repeatable || hasNoLeader, request };
    const waitMs = isFailure
      ? waitBeforeRetry(attempt, failureOf(outcome, errorBody), Date.now())
      : undefined;
    const isOver = waitMs === undefined || performance.now() + waitMs > endsAtMs;
    if (isOver || !rules.isAwaited()) {
      if (outcome instanceof TransportError) throw outcome;
      return outcome;
    }
    if (!(outcome instanceof TransportError)) outcome.body.resume();
    await delay(waitMs);
  }
}

/** During an election, a Vault standby sends this with status 500, without executing the request. */
const NO_LEADER = '{"errors":["local node not active but active cluster node not found"]}';
/** With these statuses, the body decides whether a write may be repeated. */
const MAYBE_NOT_EXECUTED: ReadonlySet<number> = new Set([412, 429, 500, 503]);

async function relayOnce(
  request: RelayedRequest,
  { client, isAwaited, isBuffered }: RelayOptions,
): Promise<{ outcome: WireResponse | TransportError; errorBody: Uint8Array | undefined }> {
  let errorBody: Uint8Array | undefined;
  const read = async (response: WireResponse): Promise<WireResponse> => {
    const isError = MAYBE_NOT_EXECUTED.has(response.status);
    if (!isError && !(isBuffered && response.headers["content-type"] === "application/json")) return response;
    const body = await bodyOf(request, response);
    const isWhole = body instanceof Uint8Array;
    if (isError && isWhole) errorBody = body;
    return { ...response, body: Readable.from(isWhole ? [body] : body, { objectMode: false }) };
  };
  // After a wait, an abandoned write could overwrite a newer one.
  const wanted = { ...request, isWanted: isAwaited };
  const outcome = await client().relay(wanted, read).catch(asFailure);
  return { outcome, errorBody };
}

/** @throws TransportError if the body is cut off */
async function bodyOf({ method, target }: RelayedRequest, { body }: WireResponse) {
  try {
    return await wholeOrStream(Readable.toWeb(body) as ReadableStream<Uint8Array>, MAX_RESPONSE_BYTES);
  } catch (cause) {
    const failure = {
      reason: "the response is incomplete",
      code: "ECONNRESET",
      delivery: "unknown",
    } as const;
    throw new TransportError({ method, url: target, ...failure, cause });
  }
}

function asFailure(error: unknown): TransportError {
  if (error instanceof TransportError) return error;
  throw error;
}
