// What the search for activity needs of the core: where secrets lie in the API, and the names of people.
import type { ActivityPathOptions } from "#core/activity/activity-path.ts";
import type { ActivityPlace } from "#core/activity/activity-query.ts";
import { type RightsPaths, rightsPatterns } from "#core/activity/permission-paths.ts";
import { type Entity, shownName } from "#core/identity/entity.ts";
import type { IdentityRecords } from "#core/identity/identity-records.ts";
import { placeBelow } from "#core/mounts/namespaces/locate.ts";
import { searchedNamesOf } from "#core/mounts/secret-names-path.ts";
import { namespacesDownTo } from "#core/state/namespace-record.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { ENGINES } from "../engines/engine-list.ts";
import type { AssembleOptions, SystemPathServices } from "./server-services.ts";

export function activitySources(
  { thread, activity }: Pick<AssembleOptions, "thread" | "activity">,
  { mounts, router, identity }: Pick<SystemPathServices, "mounts" | "router" | "identity">,
): ActivityPathOptions {
  /** Callers may belong to a namespace above. */
  const findEntity = (
    transaction: Transaction,
    namespacePath: string,
    find: (records: IdentityRecords) => Entity | undefined,
  ): Entity | undefined => {
    for (const { namespace } of namespacesDownTo(transaction, namespacePath).reverse()) {
      const entity = find(identity.records(transaction, namespace));
      if (entity) return entity;
    }
    return undefined;
  };
  return {
    search: (query) => activity.everywhere(query),
    placeOf(request, path): ActivityPlace {
      const { namespace, namespacePath, path: own } = placeBelow(thread.cache, request, path);
      const mount = router.findMount(namespace, own)?.entry;
      const name = mount && own.slice(mount.path.length);
      const others = mount && name ? (searchedNamesOf(mounts, mount)?.pathsOf?.(name) ?? []) : [];
      return { namespacePath, paths: [own, ...others.map((one) => `${mount?.path}${one}`)] };
    },
    entityNamed: (transaction, at, name) =>
      findEntity(transaction, at, (records) => records.entityByName(name))?.id,
    nameOfEntity(transaction, at, id) {
      const entity = findEntity(transaction, at, (records) => records.entities.byId(id));
      return entity && shownName(entity);
    },
    rightsPaths: () => declaredRightsPaths(mounts),
    wallMs: () => thread.clock.wallMs(),
  };
}

/** Loads every auth method, since the log also has entries of mounts that no longer exist. */
function declaredRightsPaths(mounts: SystemPathServices["mounts"]): RightsPaths {
  const of = (kind: "auth" | "secret", type: string) =>
    rightsPatterns(mounts.engineOf(kind, type)?.paths ?? []);
  const methods = ENGINES.filter(({ kind }) => kind === "auth");
  const types = ["token", ...methods.flatMap(({ type, formerType = type }) => [type, formerType])];
  return {
    sys: of("secret", "system"),
    identity: of("secret", "identity"),
    ...Object.fromEntries(types.map((type) => [`auth/${type}`, of("auth", type)])),
  };
}
