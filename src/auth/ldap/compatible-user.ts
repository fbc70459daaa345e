// Identifies a user as the server in `login_compatibility` does: same entry, same alias, same groups.
import { goLowercase } from "#lib/base/go-lowercase.ts";
import { attributesOfDn, escapeNameValue, fillFilter } from "#sdk/framework/directory/names.ts";
import type { SearchedDirectory } from "#sdk/framework/directory/server.ts";
import type { DirectorySettings } from "#sdk/framework/directory/settings.ts";
import { type Directory, EgressError } from "#sdk/logical/egress.ts";
import { groupsOf, WHOLE_ENTRY } from "./directory-groups.ts";
import { type BoundUser, bindUser, type Credentials, type FoundUser } from "./directory-user.ts";
import type { LoginRules } from "./login-compatibility.ts";

/** `undefined`: name or password is wrong. @throws EgressError "refused" if the entry is not usable */
export async function authenticateCompatibly(
  directory: Directory,
  config: SearchedDirectory,
  rules: LoginRules,
  { written, password }: Credentials,
): Promise<FoundUser | undefined> {
  const login = rules.normalizesName ? normalized(config, written.trim()) : written;
  // Those servers accept a sAMAccountName only after the bind.
  const bound = await bindUser(directory, { ...config, enable_samaccountname_login: false }, login, password);
  if (!bound) return undefined;
  const dn = config.upndomain === "" ? bound.bindName : await dnOfPrincipal(directory, config, login);
  const values = rules.alias === "entry" ? await userattrOf(directory, config, dn) : bound.values;
  const inDn = config.username_as_alias && rules.takesNameFromDn ? nameInDn(config, dn) : undefined;
  const name = inDn ?? login;
  const shown = inDn ?? (rules.takesNameFromDn ? normalized(config, login) : login);
  const alias = config.username_as_alias ? shown : aliasOf(config, rules, login, { ...bound, values });
  if (!alias) throw new EgressError("refused", `${dn} has no usable ${config.userattr} for its entity alias`);
  const nameOf = (text: string): string => groupNameOf(config, text);
  const groups = await groupsOf(directory, config, {
    dn,
    username: login,
    isExactCase: true,
    allowsMissingBase: rules.alias === "entry",
    nameOf,
  });
  // Policy templates can refer to these.
  const metadata = {
    name: login,
    ...(rules.takesNameFromDn && { rawUsername: login, effectiveUsername: alias }),
  };
  return { alias: { name: alias, metadata }, name, groups };
}

async function dnOfPrincipal(
  directory: Directory,
  { userdn, upndomain, enable_samaccountname_login, max_page_size: pageSize }: DirectorySettings,
  login: string,
): Promise<string> {
  const byPrincipal = "(userPrincipalName={{.Principal}})";
  const template = enable_samaccountname_login ? `(|${byPrincipal}(sAMAccountName={{.Name}}))` : byPrincipal;
  const filter = fillFilter(template, { Principal: `${login}@${upndomain}`, Name: login });
  const entries = await directory.search(userdn, { filter, attributes: ["1.1"], pageSize });
  if (entries.length === 1 && entries[0]) return entries[0].dn;
  throw new EgressError("refused", `${entries.length} entries below userdn match ${filter}; expected one`);
}

async function userattrOf(
  directory: Directory,
  { userattr }: DirectorySettings,
  dn: string,
): Promise<readonly string[]> {
  // Vault reads all regular attributes, so an operational one cannot be the alias.
  const [entry] = await directory.search(dn, { ...WHOLE_ENTRY, attributes: ["*"] });
  if (!entry) throw new EgressError("refused", `the entry ${dn} cannot be read`);
  return entry.attributes.get(userattr.toLowerCase()) ?? [];
}

function nameInDn(config: DirectorySettings, dn: string): string | undefined {
  const found = attributesOfDn(dn).find(({ type }) => type.toLowerCase() === config.userattr.toLowerCase());
  return found && normalized(config, found.value);
}

function normalized({ case_sensitive_names }: DirectorySettings, name: string): string {
  return case_sensitive_names ? name : goLowercase(name);
}

function aliasOf(
  { userattr, userdn, upndomain }: DirectorySettings,
  rules: LoginRules,
  login: string,
  { entry, values }: BoundUser,
): string | undefined {
  if (rules.alias === "login name") return login;
  if (rules.alias === "entry") return values[0];
  if (entry) return values.length === 1 ? values[0] : undefined;
  const escaped = escapeNameValue(login).replaceAll("\\=", "=");
  const name = rules.escapesNonAscii ? escaped.replace(/(?<!^\\)#|[^ -~]+/g, escapedInBindName) : escaped;
  return upndomain === "" ? `${userattr}=${name},${userdn}` : `${name}@${upndomain}`;
}

function escapedInBindName(text: string): string {
  return text === "#" ? "\\#" : Buffer.from(text).toString("hex").replace(/../g, "\\$&");
}

function groupNameOf({ use_pre111_group_cn_behavior }: DirectorySettings, text: string): string {
  const isCommonName = (type: string): boolean =>
    (use_pre111_group_cn_behavior ? type : type.toUpperCase()) === "CN";
  return attributesOfDn(text).find(({ type }) => isCommonName(type))?.value ?? text;
}
