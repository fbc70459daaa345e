// Retries around eventual consistency: a cloud rejects references to a new object until it has propagated.
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { ServiceRejection } from "./service-call.ts";

const WAIT_MS = 2000;
/** Time that an external call reserves for its last requests. */
const SPARE_MS = 5000;
/** For an error that a typo causes too: the client should get it before its own timeout. */
export const BRIEF_WAIT_MS = 25_000;

export interface Eventually {
  readonly context: Pick<MountContext, "pause">;
  readonly externalCall: Pick<ExternalCall, "signal" | "remainingMs">;
  /** Whether the error is transient. */
  readonly isEarly: (rejection: ServiceRejection, waitedMs: number) => boolean;
}

/** Retries until the result changes or the external call runs out of time. @throws as `ask` */
export async function eventually<T>(
  { context, externalCall, isEarly }: Eventually,
  ask: () => Promise<T>,
): Promise<T> {
  for (let waitedMs = 0; ; waitedMs += WAIT_MS) {
    try {
      return await ask();
    } catch (error) {
      const mayPass =
        error instanceof ServiceRejection &&
        isEarly(error, waitedMs) &&
        externalCall.remainingMs() > SPARE_MS;
      if (!mayPass) throw error;
      await context.pause(WAIT_MS, externalCall.signal);
    }
  }
}
