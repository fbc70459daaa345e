// For settings that a node applies before a request reaches the gate for standby reads, such as CORS.
import type { CoreResources } from "#core/pipeline/core-resources.ts";

/** A standby that cannot reach the leader uses what it has: the request itself is checked later. */
const WAIT_MS = 1000;

/** Waits until this standby has applied every acknowledged write. `undefined`: no wait is needed. */
export function catchUpWithLeader({
  status,
  barrier,
  consensus,
  pause,
}: Pick<CoreResources, "status" | "barrier" | "consensus" | "pause">): Promise<unknown> | undefined {
  if (status.isOpenLeader || barrier.isSealed) return undefined;
  const gate = consensus.followerGate();
  if (!(gate instanceof Promise)) return undefined;
  const done = new AbortController();
  return Promise.race([gate.catch(() => false), pause(WAIT_MS, done.signal)]).finally(() => done.abort());
}
