// Lists all users, roles, entities, groups and clients that can have policies.
import { type Entity, shownName } from "#core/identity/entity.ts";
import { groupsHolding } from "#core/identity/group.ts";
import type { Identity } from "#core/identity/identity.ts";
import type { Mounts } from "#core/mounts/mounts.ts";
import type {
  KnownLogin,
  KnownSubject,
  ReportScope,
  SubjectSource,
} from "#core/policies/paths/holder-paths.ts";
import { storedNames } from "#core/policies/policy-store.ts";
import type { MountEntry } from "#core/state/mount-entry.ts";
import { viewsOfMount } from "#core/state/mount-view.ts";
import { childNames } from "#core/state/name-lists.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { givesPolicy } from "#core/tokens/token-policies.ts";
import { tokenRoleKey, tokenRoleRecord } from "#core/tokens/token-roles.ts";
import type { Tokens } from "#core/tokens/tokens.ts";
import { filterInSlices, timeSlices } from "#sdk/framework/time-slices.ts";
import { DEFAULT_POLICY } from "#sdk/logical/policy-names.ts";
import { type Login, LoginPolicies, namesIn, sharedBy, USERS } from "./login-policies.ts";

/** Stands for all users who log in at a mount. */
const EVERYBODY = "*";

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

  async *all(scope: ReportScope): AsyncIterable<KnownSubject> {
    const { transaction, namespace } = scope;
    const policies = new LoginPolicies(this.#options.mounts, scope);
    const records = this.#options.identity.records(transaction, namespace);
    for await (const entity of records.entities.all()) {
      if (entity.aliases.length === 0) yield* this.#holdersOf(scope, entity, []);
      for (const alias of entity.aliases) yield* await this.#perLogin(scope, entity, alias, policies);
    }
    for await (const group of records.groups.all()) {
      const parents = groupsHolding([group], (id) => records.groups.byId(id));
      yield {
        kind: "group",
        name: group.name,
        path: `identity/group/id/${group.id}`,
        sources: parents.map(({ id }) => `identity/group/id/${id}`),
        lacksEntity: group.type === "external",
        holder: {
          namespace,
          policies: [...new Set([group, ...parents].flatMap(({ policies }) => policies))],
        },
      };
    }
    for (const mount of await this.#options.mounts.list(transaction, namespace, "auth"))
      yield* this.#loginsAt(scope, mount, policies);
    yield* this.#clients(transaction, namespace);
    // Last, because a role counts toward the caller's limit once for each policy.
    yield* tokenRoles(transaction, namespace);
  }

  async entity(scope: ReportScope, id: string): Promise<KnownSubject | undefined> {
    const entity = this.#options.identity.currentEntity(scope.transaction, scope.namespace, id);
    if (!entity) return undefined;
    const policies = new LoginPolicies(this.#options.mounts, scope);
    const logins: KnownLogin[] = [];
    for (const alias of entity.aliases) logins.push(...(await policies.of(alias)));
    return this.#holdersOf(scope, entity, logins)[0];
  }

  /** A token has the policies of one login, so another login's rules cannot take its access away. */
  async #perLogin(scope: ReportScope, entity: Entity, alias: Login, policies: LoginPolicies) {
    return (await policies.of(alias)).flatMap((login) => this.#holdersOf(scope, entity, [login]));
  }

  /** The entity with the policies of all these logins. None: it is disabled. */
  #holdersOf(
    { transaction, namespace }: ReportScope,
    entity: Entity,
    logins: readonly KnownLogin[],
  ): KnownSubject[] {
    const { tokens, identity } = this.#options;
    const { direct, inherited } = identity.records(transaction, namespace).groupsOf(entity);
    const groups = [...direct, ...inherited].map(({ id }) => `identity/group/id/${id}`);
    const sources = [...groups, ...logins.flatMap((login) => login.sources)];
    const policies = logins.length > 0 ? logins.flatMap((login) => login.policies) : [DEFAULT_POLICY];
    const holder = tokens.rightsOfEntity({ namespace }, entity.id, [...new Set(policies)]);
    const path = `identity/entity/id/${entity.id}`;
    return holder ? [{ kind: "entity", name: shownName(entity), path, sources, logins, holder }] : [];
  }

  async *#loginsAt(
    scope: ReportScope,
    mount: MountEntry,
    ofAliases: LoginPolicies,
  ): AsyncIterable<KnownSubject> {
    const { transaction, namespace } = scope;
    const views = viewsOfMount(transaction, { namespace, uuid: mount.uuid });
    const records = this.#options.identity.records(transaction, namespace);
    const granted = this.#options.mounts.engineOfMount(mount)?.grantedLogins ?? [];
    const login = {
      kind: "login",
      sources: [],
      lacksEntity: true,
      holder: { namespace, policies: [] },
    } as const;
    // An auth method that does not declare its records, such as a plugin, can assign any policy.
    if (granted.length === 0 && mount.type !== "token")
      yield { ...login, name: EVERYBODY, path: mount.path, listedAt: "sys/auth", isDecidedAtLogin: true };
    if (granted[0]?.policiesOfAll) {
      const holder = { namespace, policies: sharedBy(mount, granted[0], views, false).policies };
      yield { ...login, name: EVERYBODY, path: `${mount.path}config`, holder };
    }
    for (const logins of granted) {
      const view = logins.viewOf(views);
      const { policies: besides, sources } = sharedBy(mount, logins, views, true);
      for await (const name of namesIn(logins, view)) {
        // A role or group with an alias's name is not that user's record.
        const entity = USERS.test(logins.folder) && records.entityByAlias(mount.uuid, name);
        const alias = { mountAccessor: mount.accessor, name };
        // Aliases are case-insensitive, so a user whose record differs from the alias in case has its entity.
        if (entity && !hasAlias(entity, alias)) yield* await this.#perLogin(scope, entity, alias, ofAliases);
        const policies = !entity && logins.policiesOf(view, name);
        if (policies)
          yield {
            ...login,
            name,
            path: `${mount.path}${logins.folder}/${name}`,
            sources: [...sources, ...(logins.sourcesOf?.(view, name) ?? []).map((one) => mount.path + one)],
            isDecidedAtLogin: logins.isDecidedAtLogin?.(view, name) === true,
            holder: { namespace, policies: [...policies, ...besides] },
          };
      }
    }
  }

  async *#clients(transaction: Transaction, namespace: string): AsyncIterable<KnownSubject> {
    const { mounts } = this.#options;
    for (const mount of await mounts.list(transaction, namespace, "secret")) {
      const views = viewsOfMount(transaction, { namespace, uuid: mount.uuid });
      for await (const { name, path, policies } of mounts.engineOfMount(mount)?.grantedClients?.(views) ?? [])
        yield { kind: "login", name, path: mount.path + path, sources: [], holder: { namespace, policies } };
    }
  }
}

function hasAlias({ aliases }: Entity, { mountAccessor, name }: Login): boolean {
  return aliases.some((one) => one.mountAccessor === mountAccessor && one.name === name);
}

/** A token can have any subset of its role's policies, so one policy's deny rule does not bind the others. */
async function* tokenRoles(transaction: Transaction, namespace: string): AsyncIterable<KnownSubject> {
  const names = await childNames(transaction, tokenRoleKey(namespace, ""));
  if (names.length === 0) return;
  const policies = [...new Set([...(await storedNames(transaction, namespace, "")), DEFAULT_POLICY])];
  const pause = timeSlices();
  for (const name of names) {
    await pause();
    const role = transaction.read(tokenRoleRecord, tokenRoleKey(namespace, name));
    const path = `auth/token/roles/${name}`;
    for (const policy of role ? await filterInSlices(policies, (one) => givesPolicy(role, one)) : [])
      yield {
        kind: "login",
        name,
        path,
        sources: [],
        lacksEntity: true,
        holder: { namespace, policies: [policy] },
      };
  }
}
