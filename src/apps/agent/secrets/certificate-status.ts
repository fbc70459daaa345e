// Asks the server about a certificate from an earlier run. It may be revoked, or the template may now name
// another mount. None of these requests needs a token.
import type { Logger } from "#lib/base/logger.ts";
import { numberOf, textsOf } from "#lib/client/json-text.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import type { VaultDependency, VaultSecret } from "#lib/templates/vault/dependency.ts";
import { chainsAmong } from "#lib/templates/vault/issuer-chain.ts";
import type { Entry } from "./secret-entry.ts";
import type { Content, Reuse } from "./secret-value.ts";

const ISSUING_ENDPOINT = /\/(?:cel\/|issuer\/[^/]+\/)?(?:(?:issue|sign|sign-verbatim)\/[^/]+|sign-verbatim)$/;
/** Each takes a request. */
const MAX_ISSUERS = 32;

/** Includes the result of a `secret` call, since a template may use either function. */
export function isCertificate(secret: VaultSecret | undefined): boolean {
  return secret?.data?.entries.has("certificate") === true;
}

/**
 * An unknown status counts as valid, since roles with `no_store` never have one. Never rejects.
 * @returns undefined if a new certificate is needed
 */
export async function checkedCertificate(
  client: VaultClient,
  { name, dependency, value }: Entry,
  logger: Logger,
): Promise<Content | undefined> {
  if (value.reuse === undefined || performance.now() >= value.reuse.untilMs) return undefined;
  const reused = { response: value.response, reuse: value.reuse };
  const { serial } = value.reuse;
  try {
    const status = await client.read(`${mountOf(dependency)}/cert/${serial}`);
    const isRevoked = Boolean(numberOf(status?.data?.revocation_time));
    const checked = isRevoked ? undefined : await withIssuers(client, dependency, reused);
    const reason = isRevoked ? "is revoked" : "is not from an issuer of this mount";
    if (checked === undefined)
      logger.warn(`${name}: the certificate in the file ${reason}; requesting a new one`, { serial });
    return checked;
  } catch (error) {
    logger.warn(`${name}: could not check the certificate in the file: ${(error as Error).message}`);
    return reused;
  }
}

const mountOf = ({ path }: VaultDependency): string => path.replace(ISSUING_ENDPOINT, "");

/** Files may contain only a part of the chain. @returns undefined if no issuer of the mount has signed it */
async function withIssuers(
  client: VaultClient,
  call: VaultDependency,
  reused: Content & { readonly reuse: Reuse },
): Promise<Content | undefined> {
  const { response, reuse } = reused;
  if (reuse.issuersFrom === undefined || response.kind !== "certificate" || call.kind !== "certificate")
    return reused;
  const ids = textsOf((await client.list(`${mountOf(call)}/issuers`))?.data?.keys);
  if (ids.length === 0 || ids.length > MAX_ISSUERS) return reused;
  const chains: (readonly string[])[] = [];
  for (const id of ids)
    chains.push(textsOf((await client.read(`${mountOf(call)}/issuer/${id}/json`))?.data?.ca_chain));
  const [caChain, ...others] = chainsAmong(chains, response, call.data);
  if (others.length > 0) return reused;
  return caChain && { response: { ...response, caChain }, reuse: { ...reuse, issuersFrom: undefined } };
}
