// Renews a token that is due for replacement, for as long as logins fail. Its period may only have been
// shortened, or a denial temporary, and the credentials for another login may be used up.
import type { Logger } from "#lib/base/logger.ts";
import { RENEWAL_FRACTION } from "#lib/client/renewal.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { Backoff, pause } from "../process/backoff.ts";
import {
  activeToken,
  expiryTime,
  isInvalidToken,
  LEAST_WAIT_MS,
  NO_RENEWED_TOKEN,
  ttlText,
} from "./active-token.ts";

interface Bridge {
  /** A client with the token. Each certificate login replaces the connection. */
  readonly client: () => VaultClient;
  /** By the monotonic clock. */
  readonly expiresAtMs: number;
  readonly logger: Logger;
}

const MAX_WAIT_MS = 300_000;

/** Returns when the token has expired, or `signal` aborts. Never rejects. */
export async function bridgeRenewals(bridge: Bridge, signal: AbortSignal): Promise<void> {
  const backoff = new Backoff(LEAST_WAIT_MS, MAX_WAIT_MS);
  let { expiresAtMs } = bridge;
  // The first login usually succeeds within this wait.
  let waitMs = LEAST_WAIT_MS;
  while (true) {
    await pause(Math.max(waitMs, LEAST_WAIT_MS), signal);
    if (signal.aborted || performance.now() >= expiresAtMs) return;
    try {
      const renewed = activeToken(await bridge.client().write("auth/token/renew-self", {}), NO_RENEWED_TOKEN);
      if (renewed.ttlMs === 0) return;
      bridge.logger.info("renewed the token", { token_ttl: ttlText(renewed) });
      expiresAtMs = expiryTime(renewed);
      waitMs = renewed.ttlMs * RENEWAL_FRACTION - (renewed.ageMs ?? 0);
      backoff.reset();
    } catch (error) {
      if (isInvalidToken(error)) return;
      waitMs = Math.min(backoff.next(), (expiresAtMs - performance.now()) / 2);
    }
  }
}
