// Verifies a password against the directory, and finds the user's groups.
import {
  comparable,
  escapeNameValue,
  fillFilter,
  groupNameOf,
  sidText,
} from "#sdk/framework/directory/names.ts";
import {
  bindAccount,
  nameOfPrincipal,
  type SearchedDirectory,
  withSomeServer,
} from "#sdk/framework/directory/server.ts";
import type { DirectorySettings } from "#sdk/framework/directory/settings.ts";
import { type Directory, type DirectoryEntry, type Egress, EgressError } from "#sdk/logical/egress.ts";
import type { FoundUser } from "./config.ts";

export interface Credentials {
  /** Normalized. */
  readonly username: string;
  /** As the user has written it: some attributes, such as memberUid, differ by case. */
  readonly written: string;
  readonly password: string;
}

/** `undefined`: name or password is wrong. @throws EgressError if no server responds */
export function findUser(
  egress: Egress,
  config: SearchedDirectory,
  credentials: Credentials,
): Promise<FoundUser | undefined> {
  return withSomeServer(egress, config, (directory) => authenticate(directory, config, credentials));
}

async function authenticate(
  directory: Directory,
  config: SearchedDirectory,
  { username, written, password }: Credentials,
): Promise<FoundUser | undefined> {
  const { userattr, userdn, upndomain } = config;
  const hasAccount = config.binddn !== "" && config.bindPasswords.some((one) => one !== "");
  const isSearched = config.discoverdn || hasAccount;
  const principal = `${username}@${upndomain}`;
  const direct = `${userattr}=${escapeNameValue(username)},${userdn}`;
  const entry = isSearched ? await searchUser(directory, config, username) : undefined;
  const bindName = entry?.dn ?? (upndomain !== "" && !isSearched ? principal : direct);
  // An unknown user causes a bind too, so that the response takes as long.
  const isRight = await directory.bind(bindName, password);
  if (!isRight || (isSearched && !entry)) return undefined;
  if (hasAccount) await bindAccount(directory, config);
  const dn = isSearched || upndomain === "" ? bindName : await nameOfPrincipal(directory, config, principal);
  // The whole domain can bind, and groups cannot be found without the entry.
  if (dn === "" && userdn !== "") return undefined;
  const values = entry?.attributes.get(userattr.toLowerCase()) ?? [];
  const alias = config.username_as_alias ? username : (values[0] ?? bindName);
  // The directory's spelling of the name is authoritative.
  const own = values.find((value) => comparable(value, false) === comparable(username, false)) ?? written;
  if (config.anonymous_group_search) await directory.bind("", "");
  return { alias, groups: await groupsOf(directory, config, { dn, username: own }) };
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
  const usual = fillFilter(config.userfilter, values);
  const filter =
    upndomain !== "" && config.enable_samaccountname_login
      ? `(|${usual}${fillFilter(config.userfilter, { UserAttr: "sAMAccountName", Username: username })})`
      : usual;
  const entries = await directory.search(userdn, { filter, attributes: [userattr], pageSize });
  return entries.length === 1 ? entries[0] : undefined;
}

async function groupsOf(
  directory: Directory,
  config: DirectorySettings,
  { dn, username }: { dn: string; username: string },
): Promise<string[]> {
  const { groupdn, groupattr, groupfilter, max_page_size: pageSize } = config;
  if (config.use_token_groups) return await tokenGroupsOf(directory, dn);
  if (groupdn === "" || groupfilter === "") return [];
  const filter = fillFilter(groupfilter, { UserDN: dn, Username: username });
  const entries = await directory.search(groupdn, { filter, attributes: [groupattr], pageSize });
  const names = entries.flatMap((entry) => {
    const values = entry.attributes.get(groupattr.toLowerCase()) ?? [];
    return values.length > 0 ? values : [entry.dn];
  });
  return [...new Set(names.map(groupNameOf))];
}

const TOKEN_GROUPS = "tokenGroups";
const ANYTHING = "(objectClass=*)";

/** Active Directory computes this list of a user's groups, including nested ones. */
async function tokenGroupsOf(directory: Directory, dn: string): Promise<string[]> {
  const entry = { scope: "entry", filter: ANYTHING, pageSize: 0 } as const;
  const search = { ...entry, attributes: [TOKEN_GROUPS], binary: [TOKEN_GROUPS] };
  const [user] = await directory.search(dn, search);
  const ids = (user?.attributes.get(TOKEN_GROUPS.toLowerCase()) ?? []).flatMap((hex) => sidText(hex) ?? []);
  const found = ids.map(async (id) => {
    try {
      const [group] = await directory.search(`<SID=${id}>`, { ...entry, attributes: ["1.1"] });
      return group?.dn;
    } catch (error) {
      // Groups of other domains cannot be looked up here.
      if (error instanceof EgressError && error.failure === "unusable answer") return undefined;
      throw error;
    }
  });
  const names = (await Promise.all(found)).filter((name) => name !== undefined);
  return [...new Set(names.map(groupNameOf))];
}
