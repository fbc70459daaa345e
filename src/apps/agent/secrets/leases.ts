// Leases and tokens in responses: which secrets depend on them, their lifetime, and their renewal.
import type { Logger } from "#lib/base/logger.ts";
import { afterFailedRenewal, isCapped, namespaceInPath } from "#lib/client/renewal.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import type { VaultResponse, VaultSecret } from "#lib/templates/vault/dependency.ts";
import { certificateResponse } from "#lib/templates/vault/fetcher.ts";
import type { LeasedResponse } from "../persist/agent-state.ts";

/** @returns undefined unless the response has a lease or a new token, which expire with the agent's token */
export function leasedSecretOf(response: VaultResponse | undefined): VaultSecret | undefined {
  const secret = response?.kind === "names" ? undefined : response?.secret;
  return secret !== undefined && (secret.leaseId !== "" || secret.auth !== undefined) ? secret : undefined;
}

/** The inverse of `leasedSecretOf`. */
export function responseOf({ need, secret }: LeasedResponse): VaultResponse {
  if (need.kind === "certificate" && secret.data) return certificateResponse(secret, secret.data);
  return { kind: "secret", secret, isKv2: false };
}

export function leaseLifeMs({ auth, leaseDurationSeconds }: VaultSecret): number {
  return (auth?.leaseDurationSeconds ?? leaseDurationSeconds) * 1000;
}

interface Leased {
  readonly path: string;
  readonly response: VaultResponse;
  /** Time since the lease was created or last renewed. */
  readonly ageMs?: number;
  /** Called if the lease may be revoked, as opposed to given up after temporary failures. */
  readonly onRejected?: () => void;
}

/** Renews the lease. @returns undefined if it must be read again. @throws if the server is not available */
export async function renewedLease(
  client: VaultClient,
  { path, response, ageMs = 0, onRejected }: Leased,
  logger: Logger,
): Promise<VaultResponse | undefined> {
  if (response.kind === "names" || response.secret === undefined) return undefined;
  const { leaseId, leaseDurationSeconds: askedSeconds } = response.secret;
  try {
    const renewPath = `${namespaceInPath(path, leaseId)}sys/leases/renew`;
    const renewed = await client.write(renewPath, { lease_id: leaseId, increment: askedSeconds });
    if (renewed === undefined || renewed.leaseDurationSeconds === 0) {
      onRejected?.();
      return undefined;
    }
    const { leaseDurationSeconds, renewable } = renewed;
    const isRenewable = renewable && !isCapped(leaseDurationSeconds, askedSeconds);
    return { ...response, secret: { ...response.secret, leaseDurationSeconds, isRenewable } };
  } catch (error) {
    const action = afterFailedRenewal(error, ageMs / (askedSeconds * 1000));
    if (action === "retry") throw error;
    if (action === "discard") onRejected?.();
    logger.warn(`could not renew a lease, so the secret is read again: ${(error as Error).message}`);
    return undefined;
  }
}
