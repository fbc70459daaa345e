// Converts a role of Vault or OpenBao to the parameters of a role that allows no more.
import { decodeBase64 } from "#lib/base/bytes.ts";
import type { JsonObject, JsonValue } from "#lib/base/json/raw-json.ts";
import { hasChange, type ServerVersion } from "#sdk/logical/server-version.ts";
import type { ImportedMount, VaultRecord } from "#sdk/logical/vault-import.ts";
import { secondsOf } from "#sdk/vault-format/values.ts";

export interface RoleRules {
  /** The server applies usages with the `KeyUsage` prefix, and Microsoft's code signing usages. */
  readonly hasNewerUsages: boolean;
  /** A role with `key_type=any` signs CSRs but generates no keys. */
  readonly anyKeyNeedsCsr: boolean;
}

export function roleRulesOf(server: ServerVersion): RoleRules {
  return {
    hasNewerUsages: hasChange(server, { vault: ["2.0.0"], openbao: "never" }),
    anyKeyNeedsCsr: hasChange(server, { vault: "always", openbao: "never" }),
  };
}

/** List items that have an effect only in Coffer. */
const IGNORED_ITEMS: Readonly<Record<string, RegExp>> = {
  key_usage: /^\s*(?:keyusage)?(?:nonrepudiation|keycertsign)\s*$/i,
  ext_key_usage: /^\s*extkeyusage/i,
  // Requested names are converted to Punycode, but these are not.
  allowed_domains: /\P{ASCII}/u,
};

const IGNORED_WITHOUT_NEWER_USAGES: typeof IGNORED_ITEMS = {
  ...IGNORED_ITEMS,
  key_usage: /^\s*(?:keyusage|(?:nonrepudiation|keycertsign)\s*$)/i,
  ext_key_usage: /^\s*(?:extkeyusage|microsoft(?:kernel|commercial)codesigning)/i,
};

export function importedRole(mount: ImportedMount<RoleRules>, name: string, record: VaultRecord): JsonObject {
  const parameters: Record<string, JsonValue | undefined> = { ...roleParameters(record) };
  const { hasNewerUsages, anyKeyNeedsCsr } = mount.serverRules;
  const patterns = hasNewerUsages ? IGNORED_ITEMS : IGNORED_WITHOUT_NEWER_USAGES;
  for (const [field, ignored] of Object.entries(patterns)) {
    const value = parameters[field];
    const items: readonly unknown[] = Array.isArray(value) ? value : String(value ?? "").split(",");
    const kept = items.map(String).filter((item) => !ignored.test(item));
    if (kept.length === items.length) continue;
    const dropped = items.filter((item) => ignored.test(String(item)));
    mount.skipped(`${field}=${dropped.join()} of the role ${name}`, "the old server may ignore it");
    parameters[field] = kept;
  }
  // OpenBao stores "permit" by default, so it does not show that anyone chose backdating.
  if (parameters.not_before_bound === "permit") parameters.not_before_bound = "duration";
  if (record.key_type === "any" && anyKeyNeedsCsr) parameters.require_csr = true;
  return parameters;
}

const OTHER_NAMES: Readonly<Record<string, string>> = {
  ttl_duration: "ttl",
  max_ttl_duration: "max_ttl",
  allowed_domains_list: "allowed_domains",
  key_usage_list: "key_usage",
  extended_key_usage_list: "ext_key_usage",
  ou_list: "ou",
  organization_list: "organization",
  issuer: "issuer_ref",
};

function roleParameters(record: VaultRecord): JsonObject {
  const parameters: Record<string, unknown> = {};
  // Current field names come last, so they override legacy ones.
  const named = Object.entries(record).map(([name, value]) => [
    OTHER_NAMES[name] ?? name,
    value,
    name in OTHER_NAMES,
  ]);
  for (const [name, value] of named.sort(([, , a], [, , b]) => Number(a) - Number(b)))
    if (isSet(String(name), value)) parameters[String(name)] = value;
  parameters.ttl ||= record.ttl || record.lease;
  parameters.max_ttl ||= record.max_ttl || record.lease_max;
  for (const name of ["ttl", "max_ttl", "not_before_duration"])
    parameters[name] = secondsOf(parameters[name]);
  if (Array.isArray(record.allowed_ip_sans_cidr))
    parameters.allowed_ip_sans_cidr = record.allowed_ip_sans_cidr.map(cidrOf);
  for (const old of ["lease", "lease_max", "name"]) delete parameters[old];
  return parameters as JsonObject;
}

/** OpenBao stores a network as its address and a base64 mask. */
function cidrOf({ IP: address, Mask: mask }: VaultRecord): string {
  const bits = Array.from(decodeBase64(mask) ?? [], (byte) => Math.clz32(~(byte << 24)));
  return `${address}/${bits.reduce((sum, one) => sum + one)}`;
}

/** Legacy permissions, which apply only if set. */
const OLD_RIGHTS = new Set(["allow_base_domain", "allow_token_displayname", "AllowExpirationPastCA"]);

function isSet(name: string, value: unknown): boolean {
  return OLD_RIGHTS.has(name) ? value === true : value !== null && value !== "";
}
