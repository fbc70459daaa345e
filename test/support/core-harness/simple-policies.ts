// Policies as plain objects: `{ "kv/*": ["read"] }`. An exact path takes precedence over a prefix, a longer prefix
// over a shorter one. Replaces core/policies in tests of other parts.

import type { Acl, AclQuestion } from "#core/model/acl.ts";
import type { PolicySubject } from "#core/model/policy-subject.ts";
import type { Scope } from "#sdk/logical/delegator.ts";
import type { Capability } from "#sdk/logical/operation.ts";

export type Rules = Readonly<Record<string, readonly Capability[]>>;

const ORDER: readonly Capability[] = [
  "sudo",
  "read",
  "list",
  "update",
  "delete",
  "create",
  "patch",
  "subscribe",
];

export class SimplePolicies {
  readonly #rules = new Map<string, Rules>();

  constructor(policies: Readonly<Record<string, Rules>> = {}) {
    for (const [name, rules] of Object.entries(policies)) this.set(name, rules);
  }

  set(name: string, rules: Rules): void {
    this.#rules.set(name, rules);
  }

  exists(_namespace: string, name: string): boolean {
    return name === "root" || name === "default" || this.#rules.has(name);
  }

  /** None is stored. */
  authPreconditions() {
    return [];
  }

  aclOf({ namespace, policies }: PolicySubject): Acl {
    return this.aclFor(namespace, policies);
  }

  aclOfScope(scope: Scope): Acl {
    if ("policies" in scope) return this.aclFor("", scope.policies);
    return new SimpleAcl(
      false,
      scope.paths.map((path) => [path, scope.capabilities]),
    );
  }

  aclFor(_namespace: string, names: readonly string[]): Acl {
    return new SimpleAcl(
      names.includes("root"),
      names.flatMap((name) => Object.entries(this.#rules.get(name) ?? {})),
    );
  }
}

class SimpleAcl implements Acl {
  readonly isRoot: boolean;
  readonly pathPrefixes = [""];
  readonly #rules: readonly (readonly [string, readonly Capability[]])[];

  constructor(isRoot: boolean, rules: readonly (readonly [string, readonly Capability[]])[]) {
    this.isRoot = isRoot;
    this.#rules = rules;
  }

  allows({ operation, path, needsSudo }: AclQuestion): boolean {
    if (this.isRoot || operation === "help") return true;
    const granted = this.#granted(path);
    return granted.has(operation) && (!needsSudo || granted.has("sudo"));
  }

  capabilities(path: string): Capability[] {
    if (this.isRoot) return ["root"];
    const granted = this.#granted(path);
    const found = ORDER.filter((capability) => granted.has(capability));
    return found.length === 0 ? ["deny"] : found;
  }

  maySubscribe(path: string): boolean | undefined {
    return this.isRoot || this.#granted(path).has("subscribe") || undefined;
  }

  mayReachBelow(prefix: string): boolean {
    return (
      this.isRoot || this.#rules.some(([path]) => path.startsWith(prefix) || prefix.startsWith(stem(path)))
    );
  }

  #granted(path: string): Set<Capability> {
    const matching = this.#rules.filter(
      ([rule]) => rule === path || (rule.endsWith("*") && path.startsWith(stem(rule))),
    );
    const best = matching.reduce((longest, [rule]) => Math.max(longest, weight(rule)), 0);
    const granted = new Set(matching.filter(([rule]) => weight(rule) === best).flatMap(([, given]) => given));
    return granted.has("deny") ? new Set() : granted;
  }
}

function stem(rule: string): string {
  return rule.endsWith("*") ? rule.slice(0, -1) : rule;
}

function weight(rule: string): number {
  return rule.endsWith("*") ? rule.length : Number.MAX_SAFE_INTEGER;
}
