// To whom a method gives which policies: roles and users with settings of their own, or names in maps.
import type { GrantedLogins } from "#sdk/logical/granted-logins.ts";
import type { RecordKind } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { RoleTokens } from "./token-settings.ts";

const DEFAULT_POLICY = "default";

interface GrantedRoles extends Pick<GrantedLogins, "folder" | "storedBelow" | "storesAccounts" | "aliasOf"> {
  /** As in `defineRoles`. Default: `settings`. */
  readonly area?: "cachedStorage" | "storage";
  read(view: ReadStorageView, name: string): RoleTokens | undefined;
}

export function grantedRoles({ area = "cachedStorage", read, ...declared }: GrantedRoles): GrantedLogins {
  return {
    ...declared,
    viewOf: (views) => views[area],
    policiesOf(view, name) {
      const settings = read(view, name)?.settings;
      return settings && [...settings.policies, ...(settings.noDefaultPolicy ? [] : [DEFAULT_POLICY])];
    },
  };
}

/**
 * @param folders of the API and of the storage, which have the same names
 * @param policiesOfAll as in `GrantedLogins`
 * @param policiesOfUser of a user's record and of the groups, as a login maps them
 */
export function mappedLogins<
  Mapping extends { readonly policies: readonly string[]; readonly groups?: readonly string[] },
>(
  folders: readonly string[],
  record: RecordKind<Mapping>,
  policiesOfAll: NonNullable<GrantedLogins["policiesOfAll"]>,
  policiesOfUser: NonNullable<GrantedLogins["policiesOfLogin"]>,
): readonly GrantedLogins[] {
  return folders.map((folder): GrantedLogins => {
    // Aliases may have capitals, which most records are stored without.
    const find = (view: ReadStorageView, name: string): Mapping | undefined =>
      view.read(record, `${folder}/${name}`) ?? view.read(record, `${folder}/${name.toLowerCase()}`);
    const sourcesOf = (view: ReadStorageView, name: string): readonly string[] =>
      (find(view, name)?.groups ?? []).map((group) => `groups/${group}`);
    return {
      folder,
      storedBelow: `${folder}/`,
      viewOf: ({ storage }) => storage,
      policiesOf: (view, name) => {
        const mapping = find(view, name);
        const ofGroups = sourcesOf(view, name).flatMap((group) => view.read(record, group)?.policies ?? []);
        return mapping && [...mapping.policies, ...ofGroups, "default"];
      },
      sourcesOf,
      policiesOfAll,
      policiesOfLogin: (views, name, groups) => [
        ...policiesOfAll(views, true),
        ...policiesOfUser(views, name, groups),
        DEFAULT_POLICY,
      ],
    };
  });
}
