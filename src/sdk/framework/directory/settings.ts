// LDAP settings shared by the auth method and the secrets engine: servers, Bind DN and user search.

import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { holdsCertificates, inspectCertificatePair } from "#lib/crypto/certificate-check.ts";
import { itemsIn } from "#sdk/logical/fields/collections.ts";
import { type FieldValues, holdingPem, narrowing } from "#sdk/logical/fields/field.ts";
import { choice, onlyWith } from "#sdk/logical/fields/form.ts";
import {
  boolean,
  commaText,
  defaultTrue,
  integer,
  seconds,
  secretText,
  text,
} from "#sdk/logical/fields/scalars.ts";
import { namesSet } from "#sdk/logical/response.ts";
import { firstValues } from "../setting.ts";
import { requireKnownServers, secretHalf } from "../stored-secret.ts";
import { isFilterTemplate } from "./names.ts";

const ALIAS_RULES: readonly string[] = ["never", "finding", "searching", "always"];
const SECRET_FIELDS: readonly string[] = ["bindpass", "client_tls_cert", "client_tls_key"];

export const DIRECTORY_FIELDS = {
  url: commaText("Comma-separated ldap:// or ldaps:// URLs, tried in order."),
  userdn: text("Base DN for user searches, such as ou=people,dc=example,dc=org."),
  userattr: { ...text("Attribute that contains the username."), isCaseless: true as const },
  userfilter: text("User search filter, with {{.UserAttr}} and {{.Username}}. Empty: search by userattr."),
  upndomain: text("Active Directory UPN domain: users bind as name@domain."),
  enable_samaccountname_login: onlyWith("upndomain", boolean("also allow logins by sAMAccountName.")),
  groupdn: text("Base DN for group searches."),
  groupattr: text("Attribute that contains the group name."),
  groupfilter: text("Group search filter, with {{.UserDN}} or {{.Username}}. Empty: no group search."),
  binddn: text("Bind DN for user and group searches."),
  bindpass: secretText("Password of the Bind DN. Never returned."),
  discoverdn: boolean("Use an anonymous bind to search for users."),
  anonymous_group_search: boolean("Use an anonymous bind to search for groups."),
  username_as_alias: boolean("Use the login username as the entity alias instead of the value of userattr."),
  deny_null_bind: narrowing(defaultTrue("Stored but ignored: Coffer always rejects empty passwords.")),
  case_sensitive_names: boolean(
    "Treat user and group names in Coffer as case-sensitive. LDAP matching is unaffected.",
  ),
  use_token_groups: boolean(
    "Use Active Directory's tokenGroups, which includes nested groups, instead of groupfilter.",
  ),
  use_pre111_group_cn_behavior: boolean(
    "Take group names only from an uppercase CN=. Needs login_compatibility.",
  ),
  starttls: boolean("Use StartTLS on ldap:// connections."),
  insecure_tls: boolean("Skip verification of the server's certificate. Dangerous."),
  certificate: holdingPem(text("PEM CA certificates that verify the server's certificate.")),
  client_tls_cert: holdingPem(text("PEM client certificate to present to the server.")),
  client_tls_key: holdingPem(secretText("PEM data of the client certificate's key. Never returned.")),
  tls_min_version: choice(["tls12", "tls13"]),
  tls_max_version: choice(["tls12", "tls13"]),
  dereference_aliases: text("Stored but ignored: aliases are not dereferenced yet."),
  connection_timeout: seconds("Connection timeout before the next URL is tried; 0 uses the default."),
  request_timeout: seconds("Request timeout; 0 uses the default."),
  max_page_size: integer("Page size for searches; 0 or less disables paging."),
  password_policy: text("Password policy for rotating the password of binddn."),
  schema: choice(["openldap", "ad"], 'Directory schema: "openldap" (default) or "ad".'),
  rotation_url: text("URL for rotating the password of binddn, if it differs from url."),
  disable_automated_rotation: boolean("Suspend rotation by rotation_period or rotation_schedule."),
};

export type DirectorySettings = Required<FieldValues<typeof DIRECTORY_FIELDS>>;

export const DIRECTORY_DEFAULTS: DirectorySettings = firstValues(DIRECTORY_FIELDS, {
  url: "ldap://127.0.0.1",
  userattr: "cn",
  userfilter: "({{.UserAttr}}={{.Username}})",
  groupattr: "cn",
  groupfilter: "(|(memberUid={{.Username}})(member={{.UserDN}})(uniqueMember={{.UserDN}}))",
  deny_null_bind: true,
  tls_min_version: "tls12",
  tls_max_version: "tls12",
  dereference_aliases: "never",
  connection_timeout: 30,
  request_timeout: 90,
  schema: "openldap",
});

/** Omitted settings keep their values. @param schemas the supported schemas */
export function withDirectoryFields(
  before: DirectorySettings,
  sent: FieldValues<typeof DIRECTORY_FIELDS>,
  schemas: readonly string[],
): DirectorySettings {
  const given = Object.keys(DIRECTORY_DEFAULTS)
    .map((name) => [name, chosen(name as keyof DirectorySettings, sent)] as const)
    .filter(([, value]) => value !== undefined);
  const ownKey = { shown: sent.client_tls_cert, secret: sent.client_tls_key };
  const directory: DirectorySettings = {
    ...before,
    ...Object.fromEntries(given),
    client_tls_key: secretHalf(ownKey, before.client_tls_key),
  };
  requireUsable(directory, schemas);
  if (sent.bindpass === undefined && before.bindpass !== "")
    requireKnownServers({ secret: "bindpass", before: serversOf(before), after: serversOf(directory) });
  return directory;
}

/** Enumerated settings, for which an empty string selects the default. */
const CHOICES: readonly string[] = ["dereference_aliases", "schema", "tls_min_version", "tls_max_version"];

function chosen(name: keyof DirectorySettings, sent: FieldValues<typeof DIRECTORY_FIELDS>): unknown {
  return sent[name] === "" && CHOICES.includes(name) ? DIRECTORY_DEFAULTS[name] : sent[name];
}

export function describeDirectory(directory: DirectorySettings): JsonObject {
  return Object.fromEntries(Object.entries(directory).filter(([name]) => !SECRET_FIELDS.includes(name)));
}

export function directorySecretsSet({ bindpass, client_tls_key }: DirectorySettings): readonly string[] {
  return namesSet({ bindpass, client_tls_key });
}

export function addressesOf({ url }: DirectorySettings): string[] {
  return itemsIn(url);
}

/** All that receive the bind password. */
export function serversOf(directory: DirectorySettings): string[] {
  const { rotation_url: other } = directory;
  return [...addressesOf(directory), ...(other === "" ? [] : [other])];
}

function requireUsable(config: DirectorySettings, schemas: readonly string[]): void {
  if (addressesOf(config).length === 0 || !addressesOf(config).every(isAddress)) {
    throwInvalid("url: expected comma-separated addresses like ldaps://ldap.example.com");
  }
  if (!isFilterTemplate(config.userfilter, ["UserAttr", "Username"]))
    throwInvalid("invalid userfilter: only {{.UserAttr}} and {{.Username}} are filled in");
  if (!isFilterTemplate(config.groupfilter, ["UserDN", "Username"]))
    throwInvalid("invalid groupfilter: only {{.UserDN}} and {{.Username}} are filled in");
  if (!ALIAS_RULES.includes(config.dereference_aliases))
    throwInvalid(`invalid dereference_aliases: expected ${ALIAS_RULES.join(", ")}`);
  if (!schemas.includes(config.schema)) throwInvalid(`invalid schema: expected ${schemas.join(" or ")}`);
  if (config.rotation_url !== "" && !isAddress(config.rotation_url)) {
    throwInvalid("rotation_url: expected an address like ldaps://ldap.example.com");
  }
  requireTls(config);
}

function requireTls(config: DirectorySettings): void {
  const { certificate, client_tls_cert: own, client_tls_key: key } = config;
  // Imported settings may have a lower minimum. Connections still use at least TLS 1.2.
  const minimums = ["tls10", "tls11", "tls12", "tls13"];
  if (!minimums.includes(config.tls_min_version))
    throwInvalid(`invalid 'tls_min_version': expected "tls12" or "tls13"`);
  if (!["tls12", "tls13"].includes(config.tls_max_version))
    throwInvalid(
      `invalid 'tls_max_version': expected "tls12" or "tls13", since older versions are not secure`,
    );
  if (config.tls_max_version < config.tls_min_version)
    throwInvalid("'tls_max_version' must be greater than or equal to 'tls_min_version'");
  if (certificate !== "" && !holdsCertificates(certificate))
    throwInvalid("failed to parse server tls cert: expected PEM");
  if ((own === "") !== (key === "")) throwInvalid("both client_tls_cert and client_tls_key must be set");
  if (own === "") return;
  const found = inspectCertificatePair({ certificatePem: own, keyPem: key, passphrase: undefined });
  if (typeof found === "string") throwInvalid(`failed to parse client X509 key pair: ${found}`);
}

function isAddress(address: string): boolean {
  return /^ldaps?:\/\/[^/?#@]+\/?$/i.test(address) && URL.canParse(address);
}
