import { setTimeout as delay } from "node:timers/promises";
import { freeBytesAt } from "#storage/disk/free-bytes.ts";

/** No work waits for more space than this. */
const ENOUGH_BYTES = 32 * 1024 * 1024;
const CHECK_MS = 500;

/**
 * Awaits a step of the shutdown, which must not wait for space that only an operator can free.
 * @returns false if the step still runs after `graceMs`, and the disk is full
 */
export async function endsUnlessFull(
  step: Promise<unknown>,
  dataDirectory: string,
  graceMs: number,
): Promise<boolean> {
  const ended = step.then(() => true);
  for (let ms = graceMs; !(await Promise.race([ended, delay(ms, false, { ref: false })])); ms = CHECK_MS)
    if ((await freeBytesAt(dataDirectory).catch(() => ENOUGH_BYTES)) < ENOUGH_BYTES) return false;
  return true;
}
