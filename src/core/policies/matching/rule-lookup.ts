// Finds the one rule that applies to a path: the exact one, or the wildcard rule of highest priority.
import { type CapabilitySet, grantsSomething } from "../capability-set.ts";
import { DenyIndex, type FoldedDeny } from "./deny-index.ts";
import { type Grant, hasCapability } from "./grant.ts";
import type { RuleTable } from "./rule-table.ts";
import type { WildcardIndex } from "./wildcard-index.ts";
import { byPriority, type WildcardRule } from "./wildcard-rules.ts";

interface IndexedRules {
  readonly table: RuleTable;
  /** Its rules also apply, except at the paths of `table`. */
  readonly shared: RuleTable | undefined;
  /** Of both tables. */
  readonly wildcards: WildcardIndex;
  /** Whether a rule with `+` and no final `*` denies. It also denies lists, whose path ends in a slash. */
  readonly hasSegmentDenies: boolean;
}

export function lookupOf(
  table: RuleTable,
  wildcards: WildcardIndex,
  shared: RuleLookup | undefined,
): RuleLookup {
  const hasSegmentDenies = shared?.rules.hasSegmentDenies === true || table.wildcards.some(isSegmentDeny);
  const { denies } = table;
  return new RuleLookup(
    { table, shared: shared?.rules.table, wildcards, hasSegmentDenies },
    denies.length > 0 ? new DenyIndex(denies, shared?.denies) : shared?.denies,
  );
}

export class RuleLookup {
  readonly rules: IndexedRules;
  readonly denies: DenyIndex | undefined;

  /** @param denies absent: deny rules apply like all others, as written and by priority */
  constructor(rules: IndexedRules, denies?: DenyIndex) {
    this.rules = rules;
    this.denies = denies;
  }

  exact(path: string): Grant | undefined {
    const { table, shared } = this.rules;
    const grant = (table.exact(path) ?? shared?.exact(path))?.grant;
    const deny = grant && !grantsSomething(grant.capabilities) ? undefined : this.denies?.exact(path);
    return deny ? this.#merged(deny).grant : grant;
  }

  find(path: string): Grant | undefined {
    return this.exact(path) ?? this.#wildcard(path)?.grant;
  }

  /** The path with its slash comes first, so that no deny rule for a prefix is missed (CVE-2026-12624). */
  forList(path: string): Grant | undefined {
    if (!path.endsWith("/")) return this.find(path);
    const bare = path.slice(0, -1);
    const exact = this.exact(path) ?? this.exact(bare);
    if (exact) return exact;
    const denied = this.rules.hasSegmentDenies ? this.#wildcard(bare) : undefined;
    if (denied && isSegmentDeny(denied)) return denied.grant;
    return (this.#wildcard(path) ?? this.#wildcard(bare))?.grant;
  }

  /** A more specific `+` rule for the folder can grant a list that the glob omits, but not one it denies. */
  forListing(path: string, bit: CapabilitySet, needsSudo = false): Grant | undefined {
    const grant = this.forList(path);
    if (!grant || !path.endsWith("/") || !grantsSomething(grant.capabilities)) return grant;
    if (hasCapability(grant, bit, needsSudo)) return grant;
    const [glob, folder] = [this.#wildcard(path), this.#wildcard(path.slice(0, -1))];
    if (glob?.grant !== grant || !folder || byPriority(folder, glob) > 0) return grant;
    return hasCapability(folder.grant, bit, needsSudo) ? folder.grant : grant;
  }

  #wildcard(path: string): WildcardRule | undefined {
    const { wildcards } = this.rules;
    const winner = wildcards.find(path);
    const other = this.denies?.overriding(path, winner, wildcards);
    return other && "written" in other ? this.#merged(other as FoldedDeny) : (other ?? winner);
  }

  /** With the grant of all policies for its path, by which the tables identify a rule. */
  #merged(deny: FoldedDeny): WildcardRule {
    const path = { text: deny.written, isPrefix: deny.isPrefix };
    const { grant } = this.rules.table.at(path) ?? this.rules.shared?.at(path) ?? deny;
    return grant === deny.grant ? deny : { ...deny, grant };
  }
}

function isSegmentDeny({ isPrefix, grant }: WildcardRule): boolean {
  return !isPrefix && !grantsSomething(grant.capabilities);
}
