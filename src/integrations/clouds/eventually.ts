// The parts of a cloud hear of something new one after the other, and refuse until then what names it.
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { ServiceRejection } from "./service-call.ts";

const WAIT_MS = 2000;
/** What an act keeps for its last calls. */
const SPARE_MS = 5000;

export interface Eventually {
  readonly context: Pick<MountContext, "pause">;
  readonly externalCall: Pick<ExternalCall, "signal" | "remainingMs">;
  /** Whether a refusal passes. */
  readonly isEarly: (rejection: ServiceRejection) => boolean;
}

/** Asks again until the answer is another, or the act's time runs out. @throws as `ask` */
export async function eventually<T>(
  { context, externalCall, isEarly }: Eventually,
  ask: () => Promise<T>,
): Promise<T> {
  for (;;) {
    try {
      return await ask();
    } catch (error) {
      const mayPass =
        error instanceof ServiceRejection && isEarly(error) && externalCall.remainingMs() > SPARE_MS;
      if (!mayPass) throw error;
      await context.pause(WAIT_MS, externalCall.signal);
    }
  }
}
