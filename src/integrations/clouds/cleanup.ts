// The steps of a revocation that follow the end of the access, such as removing an account's roles.
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";

/**
 * Runs each step, although others are rejected. A step without a response ends the run, since the next ones
 * would use up the call's time.
 * @returns the first failure. Report it as a rejection: an EgressError would pause the mount's revocations
 */
export async function firstFailureOf(steps: readonly (() => Promise<unknown>)[]): Promise<Error | undefined> {
  let failure: Error | undefined;
  for (const step of steps) {
    try {
      await step();
    } catch (error) {
      if (!(error instanceof RejectedCallError || error instanceof EgressError)) throw error;
      failure ??= error;
      if (error instanceof EgressError && error.failure === "timed out") break;
    }
  }
  return failure;
}
