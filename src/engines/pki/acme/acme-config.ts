// config/acme
import { throwInvalid } from "#lib/base/vault-error.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import { parseCidrs } from "#sdk/framework/bound-cidrs.ts";
import { firstValues } from "#sdk/framework/setting.ts";
import { nameList, textList } from "#sdk/logical/fields/collections.ts";
import { type FieldValues, narrowing } from "#sdk/logical/fields/field.ts";
import { withDefault } from "#sdk/logical/fields/form.ts";
import { boolean, seconds, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import { clusterOf } from "../issuers/authority-urls.ts";
import { findIssuer } from "../issuers/stored-issuers.ts";
import type { PkiMount } from "../pki-mount.ts";
import { storedRoles } from "../roles/role.ts";

const fields = {
  enabled: boolean("Enable ACME."),
  allowed_issuers: narrowing(nameList('Issuers that ACME may use; "*", the default: all.')),
  allowed_roles: narrowing(
    nameList('Roles that ACME may use. The default, "*", allows any role or no role.'),
  ),
  allow_role_ext_key_usage: narrowing(
    boolean(
      "Use the role's extended key usages. By default, certificates are for server authentication only.",
    ),
  ),
  default_directory_policy: text(
    "For directories without a role: sign-verbatim (any validated name), role:<name>, or forbid.",
  ),
  dns_resolver: text("Address and port of the DNS resolver, like 10.0.0.2:53; default: the system's."),
  eab_policy: text(
    "Whether accounts need an external account binding (acme/new-eab): not-required, new-account-required or always-required.",
  ),
  max_ttl: narrowing(withDefault("90d", seconds("Maximum TTL of certificates, in addition to the role's."))),
  challenge_permitted_ip_ranges: narrowing(
    textList(
      "Networks whose hosts may be validated although they are local, link-local or a metadata service.",
    ),
  ),
  challenge_excluded_ip_ranges: narrowing(textList("Networks whose hosts must not be validated.")),
};

/** As the API shows it. */
export type AcmeConfig = Required<FieldValues<typeof fields>>;

const DEFAULT: AcmeConfig = firstValues(fields, {
  allowed_issuers: ["*"],
  allowed_roles: ["*"],
  default_directory_policy: "sign-verbatim",
  eab_policy: "not-required",
  max_ttl: 90 * 86_400,
});
const EAB_POLICIES = ["not-required", "new-account-required", "always-required"];
const KEY = "config/acme";
const configRecord = jsonRecord<AcmeConfig>("pki-acme-config", 1, { defaults: DEFAULT });
/** Authenticates nonces, in hexadecimal. */
const nonceKeyRecord = jsonRecord<{ key: string }>("pki-acme-nonce-key", 1);

export const acmeConfigPath = definePath<PkiMount>()(fields, {
  pattern: "config/acme",
  keepsOmitted: true,
  takesBounds: true,
  summary: "ACME configuration.",
  operations: {
    read: reads((_mount, { cachedStorage, warn }) => {
      if (clusterOf(cachedStorage).path === "") warn("ACME requires path to be set in config/cluster");
      return { data: { ...acmeConfigOf(cachedStorage) } };
    }),
    update: writes((_mount, call) => configure(call)),
  },
});

export function acmeConfigOf(cachedStorage: ReadStorageView): AcmeConfig {
  return cachedStorage.read(configRecord, KEY) ?? DEFAULT;
}

function configure({ cachedStorage, fields: given, warn }: WriteCall<typeof fields>) {
  const config: AcmeConfig = { ...acmeConfigOf(cachedStorage), ...given };
  requireValid(config);
  requireKnownNames(cachedStorage, given);
  if (config.enabled && clusterOf(cachedStorage).path === "") {
    warn(
      "ACME is unavailable until config/cluster has a path: the URL of this mount, like " +
        "https://vault.example.org/v1/pki",
    );
  }
  parseCidrs("challenge_permitted_ip_ranges", config.challenge_permitted_ip_ranges);
  parseCidrs("challenge_excluded_ip_ranges", config.challenge_excluded_ip_ranges);
  cachedStorage.write(configRecord, KEY, config);
  if (nonceKey(cachedStorage) === undefined) writeNonceKey(cachedStorage);
  return { data: { ...config } };
}

function requireValid({
  eab_policy,
  default_directory_policy: policy,
  dns_resolver: resolver,
  max_ttl,
}: AcmeConfig): void {
  if (max_ttl < 1) throwInvalid("max_ttl must be greater than zero");
  if (!EAB_POLICIES.includes(eab_policy))
    throwInvalid(`eab_policy must be one of ${EAB_POLICIES.join(", ")}`);
  if (policy.startsWith("external-policy"))
    throwInvalid("default_directory_policy: external-policy is not supported");
  if (!/^(?:sign-verbatim|forbid|role:\w[\w.-]*)$/.test(policy))
    throwInvalid("default_directory_policy must be sign-verbatim, forbid or role:<name>");
  if (resolver !== "" && !/^(?:[\d.]+|\[[\da-f:.]+\]):\d{1,5}$/i.test(resolver))
    throwInvalid("dns_resolver must be an address and a port, like 10.0.0.2:53");
}

/** A misspelled name would silently disable the directories. */
function requireKnownNames(cachedStorage: ReadStorageView, given: Partial<AcmeConfig>): void {
  const {
    allowed_roles: roles = [],
    allowed_issuers: issuers = [],
    default_directory_policy: policy = "",
  } = given;
  const prefix = "role:";
  if (roles.some((role) => role !== "*" && !storedRoles.has(cachedStorage, role)))
    throwInvalid("allowed_roles names a role that does not exist");
  if (policy.startsWith(prefix) && !storedRoles.has(cachedStorage, policy.slice(prefix.length)))
    throwInvalid("default_directory_policy names a role that does not exist");
  if (issuers.some((issuer) => issuer !== "*" && !findIssuer(cachedStorage, issuer)))
    throwInvalid("allowed_issuers names an issuer that does not exist");
}

const NONCE_KEY = "acme/nonce-key";

export function nonceKey(cachedStorage: ReadStorageView): Uint8Array | undefined {
  const record = cachedStorage.read(nonceKeyRecord, NONCE_KEY);
  return record && Uint8Array.fromHex(record.key);
}

function writeNonceKey(cachedStorage: StorageView): void {
  cachedStorage.write(nonceKeyRecord, NONCE_KEY, { key: secureRandom.bytes(32).toHex() });
}
