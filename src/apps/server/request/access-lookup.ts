// Lists all users, roles, entities, groups and clients that can have policies.
import { type Entity, shownName } from "#core/identity/entity.ts";
import { groupsHolding } from "#core/identity/group.ts";
import type { Identity } from "#core/identity/identity.ts";
import type { Mounts } from "#core/mounts/mounts.ts";
import type { KnownSubject, SubjectSource } from "#core/policies/paths/holder-paths.ts";
import { storedNames } from "#core/policies/policy-store.ts";
import type { MountEntry } from "#core/state/mount-entry.ts";
import { viewsOfMount } from "#core/state/mount-view.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { givesPolicy } from "#core/tokens/token-policies.ts";
import { tokenRoleKey, tokenRoleRecord } from "#core/tokens/token-roles.ts";
import type { Tokens } from "#core/tokens/tokens.ts";
import { filterInSlices } from "#sdk/framework/time-slices.ts";
import type { GrantedLogins } from "#sdk/logical/granted-logins.ts";
import type { MountViews } from "#sdk/logical/storage-view.ts";

const PAGE = 500;
const DEFAULT_POLICY = "default";
/** The prefix of an auth method whose names are alias names: `users`, and GitHub's `map/users`. */
const USERS = /(^|\/)users$/;
/** Stands for all users who log in at a mount. */
const EVERYBODY = "*";

type Login = Pick<Entity["aliases"][number], "mountAccessor" | "name">;

interface AccessLookupOptions {
  readonly mounts: Mounts;
  readonly identity: Identity;
  readonly tokens: Tokens;
}

export class AccessLookup implements SubjectSource {
  readonly #options: AccessLookupOptions;

  constructor(options: AccessLookupOptions) {
    this.#options = options;
  }

  async *all(transaction: Transaction, namespace: string): AsyncIterable<KnownSubject> {
    const records = this.#options.identity.records(transaction, namespace);
    for await (const entity of records.entities.all()) {
      // A token has the policies of one login, so another login's rules cannot take its access away.
      const logins = entity.aliases.length > 0 ? entity.aliases.map((alias) => [alias]) : [[]];
      for (const aliases of logins) {
        const holder = this.#holderOf(transaction, namespace, entity, aliases);
        if (holder) yield holder;
      }
    }
    for await (const group of records.groups.all()) {
      const parents = groupsHolding([group], (id) => records.groups.byId(id));
      yield {
        kind: "group",
        name: group.name,
        path: `identity/group/id/${group.id}`,
        sources: parents.map(({ id }) => `identity/group/id/${id}`),
        holder: {
          namespace,
          policies: [...new Set([group, ...parents].flatMap(({ policies }) => policies))],
        },
      };
    }
    for (const mount of await this.#options.mounts.list(transaction, namespace, "auth"))
      yield* this.#loginsAt(transaction, namespace, mount);
    yield* this.#clients(transaction, namespace);
    // Last, because a role counts toward the caller's limit once for each policy.
    yield* tokenRoles(transaction, namespace);
  }

  entity(transaction: Transaction, namespace: string, id: string): KnownSubject | undefined {
    const entity = this.#options.identity.currentEntity(transaction, namespace, id);
    return entity && this.#holderOf(transaction, namespace, entity);
  }

  /** Includes the policies that the entity gets from the user records of these aliases. */
  #holderOf(
    transaction: Transaction,
    namespace: string,
    entity: Entity,
    aliases: readonly Login[] = entity.aliases,
  ): KnownSubject | undefined {
    const { mounts, tokens, identity } = this.#options;
    const { direct, inherited } = identity.records(transaction, namespace).groupsOf(entity);
    const sources = [...direct, ...inherited].map(({ id }) => `identity/group/id/${id}`);
    const ofLogins = aliases.flatMap(({ mountAccessor, name }) => {
      const mount = mounts.byAccessor(transaction, namespace, mountAccessor);
      const users = mount && this.#grantedAt(mount).find(({ folder }) => USERS.test(folder));
      if (!users) return [DEFAULT_POLICY];
      const views = viewsOfMount(transaction, { namespace, uuid: mount.uuid });
      const own = users.policiesOf(users.viewOf(views), name);
      const shared = sharedBy(mount, users, views, own !== undefined);
      if (own) sources.push(`${mount.path}${users.folder}/${name}`);
      for (const path of users.sourcesOf?.(users.viewOf(views), name) ?? []) sources.push(mount.path + path);
      sources.push(...shared.sources);
      return [...(own ?? []), ...shared.policies];
    });
    const policies = aliases.length > 0 ? [...new Set(ofLogins)] : [DEFAULT_POLICY];
    const holder = tokens.rightsOfEntity({ namespace }, entity.id, policies);
    const path = `identity/entity/id/${entity.id}`;
    return holder && { kind: "entity", name: shownName(entity), path, sources, holder };
  }

  async *#loginsAt(
    transaction: Transaction,
    namespace: string,
    mount: MountEntry,
  ): AsyncIterable<KnownSubject> {
    const views = viewsOfMount(transaction, { namespace, uuid: mount.uuid });
    const records = this.#options.identity.records(transaction, namespace);
    const granted = this.#grantedAt(mount);
    if (granted[0]?.policiesOfAll?.(views, false).length) {
      const holder = { namespace, policies: sharedBy(mount, granted[0], views, false).policies };
      yield { kind: "login", name: EVERYBODY, path: `${mount.path}config`, sources: [], holder };
    }
    for (const logins of granted) {
      const view = logins.viewOf(views);
      const { policies: besides, sources } = sharedBy(mount, logins, views, true);
      // A role or group with an alias's name is not that user's record.
      const entityOf = (name: string) => USERS.test(logins.folder) && records.entityByAlias(mount.uuid, name);
      for (let after = "", size = PAGE; size === PAGE; ) {
        const names = await view.scan(logins.storedBelow, { after, limit: PAGE });
        for (const name of names) {
          const entity = entityOf(name);
          if (entity)
            yield* this.#otherSpelling(transaction, namespace, entity, {
              mountAccessor: mount.accessor,
              name,
            });
          const policies = !entity && logins.policiesOf(view, name);
          const path = `${mount.path}${logins.folder}/${name}`;
          if (policies)
            yield {
              kind: "login",
              name,
              path,
              sources: [...sources, ...(logins.sourcesOf?.(view, name) ?? []).map((one) => mount.path + one)],
              holder: { namespace, policies: [...policies, ...besides] },
            };
        }
        size = names.length;
        after = names.at(-1) ?? "";
      }
    }
  }

  /** Aliases are case-insensitive, so a user whose record differs from the alias in case has its entity. */
  #otherSpelling(transaction: Transaction, namespace: string, entity: Entity, user: Login): KnownSubject[] {
    const isListed = entity.aliases.some(
      (one) => one.mountAccessor === user.mountAccessor && one.name === user.name,
    );
    const holder = !isListed && this.#holderOf(transaction, namespace, entity, [user]);
    return holder ? [holder] : [];
  }

  async *#clients(transaction: Transaction, namespace: string): AsyncIterable<KnownSubject> {
    const { mounts } = this.#options;
    for (const mount of await mounts.list(transaction, namespace, "secret")) {
      const views = viewsOfMount(transaction, { namespace, uuid: mount.uuid });
      for await (const { name, path, policies } of mounts.engineOfMount(mount)?.grantedClients?.(views) ?? [])
        yield { kind: "login", name, path: mount.path + path, sources: [], holder: { namespace, policies } };
    }
  }

  #grantedAt({ kind, type }: MountEntry): readonly GrantedLogins[] {
    return this.#options.mounts.engineOf(kind, type)?.grantedLogins ?? [];
  }
}

/** The policies that a login gets in addition to its record's, and the API paths that decide them. */
function sharedBy(mount: MountEntry, logins: GrantedLogins, views: MountViews, isListed: boolean) {
  const ofAll = logins.policiesOfAll?.(views, isListed) ?? [];
  const addsDefault = logins.addsDefault?.(views);
  return {
    policies: (addsDefault ?? !isListed) ? [...ofAll, DEFAULT_POLICY] : ofAll,
    sources: ofAll.length > 0 || addsDefault === false ? [`${mount.path}config`] : [],
  };
}

/** A token can have any subset of its role's policies, so one policy's deny rule does not bind the others. */
async function* tokenRoles(transaction: Transaction, namespace: string): AsyncIterable<KnownSubject> {
  const names = (await Array.fromAsync(transaction.allChildren(tokenRoleKey(namespace, "")))).flat();
  if (names.length === 0) return;
  const policies = [...new Set([...(await storedNames(transaction, namespace, "")), DEFAULT_POLICY])];
  for (const name of names) {
    const role = transaction.read(tokenRoleRecord, tokenRoleKey(namespace, name));
    const path = `auth/token/roles/${name}`;
    for (const policy of role ? await filterInSlices(policies, (one) => givesPolicy(role, one)) : [])
      yield { kind: "login", name, path, sources: [], holder: { namespace, policies: [policy] } };
  }
}
