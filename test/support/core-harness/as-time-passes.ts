// A core's scheduled work.
import { until } from "../until.ts";
import type { TestCore } from "./test-core.ts";

const LOOKS_PER_STEP = 25;
const LOOK_MS = 20;

/**
 * Moves the core's clock step by step until the condition holds. Between two steps there is time for calls of other servers, which
 * have a limit by the same clock.
 */
export function asTimePasses(
  { clock }: TestCore,
  stepSeconds: number,
  look: () => Promise<boolean> | boolean,
): Promise<boolean> {
  let looks = 0;
  const pass = async (): Promise<true | undefined> => {
    if (looks++ % LOOKS_PER_STEP === 0) clock.advanceSeconds(stepSeconds);
    clock.tick(LOOK_MS);
    return (await look()) || undefined;
  };
  return until("as time passes", pass, 60_000, LOOK_MS);
}

/** Moves the core's clock while a request waits, as for a cloud that needs some seconds. */
export async function whileTimePasses<T>(core: TestCore, work: () => Promise<T>): Promise<T> {
  let isDone = false;
  const response = work().finally(() => {
    isDone = true;
  });
  await asTimePasses(core, 0, () => isDone);
  return await response;
}
