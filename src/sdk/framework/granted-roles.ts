// Lists the policies that an auth method grants: through roles and users, or through name mappings.
import type { GrantedLogins } from "#sdk/logical/granted-logins.ts";
import type { RecordKind } from "#sdk/logical/record.ts";
import type { MountViews, ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { RoleTokens } from "./token-settings.ts";

const DEFAULT_POLICY = "default";

interface GrantedRoles
  extends Pick<GrantedLogins, "folder" | "storedBelow" | "storesAccounts" | "aliasOf" | "isDecidedAtLogin"> {
  /** As in `defineRoles`. Default: `cachedStorage`. */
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

type SharedSettings = Pick<RoleTokens["settings"], "policies" | "noDefaultPolicy">;

interface Mappings<Mapping> {
  /** The same in the API and in storage. */
  readonly folders: readonly string[];
  readonly record: RecordKind<Mapping>;
  /** The stored name of a group that a user's record names. */
  readonly groupOf?: (name: string) => string;
}

/**
 * @param sharedOf the token settings of every login
 * @param policiesOfUser maps a user's record and groups to policies, as a login does
 */
export function mappedLogins<
  Mapping extends { readonly policies: readonly string[]; readonly groups?: readonly string[] },
>(
  { folders, record, groupOf = (name) => name }: Mappings<Mapping>,
  sharedOf: (views: Pick<MountViews, "storage" | "cachedStorage">) => SharedSettings | undefined,
  policiesOfUser: NonNullable<GrantedLogins["policiesOfLogin"]>,
): readonly GrantedLogins[] {
  return folders.map((folder): GrantedLogins => {
    // Aliases may contain uppercase letters, but most records are stored in lowercase.
    const find = (view: ReadStorageView, name: string): Mapping | undefined =>
      view.read(record, `${folder}/${name}`) ?? view.read(record, `${folder}/${name.toLowerCase()}`);
    const sourcesOf = (view: ReadStorageView, name: string): readonly string[] =>
      (find(view, name)?.groups ?? []).map((group) => `groups/${groupOf(group)}`);
    return {
      folder,
      storedBelow: `${folder}/`,
      viewOf: ({ storage }) => storage,
      policiesOf: (view, name) => {
        const mapping = find(view, name);
        const ofGroups = sourcesOf(view, name).flatMap((group) => view.read(record, group)?.policies ?? []);
        return mapping && [...mapping.policies, ...ofGroups];
      },
      sourcesOf,
      policiesOfAll: (views) => sharedOf(views)?.policies ?? [],
      addsDefault: (views) => !sharedOf(views)?.noDefaultPolicy,
      policiesOfLogin: (views, name, groups) => [
        ...(sharedOf(views)?.policies ?? []),
        ...policiesOfUser(views, name, groups),
        DEFAULT_POLICY,
      ],
    };
  });
}
