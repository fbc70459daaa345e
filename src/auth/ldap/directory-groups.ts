// Finds the groups of a user in the directory.
import { fillFilter, sidText } from "#sdk/framework/directory/names.ts";
import type { DirectorySettings } from "#sdk/framework/directory/settings.ts";
import { type Directory, EgressError } from "#sdk/logical/egress.ts";

export interface GroupSearch {
  readonly dn: string;
  readonly username: string;
  /** Whether `groupattr` counts only with the directory's capitalization. */
  readonly isExactCase: boolean;
  /** Whether a `groupdn` that is missing or hidden has no groups, instead of failing the login. */
  readonly allowsMissingBase?: boolean;
  /** Converts a DN or a `groupattr` value to the name of a group. */
  nameOf(text: string): string;
}

export async function groupsOf(
  directory: Directory,
  config: DirectorySettings,
  search: GroupSearch,
): Promise<string[]> {
  if (config.anonymous_group_search) await directory.bind("", "");
  const found = config.use_token_groups
    ? await tokenGroupsOf(directory, search.dn)
    : await filteredGroupsOf(directory, config, search);
  return [...new Set(found.map(search.nameOf))];
}

async function filteredGroupsOf(
  directory: Directory,
  { groupdn, groupattr, groupfilter, max_page_size: pageSize }: DirectorySettings,
  { dn, username, isExactCase, allowsMissingBase = false }: GroupSearch,
): Promise<readonly string[]> {
  if (groupdn === "" || groupfilter === "") return [];
  const filter = fillFilter(groupfilter, { UserDN: dn, Username: username });
  const entries = await directory.search(groupdn, {
    filter,
    attributes: [groupattr],
    pageSize,
    isExactCase,
    allowsMissingBase,
  });
  return entries.flatMap((entry) => {
    const values = entry.attributes.get(groupattr.toLowerCase()) ?? [];
    return values.length > 0 ? values : [entry.dn];
  });
}

const TOKEN_GROUPS = "tokenGroups";
export const WHOLE_ENTRY = { scope: "entry", filter: "(objectClass=*)", pageSize: 0 } as const;

/** Active Directory computes this list of a user's groups, including nested ones. */
async function tokenGroupsOf(directory: Directory, dn: string): Promise<readonly string[]> {
  const search = { ...WHOLE_ENTRY, attributes: [TOKEN_GROUPS], binary: [TOKEN_GROUPS] };
  const [user] = await directory.search(dn, search);
  const ids = (user?.attributes.get(TOKEN_GROUPS.toLowerCase()) ?? []).flatMap((hex) => sidText(hex) ?? []);
  const found = ids.map(async (id) => {
    try {
      const [group] = await directory.search(`<SID=${id}>`, { ...WHOLE_ENTRY, attributes: ["1.1"] });
      return group?.dn;
    } catch (error) {
      // Groups of other domains cannot be looked up here.
      if (error instanceof EgressError && error.failure === "unusable answer") return undefined;
      throw error;
    }
  });
  return (await Promise.all(found)).filter((name) => name !== undefined);
}
