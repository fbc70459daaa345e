// Users, groups and their MFA requirements, as the manual describes them.
import type { Question } from "./question.ts";

interface Entity {
  readonly namespace: string;
  readonly name: string;
  policies: readonly string[];
  isDisabled: boolean;
}

interface Group {
  readonly namespace: string;
  readonly name: string;
  policies: readonly string[];
  entities: readonly string[];
  groups: readonly string[];
}

interface Enforcement {
  readonly namespace: string;
  readonly types: readonly string[];
  readonly entities: readonly string[];
  readonly groups: readonly string[];
}

type Body = Readonly<Record<string, unknown>>;

/** Ids are the names under which worlds keep them, as `{ann}`. */
export class Identities {
  readonly #entities = new Map<string, Entity>();
  readonly #groups = new Map<string, Group>();
  readonly #enforcements = new Map<string, Enforcement>();
  /** Entities by namespace and the name with which they log in. */
  readonly #aliases = new Map<string, string>();

  /** @returns false: rejected */
  write(question: Question, path: string, body: Body): boolean {
    const [kind = "", by = "", ...rest] = path.split("/");
    if (kind === "mfa") return this.#demand(question, path, body);
    const records = kind === "entity" ? this.#entities : this.#groups;
    const { namespace, keep = {} } = question;
    const name = rest.join("/");
    const isHere = ([id, record]: [string, Entity | Group]) =>
      record.namespace === namespace && (by === "id" ? id === name : record.name === name);
    const found = [...records].find(isHere);
    if (!found && by === "id") return false;
    // The path says whom a policy lets change: an id beside it has no effect.
    const id = found?.[0] ?? `{${Object.keys(keep)[0]}}`;
    if (kind === "entity") this.#writeEntity(id, { namespace, name }, body);
    else this.#writeGroup(id, { namespace, name }, body);
    return true;
  }

  #writeEntity(id: string, place: Pick<Entity, "namespace" | "name">, body: Body): void {
    const before = this.#entities.get(id) ?? { ...place, policies: [], isDisabled: false };
    const { policies = before.policies, disabled = before.isDisabled } = body;
    this.#entities.set(id, {
      ...before,
      policies: policies as string[],
      isDisabled: disabled === true,
    });
  }

  #writeGroup(id: string, place: Pick<Group, "namespace" | "name">, body: Body): void {
    const before = this.#groups.get(id) ?? { ...place, policies: [], entities: [], groups: [] };
    const {
      policies = before.policies,
      member_entity_ids: entities = before.entities,
      member_group_ids: groups = before.groups,
    } = body;
    this.#groups.set(id, {
      ...before,
      policies: policies as string[],
      entities: entities as string[],
      groups: groups as string[],
    });
  }

  #demand({ namespace }: Question, path: string, body: Body): boolean {
    if (!path.startsWith("mfa/login-enforcement/")) return true;
    const before = this.#enforcements.get(namespace + path);
    const {
      auth_method_types: types = before?.types ?? [],
      identity_entity_ids: entities = before?.entities ?? [],
      identity_group_ids: groups = before?.groups ?? [],
    } = body as Record<string, string[]>;
    // After misspelling a name, an operator would believe that MFA is enforced.
    const isKnown = (ids: readonly string[], records: Map<string, { namespace: string }>) =>
      ids.every((id) => records.get(id)?.namespace === namespace);
    if (!isKnown(entities, this.#entities) || !isKnown(groups, this.#groups)) return false;
    if (types.some((type) => type !== "approle")) return false;
    this.#enforcements.set(namespace + path, { namespace, types, entities, groups });
    return true;
  }

  name({ namespace }: Question, { name, canonical_id: entity }: Body): void {
    this.#aliases.set(`${namespace}${name}`, String(entity));
  }

  /** An unknown user's first login creates an entity. */
  ofLogin(namespace: string, name: string): string {
    const known = this.#aliases.get(namespace + name);
    if (known !== undefined) return known;
    const id = `new ${namespace}${name}`;
    this.#aliases.set(namespace + name, id);
    this.#entities.set(id, { namespace, name: id.replaceAll(/\W/g, "_"), policies: [], isDisabled: false });
    return id;
  }

  nameOf(entity: string): string {
    return this.#entities.get(entity)?.name ?? "";
  }

  isDisabled(entity: string): boolean {
    return this.#entities.get(entity)?.isDisabled === true;
  }

  policiesOf(entity: string): readonly string[] {
    const ofGroups = this.#groupsOf(entity).flatMap((id) => this.#groups.get(id)?.policies ?? []);
    return [...(this.#entities.get(entity)?.policies ?? []), ...ofGroups];
  }

  /** A group's members have the policies of the groups that it belongs to. */
  #groupsOf(entity: string): readonly string[] {
    const found = new Set<string>();
    const groups = [...this.#groups];
    for (let before = -1; before !== found.size;) {
      before = found.size;
      for (const [id, { entities, groups: below }] of groups)
        if (entities.includes(entity) || below.some((one) => found.has(one))) found.add(id);
    }
    return [...found];
  }

  /** What a namespace demands holds for those below it too. */
  needsFactor(namespace: string, entity: string): boolean {
    const groups = this.#groupsOf(entity);
    return [...this.#enforcements.values()].some(
      (rule) =>
        namespace.startsWith(rule.namespace) &&
        (rule.types.length > 0 ||
          rule.entities.includes(entity) ||
          rule.groups.some((group) => groups.includes(group))),
    );
  }
}
