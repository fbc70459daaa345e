// auth/<mount>/groups and users: policies of the directory's groups and users, and further groups of users.
import { goLowercase } from "#lib/base/go-lowercase.ts";
import { comparable } from "#sdk/framework/directory/names.ts";
import { mappedLogins } from "#sdk/framework/granted-roles.ts";
import { namesPath, scanNames } from "#sdk/framework/list-names.ts";
import { anyPolicies, textList } from "#sdk/logical/fields/collections.ts";
import { givesAnyRight } from "#sdk/logical/fields/field.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { type AnyPath, definePath, type ReadCall, reads, writes } from "#sdk/logical/path.ts";
import { grantablePolicies } from "#sdk/logical/policy-names.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { type Config, type Ldap, nameIn, readConfig } from "./config.ts";

interface Mapping {
  policies: readonly string[];
  /** Lowercase, unless names are case-sensitive. Only for users. */
  groups: readonly string[];
}

const mappingRecord = jsonRecord<Mapping>("ldap-mapping", 1);

const groupFields = {
  name: text("Name of the group. Case-insensitive."),
  policies: anyPolicies("Policies of its members."),
};
const userFields = {
  name: text("Name of the user. Case-insensitive."),
  policies: anyPolicies("Policies of the user."),
  groups: givesAnyRight(textList("Groups of the user, in addition to its LDAP groups.")),
};

export const policyPaths: readonly AnyPath<Ldap>[] = [
  ...["groups", "users"].map((folder) =>
    namesPath<Ldap>({
      pattern: folder,
      summary: `Names of ${folder} with policies.`,
      // Names may contain slashes.
      list: ({ storage, fields }) => scanNames(storage, `${folder}/`, fields),
    }),
  ),
  definePath<Ldap>()(groupFields, {
    pattern: "groups/:name*",
    caseless: ["name"],
    printable: ["name"],
    summary: "Policies of a group.",
    operations: {
      read: reads((_ldap, call) => {
        const group = call.storage.read(mappingRecord, `groups/${nameOf(call)}`);
        return group && { data: { policies: group.policies } };
      }),
      update: writes((_ldap, call) => {
        const { policies = [] } = call.fields;
        const group = { policies: grantablePolicies(policies), groups: [] };
        call.storage.write(mappingRecord, `groups/${nameOf(call)}`, group);
      }),
      delete: writes((_ldap, call) => void call.storage.delete(`groups/${nameOf(call)}`)),
    },
  }),
  definePath<Ldap>()(userFields, {
    pattern: "users/:name*",
    caseless: ["name"],
    printable: ["name"],
    summary: "Policies and additional groups of a user.",
    operations: {
      read: reads((_ldap, call) => {
        const user = call.storage.read(mappingRecord, `users/${nameOf(call)}`);
        if (!user) return undefined;
        const { groups, policies } = user;
        // Vault's format is ambiguous if a name contains a comma.
        const list = groups.some((name) => name.includes(",")) && { groups_list: groups };
        return { data: { groups: groups.join(","), ...list, policies } };
      }),
      update: writes((_ldap, call) => {
        const { policies = [], groups = [] } = call.fields;
        const isCaseSensitive = readConfig(call.cachedStorage)?.directory.case_sensitive_names === true;
        const kept = groups.map((group) => comparable(group, isCaseSensitive)).sort();
        const user = { policies: grantablePolicies(policies), groups: kept };
        call.storage.write(mappingRecord, `users/${nameOf(call)}`, user);
      }),
      delete: writes((_ldap, call) => void call.storage.delete(`users/${nameOf(call)}`)),
    },
  }),
];

export const grantedLogins = mappedLogins(
  { folders: ["users", "groups"], record: mappingRecord },
  ({ cachedStorage }) => readConfig(cachedStorage)?.token,
  (views, name, groups) => policiesOf(views, name, groups).policies,
);

function nameOf({ cachedStorage, request, fields }: ReadCall<{ name: typeof groupFields.name }>): string {
  return nameIn(cachedStorage, request, fields.name ?? "");
}

/** A user's groups, and the policies of the user and those groups. */
export function policiesOf(
  { storage, cachedStorage }: Pick<ReadCall, "storage" | "cachedStorage">,
  username: string,
  directoryGroups: readonly string[],
): { policies: readonly string[]; groups: readonly string[] } {
  const config = readConfig(cachedStorage);
  const mappingsOf = (folder: string, name: string): Mapping[] =>
    storedNames(config, folder, name).flatMap((one) => storage.read(mappingRecord, `${folder}/${one}`) ?? []);
  const users = mappingsOf("users", username);
  const groups = [...new Set([...users.flatMap((user) => user.groups), ...directoryGroups])];
  const mappings = [...users, ...groups.flatMap((group) => mappingsOf("groups", group))];
  const policies = [...new Set(mappings.flatMap((mapping) => mapping.policies))];
  // The old server also matches group aliases by its own lowercase.
  const others = config?.loginCompatibility ? groups.filter(hasOtherLowercase).map(goLowercase) : [];
  return { policies, groups: [...groups, ...others] };
}

/** The names of the records that apply to a user or group. Imported ones have the old server's lowercase. */
function storedNames(config: Config | undefined, folder: string, name: string): readonly string[] {
  const isCaseSensitive = config?.directory.case_sensitive_names === true;
  if (!config?.loginCompatibility) {
    if (folder === "groups") return [comparable(name, isCaseSensitive)];
    return [isCaseSensitive ? name : name.toLowerCase()];
  }
  const text = name.normalize();
  return isCaseSensitive ? [text] : [...new Set([text.toLowerCase(), goLowercase(text)])];
}

function hasOtherLowercase(name: string): boolean {
  return goLowercase(name) !== name.toLowerCase();
}
