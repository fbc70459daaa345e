// The allowed domains of a role, indexed so that checking a name does not scan them all.
import type { MatchBudget } from "#lib/base/match-budget.ts";

export class DomainSet {
  readonly #domains: ReadonlySet<string>;

  constructor(domains: readonly string[]) {
    this.#domains = new Set(domains);
  }

  has(name: string): boolean {
    return this.#domains.has(name);
  }

  /** Whether the name ends in a dot and one of the domains. @throws VaultError invalid_request */
  hasParentOf(name: string, budget: MatchBudget): boolean {
    for (let dot = name.indexOf("."); dot >= 0; dot = name.indexOf(".", dot + 1)) {
      budget.spend(name.length - dot);
      if (this.#domains.has(name.slice(dot + 1))) return true;
    }
    return false;
  }
}
