// Lists all users, roles, entities and groups that can have policies.
import { type Entity, shownName } from "#core/identity/entity.ts";
import type { Identity } from "#core/identity/identity.ts";
import type { Mounts } from "#core/mounts/mounts.ts";
import type { KnownSubject, SubjectSource } from "#core/policies/paths/holder-paths.ts";
import type { MountEntry } from "#core/state/mount-entry.ts";
import { viewsOfMount } from "#core/state/mount-view.ts";
import type { Transaction } from "#core/state/transaction.ts";
import type { Tokens } from "#core/tokens/tokens.ts";
import type { GrantedLogins } from "#sdk/logical/granted-logins.ts";

const PAGE = 500;
const DEFAULT_POLICY = "default";
/** The prefix of an auth method whose names are alias names: `users`, and GitHub's `map/users`. */
const USERS = /(^|\/)users$/;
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

  async *all(transaction: Transaction, namespace: string): AsyncIterable<KnownSubject> {
    const records = this.#options.identity.records(transaction, namespace);
    /** Users whose entity is already listed. */
    const listed = new Set<string>();
    for await (const entity of records.entities.all()) {
      const holder = this.#holderOf(transaction, namespace, entity);
      if (!holder) continue;
      for (const { mountUuid, name } of entity.aliases) listed.add(`${mountUuid} ${name}`);
      yield holder;
    }
    for await (const { id, name, policies } of records.groups.all())
      yield {
        kind: "group",
        name,
        path: `identity/group/id/${id}`,
        sources: [],
        holder: { namespace, policies },
      };
    for (const mount of await this.#options.mounts.list(transaction, namespace, "auth"))
      for await (const login of this.#loginsAt(transaction, namespace, mount))
        if (!listed.has(`${mount.uuid} ${login.name}`)) yield login;
  }

  entity(transaction: Transaction, namespace: string, id: string): KnownSubject | undefined {
    const entity = this.#options.identity.currentEntity(transaction, namespace, id);
    return entity && this.#holderOf(transaction, namespace, entity);
  }

  /** Includes the policies that the entity gets from the user records of its aliases. */
  #holderOf(transaction: Transaction, namespace: string, entity: Entity): KnownSubject | undefined {
    const { mounts, tokens, identity } = this.#options;
    const { direct, inherited } = identity.records(transaction, namespace).groupsOf(entity);
    const sources = [...direct, ...inherited].map(({ id }) => `identity/group/id/${id}`);
    const ofLogins = entity.aliases.flatMap(({ mountAccessor, name }) => {
      const mount = mounts.byAccessor(transaction, namespace, mountAccessor);
      const users = mount && this.#grantedAt(mount).find(({ folder }) => USERS.test(folder));
      if (!users) return [];
      const views = viewsOfMount(transaction, { namespace, uuid: mount.uuid });
      const own = users.policiesOf(users.viewOf(views), name);
      const ofAll = users.policiesOfAll?.(views, own !== undefined) ?? [];
      if (own) sources.push(`${mount.path}${users.folder}/${name}`);
      for (const path of users.sourcesOf?.(users.viewOf(views), name) ?? []) sources.push(mount.path + path);
      if (ofAll.length > 0) sources.push(`${mount.path}config`);
      return [...(own ?? []), ...ofAll];
    });
    const holder = tokens.rightsOfEntity({ namespace }, entity.id, [
      ...new Set([...ofLogins, DEFAULT_POLICY]),
    ]);
    const path = `identity/entity/id/${entity.id}`;
    return holder && { kind: "entity", name: shownName(entity), path, sources, holder };
  }

  async *#loginsAt(
    transaction: Transaction,
    namespace: string,
    mount: MountEntry,
  ): AsyncIterable<KnownSubject> {
    const views = viewsOfMount(transaction, { namespace, uuid: mount.uuid });
    const granted = this.#grantedAt(mount);
    const ofAll = granted[0]?.policiesOfAll?.(views, false) ?? [];
    if (ofAll.length > 0) {
      const holder = { namespace, policies: [...ofAll, DEFAULT_POLICY] };
      yield { kind: "login", name: EVERYBODY, path: `${mount.path}config`, sources: [], holder };
    }
    for (const logins of granted) {
      const view = logins.viewOf(views);
      const besides = logins.policiesOfAll?.(views, true) ?? [];
      const sources = besides.length > 0 ? [`${mount.path}config`] : [];
      for (let after = "", size = PAGE; size === PAGE; ) {
        const names = await view.scan(logins.storedBelow, { after, limit: PAGE });
        for (const name of names) {
          const policies = logins.policiesOf(view, name);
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

  #grantedAt({ kind, type }: MountEntry): readonly GrantedLogins[] {
    return this.#options.mounts.engineOf(kind, type)?.grantedLogins ?? [];
  }
}
