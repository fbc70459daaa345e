// The token policies of a new login through an alias, and whether they are known before that login.
import type { Alias } from "#core/identity/entity.ts";
import type { Mounts } from "#core/mounts/mounts.ts";
import type { KnownLogin, ReportScope } from "#core/policies/paths/holder-paths.ts";
import type { MountEntry } from "#core/state/mount-entry.ts";
import { viewsOfMount } from "#core/state/mount-view.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import type { GrantedLogins } from "#sdk/logical/granted-logins.ts";
import { DEFAULT_POLICY } from "#sdk/logical/policy-names.ts";
import type { MountViews, ReadStorageView } from "#sdk/logical/storage-view.ts";

const PAGE = 500;
/** The prefix of an auth method whose names are alias names: `users`, and GitHub's `map/users`. */
export const USERS = /(^|\/)users$/;

export type Login = Pick<Alias, "mountAccessor" | "name">;
type Given = Pick<KnownLogin, "policies" | "sources" | "isComplete">;

interface Roles {
  /** Roles that have an alias of their own, by that alias in lowercase, which several roles can share. */
  readonly byAlias: Map<string, Given[]>;
  /** Any alias may use the other roles, so only `default` is attributed to it: with, without, or both. */
  readonly byDefault: Map<boolean, Given>;
}

const UNKNOWN: Given = { policies: [DEFAULT_POLICY], sources: [], isComplete: false };

/** Lives for one report, so that each mount's roles are read once. */
export class LoginPolicies {
  readonly #mounts: Mounts;
  readonly #scope: ReportScope;
  readonly #roles = new Map<string, Roles>();

  constructor(mounts: Mounts, scope: ReportScope) {
    this.#mounts = mounts;
    this.#scope = scope;
  }

  /** At least one. Several are alternatives: a token has the policies of one of them. */
  async of({ mountAccessor, name }: Login): Promise<KnownLogin[]> {
    const { transaction, namespace } = this.#scope;
    const mount = this.#mounts.byAccessor(transaction, namespace, mountAccessor);
    const given = mount ? await this.#givenAt(mount, name) : [UNKNOWN];
    return given.map((one) => ({ ...one, name, mountPath: mount?.path ?? "" }));
  }

  async #givenAt(mount: MountEntry, name: string): Promise<Given[]> {
    const { transaction, namespace } = this.#scope;
    const granted = this.#mounts.engineOfMount(mount)?.grantedLogins ?? [];
    const views = viewsOfMount(transaction, { namespace, uuid: mount.uuid });
    const users = granted.find(({ folder }) => USERS.test(folder));
    // Another folder maps groups, which the directory reports only at login.
    if (users) return [{ ...ofUser(mount, users, views, name), isComplete: granted.length === 1 }];
    const roles = this.#roles.get(mount.uuid) ?? (await this.#rolesAt(mount, granted, views));
    this.#roles.set(mount.uuid, roles);
    const own = roles.byAlias.get(name.toLowerCase());
    if (own) return own;
    return roles.byDefault.size > 0 ? [...roles.byDefault.values()] : [UNKNOWN];
  }

  /** A role that the caller cannot read counts as unknown, so that it does not affect the report. */
  async #rolesAt(mount: MountEntry, granted: readonly GrantedLogins[], views: MountViews): Promise<Roles> {
    const roles: Roles = { byAlias: new Map(), byDefault: new Map() };
    const pause = timeSlices(() => undefined);
    for (const logins of granted) {
      const view = logins.viewOf(views);
      for await (const name of namesIn(logins, view)) {
        await pause();
        const isKnown =
          this.#scope.mayRead(`${mount.path}${logins.folder}/${name}`) &&
          !logins.isDecidedAtLogin?.(view, name);
        const policies = (isKnown && logins.policiesOf(view, name)) || UNKNOWN.policies;
        const alias = isKnown ? logins.aliasOf?.(view, name)?.toLowerCase() : undefined;
        const hasDefault = policies.includes(DEFAULT_POLICY);
        if (alias !== undefined && policies.every((one) => this.#scope.mayRead(`sys/policies/acl/${one}`)))
          addRole(roles, alias, { policies, sources: [], isComplete: true });
        else if (!logins.aliasOf)
          roles.byDefault.set(hasDefault, hasDefault ? UNKNOWN : { ...UNKNOWN, policies: [] });
      }
    }
    return roles;
  }
}

function addRole({ byAlias }: Roles, alias: string, given: Given): void {
  byAlias.set(alias, [...(byAlias.get(alias) ?? []), given]);
}

function ofUser(mount: MountEntry, users: GrantedLogins, views: MountViews, name: string) {
  const view = users.viewOf(views);
  const own = users.policiesOf(view, name);
  const shared = sharedBy(mount, users, views, own !== undefined);
  const stored = [...(own ?? []), ...shared.policies];
  // The login's own mapping knows how names match, but always adds `default`.
  const mapped = users.policiesOfLogin?.(views, name, []);
  const policies = mapped?.filter((one) => one !== DEFAULT_POLICY || stored.includes(one)) ?? stored;
  const records = [...(own ? [`${users.folder}/${name}`] : []), ...(users.sourcesOf?.(view, name) ?? [])];
  return {
    policies: [...new Set(policies)],
    sources: [...records.map((path) => mount.path + path), ...shared.sources],
  };
}

/** The policies that a login gets in addition to its record's, and the API paths that decide them. */
export function sharedBy(mount: MountEntry, logins: GrantedLogins, views: MountViews, isListed: boolean) {
  const ofAll = logins.policiesOfAll?.(views, isListed) ?? [];
  const addsDefault = logins.addsDefault?.(views);
  return {
    policies: (addsDefault ?? !isListed) ? [...ofAll, DEFAULT_POLICY] : ofAll,
    sources: ofAll.length > 0 || addsDefault === false ? [`${mount.path}config`] : [],
  };
}

export async function* namesIn({ storedBelow }: GrantedLogins, view: ReadStorageView): AsyncIterable<string> {
  for (let after = "", size = PAGE; size === PAGE;) {
    const names = await view.scan(storedBelow, { after, limit: PAGE });
    yield* names;
    size = names.length;
    after = names.at(-1) ?? "";
  }
}
