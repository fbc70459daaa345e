// Retries of the configured login, and of the lookup of the token from before a restart or reload.
import type { Logger } from "#lib/base/logger.ts";
import { Backoff, pause } from "../process/backoff.ts";
import { type ActiveToken, isRejection } from "./active-token.ts";
import type { CredentialReader } from "./credentials.ts";

interface LoginRetry {
  readonly backoff: Backoff;
  readonly logger: Logger;
  readonly count: { failures: number };
  readonly credentials: CredentialReader;
  readonly logIn: (signal: AbortSignal) => Promise<ActiveToken>;
}

/** Never triggers exit_on_err, since the agent has a valid token. @returns undefined if aborted */
export async function retryLogin(
  { backoff, logger, count, credentials, logIn }: LoginRetry,
  firstFailure: Error,
  signal: AbortSignal,
): Promise<ActiveToken | undefined> {
  let failure = firstFailure;
  while (true) {
    await pause(backoff.next(), signal);
    if (signal.aborted) return undefined;
    if (isRejection(failure) && credentials.mayLockOut()) continue;
    try {
      return await logIn(signal);
    } catch (error) {
      // A deleted secret ID file is normal after a restart, so the same error is reported only once.
      const isNew = !signal.aborted && (error as Error).message !== failure.message;
      failure = error as Error;
      if (isNew) count.failures++;
      logger[isNew ? "warn" : "debug"](`login failed; still renewing the token: ${failure.message}`);
    }
  }
}

const CREDENTIAL_POLL_MS = 500;
/** Five minutes. `kubernetes status` reads only the recent log. */
const POLLS_PER_ERROR = 600;

/** Replaces the backoff after a rejection, so that corrected credentials are used at once. */
export async function awaitNewCredentials(
  rejection: Error,
  { isWaiting, logger }: { isWaiting: () => boolean; logger: Logger },
  signal: AbortSignal,
): Promise<undefined> {
  let polls = 0;
  do {
    if (polls++ % POLLS_PER_ERROR === 0) logger.error(`login failed: ${rejection.message}`);
    await pause(CREDENTIAL_POLL_MS, signal);
  } while (!signal.aborted && isWaiting());
}

const FIRST_LOOKUP_WAIT_MS = 250;
const MAX_LOOKUP_WAIT_MS = 30_000;

/** Held leases depend on the token, so only a rejection is final. @throws then, or if aborted */
export async function retryLookup(
  lookUp: () => Promise<ActiveToken>,
  signal: AbortSignal,
): Promise<ActiveToken> {
  const backoff = new Backoff(FIRST_LOOKUP_WAIT_MS, MAX_LOOKUP_WAIT_MS);
  while (true) {
    try {
      return await lookUp();
    } catch (error) {
      if (isRejection(error)) throw error;
    }
    await pause(backoff.next(), signal);
    signal.throwIfAborted();
  }
}
