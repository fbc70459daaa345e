// Translates key usages and purposes from the names in requests to those in certificates.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { KEY_USAGES, type KeyUsage } from "#lib/crypto/x509/extensions.ts";
import type { Role } from "./role.ts";

/** Names from Go's crypto/x509, without their prefix and case-insensitive. */
const EXTENDED: Readonly<Record<string, string>> = {
  any: "2.5.29.37.0",
  serverauth: "1.3.6.1.5.5.7.3.1",
  clientauth: "1.3.6.1.5.5.7.3.2",
  codesigning: "1.3.6.1.5.5.7.3.3",
  emailprotection: "1.3.6.1.5.5.7.3.4",
  ipsecendsystem: "1.3.6.1.5.5.7.3.5",
  ipsectunnel: "1.3.6.1.5.5.7.3.6",
  ipsecuser: "1.3.6.1.5.5.7.3.7",
  timestamping: "1.3.6.1.5.5.7.3.8",
  ocspsigning: "1.3.6.1.5.5.7.3.9",
  microsoftservergatedcrypto: "1.3.6.1.4.1.311.10.3.3",
  netscapeservergatedcrypto: "2.16.840.1.113730.4.1",
  microsoftcommercialcodesigning: "1.3.6.1.4.1.311.2.1.22",
  microsoftkernelcodesigning: "1.3.6.1.4.1.311.61.1.1",
};
const OID = /^[0-2](?:\.\d{1,39}){1,64}$/;

/** Older names of the same usages. */
const FORMER: Readonly<Record<string, KeyUsage>> = {
  nonrepudiation: "contentcommitment",
  keycertsign: "certsign",
};

/** `undefined`: there is no such usage. */
function keyUsageNamed(name: string): KeyUsage | undefined {
  const plain = plainName(name, "keyusage");
  const usage = Object.hasOwn(FORMER, plain) ? FORMER[plain] : plain;
  return usage !== undefined && Object.hasOwn(KEY_USAGES, usage) ? (usage as KeyUsage) : undefined;
}

/** Its object identifier. `undefined`: there is no such purpose. */
export function purposeNamed(name: string): string | undefined {
  const plain = plainName(name, "extkeyusage");
  return Object.hasOwn(EXTENDED, plain) ? EXTENDED[plain] : undefined;
}

/** Accepts Go's full constant names too. */
function plainName(name: string, beginning: string): string {
  const plain = name.trim().toLowerCase();
  return plain.startsWith(beginning) ? plain.slice(beginning.length) : plain;
}

/** Omits unknown names, which a stored role may have. */
export function keyUsagesOf(names: readonly string[]): KeyUsage[] {
  return names.flatMap((name) => keyUsageNamed(name) ?? []);
}

/** Omits unknown names too. @throws VaultError invalid_request for an invalid OID */
export function extendedUsagesOf(names: readonly string[], oids: readonly string[]): string[] {
  if (!oids.every((oid) => OID.test(oid)))
    throwInvalid("ext_key_usage_oids must contain OIDs like 1.3.6.1.5.5.7.3.1");
  return [...names.flatMap((name) => purposeNamed(name) ?? []), ...oids];
}

interface UsageNames {
  readonly key_usage?: readonly string[] | undefined;
  readonly ext_key_usage?: readonly string[] | undefined;
}

/**
 * Without an unknown name, a certificate could be valid for every usage.
 * @param purposes those of the certificate. Many guides repeat them in key_usage, which is harmless
 * @throws VaultError invalid_request
 */
export function requireKnownUsages(
  { key_usage: usages = [], ext_key_usage: extended = [] }: UsageNames,
  purposes: readonly string[] = [],
): void {
  const repeats = (name: string) => usages.some(keyUsageNamed) && purposes.includes(purposeNamed(name) ?? "");
  const usage = usages.findIndex((name) => name.trim() !== "" && !keyUsageNamed(name) && !repeats(name));
  if (usage >= 0)
    throwInvalid(
      `key_usage: entry ${usage + 1} is unknown. Names are like DigitalSignature or KeyEncipherment; ServerAuth belongs to ext_key_usage`,
    );
  const purpose = extended.findIndex((name) => name.trim() !== "" && !purposeNamed(name));
  if (purpose >= 0)
    throwInvalid(
      `ext_key_usage: entry ${purpose + 1} is unknown. Names are like ServerAuth, ClientAuth or TimeStamping`,
    );
}

interface Usages {
  readonly keyUsages: readonly KeyUsage[];
  readonly extendedUsages: readonly string[];
}

const known = new WeakMap<Role, Usages>();

export function usagesOfRole(role: Role): Usages {
  const usages = known.get(role) ?? readUsages(role);
  known.set(role, usages);
  return usages;
}

function readUsages(role: Role): Usages {
  const flagged = [
    ...(role.server_flag ? ["serverauth"] : []),
    ...(role.client_flag ? ["clientauth"] : []),
    ...(role.code_signing_flag ? ["codesigning"] : []),
    ...(role.email_protection_flag ? ["emailprotection"] : []),
  ];
  const extended = extendedUsagesOf([...flagged, ...role.ext_key_usage], role.ext_key_usage_oids);
  return { keyUsages: keyUsagesOf(role.key_usage), extendedUsages: [...new Set(extended)] };
}
