import type { TestCore } from "#test/core-harness/test-core.ts";

/** Advances the core's clock over the pauses of a rotation, but not while a real server is working. */
export async function skippingPauses<T>(core: TestCore, work: Promise<T>): Promise<T> {
  let seen = core.logger.lines.length;
  const timer = setInterval(() => {
    for (const { message, fields } of core.logger.lines.slice(seen))
      if (message.startsWith("waiting for a new password")) core.clock.advanceMs(Number(fields?.pauseMs));
    seen = core.logger.lines.length;
  }, 5);
  return await work.finally(() => clearInterval(timer));
}
