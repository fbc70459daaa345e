// Verifies a password against the directory, and identifies the user.
import { comparable, escapeNameValue, fillFilter, groupNameOf } from "#sdk/framework/directory/names.ts";
import { bindAccount, findPrincipal, type SearchedDirectory } from "#sdk/framework/directory/server.ts";
import { DIRECTORY_DEFAULTS } from "#sdk/framework/directory/settings.ts";
import { type Directory, type DirectoryEntry, EgressError } from "#sdk/logical/egress.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import { groupsOf, WHOLE_ENTRY } from "./directory-groups.ts";

export interface Credentials {
  /** Normalized. */
  readonly username: string;
  /** As the user has written it: some attributes, such as memberUid, differ by case. */
  readonly written: string;
  readonly password: string;
}

export interface FoundUser {
  readonly alias: AuthGrant["alias"];
  /** Selects the record below `users/`. */
  readonly name: string;
  readonly groups: readonly string[];
}

/** `undefined`: name or password is wrong. */
export async function authenticate(
  directory: Directory,
  config: SearchedDirectory,
  { username, written, password }: Credentials,
): Promise<FoundUser | undefined> {
  const { userdn, upndomain } = config;
  const bound = await bindUser(directory, config, username, password);
  if (!bound) return undefined;
  const { bindName, entry, values } = bound;
  const [dn = ""] = entry || upndomain === "" ? [bindName] : await findPrincipal(directory, config, bindName);
  // The whole domain can bind, and groups cannot be found without the entry.
  if (dn === "" && userdn !== "") return undefined;
  if (!entry) await requireFilterMatch(directory, config, dn, username);
  const name = config.username_as_alias ? username : (values[0] ?? bindName);
  const alias = { name, metadata: { name: username } };
  // The directory's spelling of the name is authoritative.
  const own = values.find((value) => comparable(value, false) === comparable(username, false)) ?? written;
  const search = { dn, username: own, isExactCase: false, nameOf: groupNameOf };
  return { alias, name: username, groups: await groupsOf(directory, config, search) };
}

export interface BoundUser {
  readonly bindName: string;
  /** `undefined`: the user bound without a search. */
  readonly entry: DirectoryEntry | undefined;
  /** The entry's `userattr` values. */
  readonly values: readonly string[];
}

/** Binds as the user, and then as the Bind DN if there is one. `undefined`: name or password is wrong. */
export async function bindUser(
  directory: Directory,
  config: SearchedDirectory,
  username: string,
  password: string,
): Promise<BoundUser | undefined> {
  const { userattr, userdn, upndomain } = config;
  const hasAccount = config.binddn !== "" && config.bindPasswords.some((one) => one !== "");
  const isSearched = config.discoverdn || hasAccount;
  const direct = `${userattr}=${escapeNameValue(username)},${userdn}`;
  const entry = isSearched ? await searchUser(directory, config, username) : undefined;
  const bindName = entry?.dn ?? (upndomain !== "" && !isSearched ? `${username}@${upndomain}` : direct);
  // An unknown user causes a bind too, so that the response takes as long.
  const isRight = await directory.bind(bindName, password);
  if (!isRight || (isSearched && !entry)) return undefined;
  if (hasAccount) await bindAccount(directory, config);
  return { bindName, entry, values: entry?.attributes.get(userattr.toLowerCase()) ?? [] };
}

export function inParentheses(filter: string): string {
  const text = filter.trim();
  return text.startsWith("(") ? text : `(${text})`;
}

/** Whether `userfilter` requires more than the name with which a user binds, however it spells that. */
export function restrictsUsers({
  userfilter,
  userattr,
  upndomain,
}: Pick<SearchedDirectory, "userfilter" | "userattr" | "upndomain">): boolean {
  if (userfilter.trim() === "") return false;
  const UserAttr = upndomain === "" ? userattr : "userPrincipalName";
  // With two names, a filter that spells out one of them does not pass for the template.
  return ["a", "b"].some((Username) => {
    const filled = (filter: string): string => fillFilter(filter, { UserAttr, Username }).toLowerCase();
    return filled(inParentheses(userfilter)) !== filled(DIRECTORY_DEFAULTS.userfilter);
  });
}

/**
 * Applies `userfilter` to a user who bound without a search.
 * @param dn "": unknown. @throws EgressError "refused" unless the entry is readable and matches
 */
export async function requireFilterMatch(
  directory: Directory,
  config: SearchedDirectory,
  dn: string,
  username: string,
): Promise<void> {
  const { userfilter, userattr, upndomain, enable_samaccountname_login } = config;
  // The bind has proven the name, and users may not be allowed to read their entries.
  if (!restrictsUsers(config)) return;
  const filled = (UserAttr: string, Username: string): string =>
    fillFilter(inParentheses(userfilter), { UserAttr, Username });
  const shortAttribute = enable_samaccountname_login ? "sAMAccountName" : "userPrincipalName";
  // A filter that names its own attribute, such as sAMAccountName, expects the name without the domain.
  const filter =
    upndomain === ""
      ? filled(userattr, username)
      : `(|${filled("userPrincipalName", `${username}@${upndomain}`)}${filled(shortAttribute, username)})`;
  const found = dn === "" ? [] : await directory.search(dn, { ...WHOLE_ENTRY, filter, attributes: ["1.1"] });
  if (found.length === 0)
    throw new EgressError(
      "refused",
      `${dn || username} does not match userfilter, or cannot read its own entry`,
    );
}

/** Finds the single matching entry. */
async function searchUser(
  directory: Directory,
  config: SearchedDirectory,
  username: string,
): Promise<DirectoryEntry | undefined> {
  const { userdn, userattr, upndomain, max_page_size: pageSize } = config;
  await bindAccount(directory, config);
  const values =
    upndomain === ""
      ? { UserAttr: userattr, Username: username }
      : { UserAttr: "userPrincipalName", Username: `${username}@${upndomain}` };
  const template = config.userfilter || DIRECTORY_DEFAULTS.userfilter;
  const usual = fillFilter(template, values);
  const filter =
    upndomain !== "" && config.enable_samaccountname_login
      ? `(|${usual}${fillFilter(template, { UserAttr: "sAMAccountName", Username: username })})`
      : usual;
  const entries = await directory.search(userdn, { filter, attributes: [userattr], pageSize });
  return entries.length === 1 ? entries[0] : undefined;
}
