// Identifies a user as the server in `login_compatibility` does: same entry, same alias, same groups.
import { goLowercase } from "#lib/base/go-lowercase.ts";
import { attributesOfDn, escapeNameValue } from "#sdk/framework/directory/names.ts";
import { findPrincipal, type SearchedDirectory } from "#sdk/framework/directory/server.ts";
import type { DirectorySettings } from "#sdk/framework/directory/settings.ts";
import { type Directory, EgressError } from "#sdk/logical/egress.ts";
import { groupsOf, WHOLE_ENTRY } from "./directory-groups.ts";
import {
  type BoundUser,
  bindUser,
  type Credentials,
  type FoundUser,
  requireFilterMatch,
} from "./directory-user.ts";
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
  // Those servers ignore the filter here, which admits users that it excludes.
  if (!bound.entry) await requireFilterMatch(directory, config, dn, login);
  const values = rules.alias === "entry" ? await userattrOf(directory, config, dn) : bound.values;
  const inDn = config.username_as_alias && rules.takesNameFromDn ? nameInDn(config, dn) : undefined;
  const name = inDn ?? login;
  const shown = inDn ?? (rules.takesNameFromDn ? normalized(config, login) : login);
  const alias = config.username_as_alias ? shown : aliasOf(config, rules, login, { ...bound, values });
  if (!alias) throw new EgressError("refused", `${dn} has no usable ${config.userattr} for its entity alias`);
  const nameOf = (text: string): string => compatibleGroupName(config, text);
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
  config: DirectorySettings,
  login: string,
): Promise<string> {
  const principal = `${login}@${config.upndomain}`;
  const accountName = config.enable_samaccountname_login ? login : undefined;
  const found = await findPrincipal(directory, config, principal, accountName);
  if (found.length === 1 && found[0] !== undefined) return found[0];
  throw new EgressError("refused", `${found.length} entries below userdn match ${principal}; expected one`);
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

/** Unlike `groupNameOf`, this keeps escaped spaces, splits at `;` and leaves an invalid DN as it is. */
function compatibleGroupName({ use_pre111_group_cn_behavior }: DirectorySettings, text: string): string {
  const isCommonName = (type: string): boolean =>
    (use_pre111_group_cn_behavior ? type : type.toUpperCase()) === "CN";
  return attributesOfDn(text).find(({ type }) => isCommonName(type))?.value ?? text;
}
