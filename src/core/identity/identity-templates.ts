// Values of an entity, its aliases and its groups for templates in policies.
import type { CallerIdentity, TemplateContext, TemplateExpression } from "../model/caller-identity.ts";
import type { StateCache } from "../state/state-cache.ts";
import { type Entity, withLoginAlias } from "./entity.ts";
import type { Group } from "./group.ts";
import type { Metadata } from "./metadata.ts";

/** Heap size of the templates of one login, without its metadata. */
const BYTES_PER_LOGIN = 512;

/** ACLs are cached by their templates, so equal logins must get the same object. */
export function templatesByLogin(
  entity: Entity,
  groups: readonly Group[],
  cache: Pick<StateCache, "charge">,
): CallerIdentity["templatesOf"] {
  const ofLastLogin = new IdentityTemplates(entity, groups);
  let others: Map<string, IdentityTemplates> | undefined;
  return (login) => {
    const seen = withLoginAlias(entity, login);
    if (seen === entity) return ofLastLogin;
    others ??= new Map();
    return others.getOrInsertComputed(JSON.stringify(login), (key) => {
      cache.charge(BYTES_PER_LOGIN + 2 * key.length);
      return new IdentityTemplates(seen, groups);
    });
  };
}

export class IdentityTemplates implements TemplateContext {
  readonly #entity: Entity;
  readonly #groups: readonly Group[];

  /** @param groups includes inherited groups */
  constructor(entity: Entity, groups: readonly Group[]) {
    this.#entity = entity;
    this.#groups = groups;
  }

  valueOf(expression: TemplateExpression): string | undefined {
    switch (expression.of) {
      case "entity":
        return expression.field === "metadata"
          ? valueAt(this.#entity.metadata, expression.key)
          : this.#entity[expression.field];
      case "alias":
        return this.#aliasValue(expression);
      case "group":
        return this.#groupValue(expression);
    }
  }

  /** Only the accessor counts: aliases of other mounts may have the same name (CVE-2021-43998). */
  #aliasValue(expression: TemplateExpression & { of: "alias" }): string | undefined {
    const alias = this.#entity.aliases.find(({ mountAccessor }) => mountAccessor === expression.accessor);
    if (!alias) return undefined;
    if (expression.field === "metadata") return valueAt(alias.metadata, expression.key);
    if (expression.field === "custom_metadata") return valueAt(alias.customMetadata, expression.key);
    return alias[expression.field];
  }

  #groupValue(expression: TemplateExpression & { of: "group" }): string | undefined {
    const group = this.#groups.find((each) => each[expression.by] === expression.group);
    if (!group) return undefined;
    return expression.field === "metadata"
      ? valueAt(group.metadata, expression.key)
      : group[expression.field];
  }
}

function valueAt(metadata: Metadata | null, key: string): string | undefined {
  return metadata && Object.hasOwn(metadata, key) ? metadata[key] : undefined;
}
