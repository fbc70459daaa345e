// A server that responds with 429 and `Retry-After` has not executed the request, and says when it will.
import { setTimeout as delay } from "node:timers/promises";

/** As in Kubernetes' own client. */
const MAX_ATTEMPTS = 10;
/** In all, so that the caller's client still waits. */
const MAX_WAIT_MS = 10_000;

/** Repeats `send` while the server asks for that. @returns the last response, which may still be a 429 */
export async function unthrottled<Response extends { readonly status: number }>(
  send: () => Promise<Response>,
  retryAfterOf: (response: Response) => unknown,
  signal?: AbortSignal,
): Promise<Response> {
  let waitedMs = 0;
  for (let attempt = 1; ; attempt++) {
    const response = await send();
    if (response.status !== 429 || attempt === MAX_ATTEMPTS) return response;
    const waitMs = Number.parseInt(String(retryAfterOf(response)), 10) * 1000;
    waitedMs += waitMs;
    if (!(waitMs >= 0 && waitedMs <= MAX_WAIT_MS)) return response;
    await delay(waitMs, undefined, { signal }).catch(() => {});
    if (signal?.aborted) return response;
  }
}
