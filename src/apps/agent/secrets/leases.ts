// Leases and tokens in responses: which secrets depend on them, their lifetime, and their renewal.
import type { Logger } from "#lib/base/logger.ts";
import { Secret } from "#lib/base/secret.ts";
import type { Envelope } from "#lib/client/envelope.ts";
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

/** A renewal would consume one of a token's limited uses, which belong to the application. */
export function canRenew({ auth, leaseId, isRenewable }: VaultSecret): boolean {
  return auth === undefined ? leaseId !== "" && isRenewable : auth.isRenewable && !auth.hasUseLimit;
}

interface Leased {
  readonly path: string;
  readonly response: VaultResponse;
  /** Time since the lease was created or last renewed. */
  readonly ageMs?: number;
  /** Called if the lease may be revoked, as opposed to given up after temporary failures. */
  readonly onRejected?: () => void;
}

/** @returns undefined if the lease or token must be replaced. @throws if the server is not available */
export async function renewedLease(
  client: VaultClient,
  { path, response, ageMs = 0, onRejected }: Leased,
  logger: Logger,
): Promise<VaultResponse | undefined> {
  if (response.kind === "names" || response.secret === undefined) return undefined;
  const { secret } = response;
  const askedSeconds = leaseLifeMs(secret) / 1000;
  try {
    const renewal = await requestRenewal(client, path, secret);
    const renewed = secret.auth ? renewal?.auth : renewal;
    if (renewed === undefined || renewed.leaseDurationSeconds === 0) {
      onRejected?.();
      return undefined;
    }
    const { leaseDurationSeconds, renewable } = renewed;
    const isRenewable = renewable && !isCapped(leaseDurationSeconds, askedSeconds);
    const terms = { leaseDurationSeconds, isRenewable };
    const changes = secret.auth ? { auth: { ...secret.auth, ...terms } } : terms;
    return { ...response, secret: { ...secret, ...changes, ageMs: renewal?.ageMs } };
  } catch (error) {
    const action = afterFailedRenewal(error, ageMs / (askedSeconds * 1000));
    if (action === "retry") throw error;
    if (action === "discard") onRejected?.();
    logger.warn(`could not renew a lease, so the secret is read again: ${(error as Error).message}`);
    return undefined;
  }
}

async function requestRenewal(
  client: VaultClient,
  path: string,
  { auth, leaseId, leaseDurationSeconds: increment }: VaultSecret,
): Promise<Envelope | undefined> {
  if (auth === undefined)
    return client.write(`${namespaceInPath(path, leaseId)}sys/leases/renew`, {
      lease_id: leaseId,
      increment,
    });
  // As in Vault Agent, the token renews itself, so the agent's policies need not allow it.
  const [, namespace = ""] = /^(?!auth\/)(.+?\/)auth\//.exec(path) ?? [];
  const asToken = client.with({ token: Secret.ofText(auth.clientToken) });
  const body = { increment: auth.leaseDurationSeconds };
  return asToken.write(`${namespace}auth/token/renew-self`, body);
}
