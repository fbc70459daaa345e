// ldap/role/:name: dynamic roles.
import { decodeBase64 } from "#lib/base/bytes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { renderName, renderText } from "#lib/templates/render-name.ts";
import { listFields } from "#sdk/framework/list-names.ts";
import { type SettingsOf, setting, settingsOf } from "#sdk/framework/setting.ts";
import type { DirectoryChange } from "#sdk/logical/egress.ts";
import { narrowing } from "#sdk/logical/fields/field.ts";
import { longText } from "#sdk/logical/fields/form.ts";
import { seconds, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { type LdapMount, namesBelow } from "../ldap-mount.ts";
import { LdifError, parseLdif } from "./ldif.ts";

export const roleFields = {
  name: text("Name of the role."),
  creation_ldif: setting(
    "creation",
    text(
      "LDIF that creates an account: {{.Username}}, {{.Password}}, {{.DisplayName}}, {{.ExpirationTimeSeconds}}.",
    ),
    { take: withoutBase64 },
  ),
  deletion_ldif: setting("deletion", text("LDIF that deletes an account."), { take: withoutBase64 }),
  rollback_ldif: setting(
    "rollback",
    text("LDIF to apply after a partly failed creation, before deletion_ldif."),
    { take: withoutBase64 },
  ),
  username_template: setting("usernameTemplate", longText("Go template for the names of accounts.")),
  default_ttl: setting("ttlSeconds", seconds("Default TTL of accounts.")),
  max_ttl: setting("maxTtlSeconds", narrowing(seconds("Maximum TTL."))),
  ...listFields,
};
type RoleFields = typeof roleFields;
export type RoleRecord = SettingsOf<RoleFields>;

const roleSettings = settingsOf(roleFields);
export const storedRoles = roleSettings.storedIn<RoleRecord>("role/", "ldap-role");

export const rolePath = definePath<LdapMount>()(roleFields, {
  pattern: "role/:name*",
  keepsOmitted: true,
  takesBounds: true,
  summary: "A role for creating accounts.",
  exists: (_mount, { cachedStorage, fields: { name = "" } }) => storedRoles.has(cachedStorage, name),
  operations: {
    list: reads((_mount, call) => namesBelow(storedRoles.folder, call), {
      summary: "List roles.",
    }),
    read: reads(showRole, { summary: "Read a role." }),
    update: writes(saveRole, { summary: "Create or change a role." }),
    delete: writes(
      (_mount, { cachedStorage, fields: { name = "" } }) => void storedRoles.delete(cachedStorage, name),
      {
        summary: "Delete a role. Its accounts stay valid until their leases expire.",
      },
    ),
  },
});

function showRole(
  _mount: LdapMount,
  { cachedStorage, fields: { name = "" } }: ReadCall<RoleFields>,
): Response | undefined {
  const role = storedRoles.find(cachedStorage, name);
  return role && { data: roleSettings.describe(role) };
}

async function saveRole(
  { context }: LdapMount,
  { cachedStorage, fields: sent, warn }: WriteCall<RoleFields>,
): Promise<undefined> {
  const { name = "" } = sent;
  if (name === "") throwInvalid("missing role name");
  const role = roleSettings.after(storedRoles.find(cachedStorage, name) ?? roleSettings.first, sent);
  const { creation, deletion, rollback, ttlSeconds, maxTtlSeconds } = role;
  if (creation === "") throwInvalid("missing creation_ldif");
  if (deletion === "") throwInvalid("missing deletion_ldif");
  const example = { username: "user", displayName: "token", role: name, issuedAtMs: context.wallMs() };
  for (const [field, ldif] of Object.entries({ creation, deletion, rollback })) {
    if (ldif !== "") await changesOf(`${field}_ldif`, ldif, example);
  }
  await accountName(role, example);
  if (maxTtlSeconds > 0 && ttlSeconds > maxTtlSeconds)
    warn("default_ttl is longer than max_ttl: accounts are valid for max_ttl");
  storedRoles.write(cachedStorage, name, role);
}

/** LDIF may be sent in base64. */
function withoutBase64(ldif: string): string {
  const decoded = ldif.includes(":") ? undefined : decodeBase64(ldif.trim());
  // Other input is later rejected as invalid LDIF.
  return decoded && decoded.length > 0 ? new TextDecoder().decode(decoded) : ldif;
}

const DEFAULT_NAMES =
  '{{ printf "v_%s_%s_%s_%s" (.DisplayName | truncate 8) (.RoleName | truncate 8) (random 10) (unix_time) }}';

export async function accountName(
  { usernameTemplate }: RoleRecord,
  { displayName, role, issuedAtMs }: Omit<AccountFacts, "username">,
): Promise<string> {
  const facts = { DisplayName: plainName(displayName), RoleName: plainName(role) };
  const name = await renderName(usernameTemplate || DEFAULT_NAMES, facts, issuedAtMs);
  return name || throwInvalid("username_template: the resulting name is empty");
}

export interface AccountFacts {
  readonly username: string;
  readonly displayName: string;
  readonly role: string;
  readonly issuedAtMs: number;
  readonly password?: string;
  readonly untilMs?: number;
}

function factsOf(account: AccountFacts): Record<string, string> {
  const { username, displayName, role, issuedAtMs, password = "", untilMs = issuedAtMs } = account;
  const time = (ms: number) => new Date(ms).toISOString().replace(/\.\d+Z$/, "Z");
  return {
    Username: username,
    Password: password,
    DisplayName: plainName(displayName),
    RoleName: role,
    IssueTime: time(issuedAtMs),
    IssueTimeSeconds: String(Math.floor(issuedAtMs / 1000)),
    ExpirationTime: time(untilMs),
    ExpirationTimeSeconds: String(Math.floor(untilMs / 1000)),
  };
}

/** Users control their names, which must not terminate an LDIF line or a DN component (RFC 4514 §2.4). */
function plainName(name: string): string {
  return name.replace(/[\p{C}\p{Zl}\p{Zp},+"\\<>;=#]/gu, "_");
}

/** @param field named in errors */
export async function changesOf(
  field: string,
  ldif: string,
  account: AccountFacts,
): Promise<DirectoryChange[]> {
  const text = await renderText(field, ldif, factsOf(account), account.issuedAtMs);
  try {
    return parseLdif(text);
  } catch (error) {
    if (!(error instanceof LdifError)) throw error;
    return throwInvalid(`invalid ${field}: LDIF is invalid: ${error.message}`);
  }
}
