import { setTimeout as delay } from "node:timers/promises";

/** Waits for `ms`, or until `signal` is aborted. Never rejects. */
export async function pause(ms: number, signal?: AbortSignal): Promise<void> {
  await delay(Math.max(0, ms), undefined, { signal }).catch(() => undefined);
}

/** Runs `task` at a fixed interval, without waiting for earlier runs, until `signal` is aborted. */
export async function every(
  intervalMs: number,
  signal: AbortSignal,
  task: (turn: number) => Promise<unknown>,
): Promise<void> {
  const pending = new Set<Promise<unknown>>();
  const failures: unknown[] = [];
  for (let turn = 0, dueMs = performance.now(); !signal.aborted; turn++) {
    const running: Promise<unknown> = task(turn)
      .catch((error: unknown) => failures.push(error))
      .finally(() => pending.delete(running));
    pending.add(running);
    // Turns that were missed while this process stalled are dropped, not sent in a burst.
    dueMs = Math.max(dueMs + intervalMs, performance.now());
    await pause(dueMs - performance.now(), signal);
  }
  await Promise.all(pending);
  if (failures.length > 0) throw failures[0];
}
