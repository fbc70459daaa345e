// Repeats a request on a new connection each time, as a Kubernetes probe does.
import { setTimeout as delay } from "node:timers/promises";
import { Http1Client, type Target } from "./http1-client.ts";
import { type RequestParts, requestBytes } from "./request-parts.ts";

export const HEALTH: RequestParts = { method: "GET", path: "/v1/sys/health?standbyok=true" };

export interface Probe {
  readonly target: Target;
  readonly parts: RequestParts;
  readonly pauseMs: number;
}

export interface ProbeResult {
  slowestMs: number;
  /** Requests that did not get 200. */
  failed: number;
}

async function probeOnce({ target, parts }: Probe): Promise<number> {
  const client = await Http1Client.open(target);
  return await client.send({ parts, bytes: requestBytes(parts) }).finally(() => client.close());
}

export async function probeUntil(probe: Probe, signal: AbortSignal): Promise<ProbeResult> {
  const result = { slowestMs: 0, failed: 0 };
  while (!signal.aborted) {
    const startMs = performance.now();
    if ((await probeOnce(probe).catch(() => 0)) !== 200) result.failed++;
    result.slowestMs = Math.max(result.slowestMs, performance.now() - startMs);
    await delay(probe.pauseMs, undefined, { signal }).catch(() => {});
  }
  return result;
}
