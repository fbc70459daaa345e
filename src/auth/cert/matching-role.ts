// Finds the role that a client's certificate may log in with.

import { sameBytes } from "#lib/base/bytes.ts";
import { MatchBudget } from "#lib/base/match-budget.ts";
import { type Certificate, extensionText } from "#lib/crypto/x509/certificate.ts";
import { trustedChains } from "#lib/crypto/x509/trusted-chain.ts";
import { findInSlices, type Pause, timeSlices } from "#sdk/framework/time-slices.ts";
import type { ReadCall } from "#sdk/logical/path.ts";
import type { Cert } from "./cert.ts";
import { readConfig } from "./config-path.ts";
import { revocationsIn } from "./revocation-lists.ts";
import { type Constraints, certificatesOf, ROLES, type Role, readRole } from "./role.ts";

type Chain = readonly Certificate[];

export interface Presented {
  readonly client: Certificate;
  readonly intermediates: readonly Certificate[];
}

export interface NamedRole {
  readonly name: string;
  readonly role: Role;
}

/** Why no role fits. `reasons` are for the audit log: they name roles and their settings. */
export interface NoRole {
  readonly isTrusted: boolean;
  readonly reasons: string;
}

const MAX_REASONS = 10;

interface Wanted {
  readonly presented: Presented;
  /** The only role to try, lowercase; "": all, starting with those that pin a certificate. */
  readonly name: string;
}

type Call = Pick<ReadCall, "storage" | "cachedStorage">;

export async function matchingRole(
  cert: Cert,
  call: Call,
  { presented, name }: Wanted,
): Promise<NamedRole | NoRole> {
  const { cachedStorage } = call;
  const nowMs = cert.wallMs();
  const names = name === "" ? await cachedStorage.list(ROLES) : [name];
  const pause = timeSlices();
  const [pinning, others]: [NamedRole[], NamedRole[]] = [[], []];
  for (const one of names) {
    await pause();
    const role = readRole(cachedStorage, one);
    if (role) (certificatesOf(role)[0]?.isCa === false ? pinning : others).push({ name: one, role });
  }
  const roles = [...pinning, ...others];
  const isRevoked = await revocationsIn(call);
  const reasons: string[] = [];
  let isTrusted = false;
  for (const named of roles) {
    await pause();
    const chains = await chainsTo(named.role, presented, nowMs, pause);
    isTrusted ||= chains.length > 0;
    const reason =
      rejectionOf(named.role, presented.client, chains, isRevoked) ??
      (await rejectionByServers(cert, call, { role: named.role, presented, chains }));
    if (reason === undefined) return named;
    reasons.push(`${named.name}: ${reason}`);
  }
  if (roles.length === 0) reasons.push("there is no such role");
  return { isTrusted, reasons: reasons.slice(0, MAX_REASONS).join("; ") };
}

function rejectionOf(
  { constraints, requiresCommonName }: Role,
  client: Certificate,
  chains: readonly Chain[],
  isRevoked: (certificate: Certificate) => boolean,
): string | undefined {
  if (chains.length === 0) return "the certificate is not trusted";
  if (chains.every((chain) => chain.some(isRevoked))) return "the certificate or its CA is revoked";
  if (requiresCommonName && client.commonName === "") return "the certificate does not meet require_cn";
  const unmet = unmetConstraint(constraints, client);
  return unmet && `the certificate does not meet ${unmet}`;
}

/** Checks the client's certificate by OCSP, if the role enables it. */
async function rejectionByServers(
  { statuses, wallMs }: Cert,
  { cachedStorage }: Call,
  { role, presented, chains }: { role: Role; presented: Presented; chains: readonly Chain[] },
): Promise<string | undefined> {
  if (!role.ocsp.ocsp_enabled) return undefined;
  const { client: certificate, intermediates } = presented;
  const isOwnIssuer = certificate.native.verify(certificate.native.publicKey);
  if (isOwnIssuer) return undefined;
  // A directly trusted certificate identifies its issuer by its signature.
  const known = [...chains.flatMap(([, issuer]) => issuer ?? []), ...certificatesOf(role), ...intermediates];
  const issuer = await findInSlices([...new Set(known)], ({ native }) => {
    return certificate.native.checkIssued(native) && certificate.native.verify(native.publicKey);
  });
  const { ocsp_cache_size: cacheSize } = readConfig(cachedStorage);
  const verdict = issuer
    ? await statuses.of({ certificate, issuer, settings: role.ocsp, cacheSize, nowMs: wallMs() })
    : "unknown";
  if (verdict === "revoked") return "the certificate is revoked, according to an OCSP server";
  if (verdict === "good" || role.ocsp.ocsp_fail_open) return undefined;
  return "no OCSP server confirmed that the certificate is valid; see the server's log for the reason";
}

/**
 * A role whose first certificate is no CA trusts that certificate alone. It is compared as a whole, since its
 * serial number and its key can be those of another one (CVE-2024-2048, CVE-2025-6037).
 */
async function chainsTo(
  role: Role,
  { client, intermediates }: Presented,
  nowMs: number,
  pause: Pause,
): Promise<readonly Chain[]> {
  const trusted = certificatesOf(role);
  const [first] = trusted;
  if (first && !first.isCa) return sameBytes(first.der, client.der) ? [[client]] : [];
  return await Array.fromAsync(trustedChains({ client, trusted, intermediates, nowMs, pause }));
}

/** The first constraint that the certificate does not meet; `undefined`: it meets all of them. */
function unmetConstraint(constraints: Constraints, certificate: Certificate): keyof Constraints | undefined {
  const { commonName, dnsNames, emailAddresses, uris, organizations, organizationalUnits } = certificate;
  const found: Readonly<Record<Exclude<keyof Constraints, "required_extensions">, readonly string[]>> = {
    allowed_names: [commonName, ...dnsNames, ...emailAddresses],
    allowed_common_names: [commonName],
    allowed_dns_sans: dnsNames,
    allowed_email_sans: emailAddresses,
    allowed_uri_sans: uris,
    allowed_organizations: organizations,
    allowed_organizational_units: organizationalUnits,
  };
  const budget = new MatchBudget("the role's allowed names");
  for (const [name, values] of Object.entries(found) as [keyof typeof found, readonly string[]][]) {
    const patterns = constraints[name];
    const present = new Set(values);
    const isMet = patterns.some((pattern) =>
      pattern.includes("*")
        ? values.some((value) => budget.matchesGlob(pattern, value))
        : present.has(pattern),
    );
    if (patterns.length > 0 && !isMet) return name;
  }
  const hasAll = constraints.required_extensions.every((required) =>
    hasExtension(certificate, required, budget),
  );
  return hasAll ? undefined : "required_extensions";
}

/** @param required `oid:text` or `hex:oid:bytes` */
function hasExtension({ extensions }: Certificate, required: string, budget: MatchBudget): boolean {
  const isHex = required.startsWith("hex:");
  const rest = isHex ? required.slice("hex:".length) : required;
  const colon = rest.indexOf(":");
  const wanted = rest.slice(colon + 1);
  const extension = extensions.find(({ oid }) => oid === rest.slice(0, colon));
  if (!extension) return false;
  return isHex
    ? budget.matchesGlob(wanted.toLowerCase(), extension.value.toHex())
    : budget.matchesGlob(wanted, extensionText(extension));
}
