// A deny rule matches its path in any case, and yields only to an exception: a rule of higher priority that
// leaves some of its paths alone. By priority alone, `a/*` would hide `a/+/prod/*` from every request.
import { grantsSomething } from "../capability-set.ts";
import type { Grant } from "./grant.ts";
import { onMountOf } from "./mount-segments.ts";
import { WildcardIndex } from "./wildcard-index.ts";
import { byPriority, byStem, covers, type WildcardRule, wildcardRule } from "./wildcard-rules.ts";

/** Characters of rule paths to compare for one request. Past that, a deny rule has no exception. */
const MAX_COMPARED = 2_000_000;

/** A deny rule with a folded path. One without wildcards is all stem, which gives it the highest priority. */
export interface FoldedDeny extends WildcardRule {
  readonly written: string;
}

/** Lowercase depends on what follows a sigma, so a prefix would not stay one. */
export function foldCase(text: string): string {
  return text.toLowerCase().replaceAll("ς", "σ");
}

export function foldedRule({
  text,
  isPrefix,
  grant,
}: Pick<WildcardRule, "text" | "isPrefix" | "grant">): WildcardRule {
  return wildcardRule(foldCase(text), isPrefix, grant);
}

export function foldedDeny(written: string, isPrefix: boolean, grant: Grant): FoldedDeny {
  const { stem, pieces, text, policies } = foldedRule({ text: written, isPrefix, grant });
  return { stem, pieces, isPrefix, text, grant, policies, written };
}

/** Whether `rule` keeps `deny` from applying to the paths that both match. Both are folded. */
export function isException(rule: WildcardRule, deny: WildcardRule): boolean {
  const meant = onMountOf(rule, deny);
  return byPriority(rule, meant) < 0 && !covers(rule, meant);
}

export class DenyIndex {
  readonly #index: WildcardIndex;

  /** @param shared its rules also apply */
  constructor(denies: readonly FoldedDeny[], shared: DenyIndex | undefined) {
    this.#index = new WildcardIndex(denies.toSorted(byStem), shared ? shared.#index : undefined);
  }

  /** The rule without wildcards that denies the path. Nothing is more specific. */
  exact(path: string): FoldedDeny | undefined {
    const deny = this.#index.find(foldCase(path));
    return deny && !deny.isPrefix && deny.pieces.length === 0 ? (deny as FoldedDeny) : undefined;
  }

  /**
   * The rule that applies to the path although `winner` has priority for it as written: a deny rule, or an
   * exception to one that `winner` would hide too.
   * @param all the index in which `winner` was found
   */
  overriding(path: string, winner: WildcardRule | undefined, all: WildcardIndex): WildcardRule | undefined {
    if (winner && !grantsSomething(winner.grant.capabilities)) return undefined;
    const folded = foldCase(path);
    const first = this.#index.find(folded);
    if (!first || !winner) return first;
    const granting = all.findAll(path).filter(({ grant }) => grantsSomething(grant.capabilities));
    const foldedRules = granting.map(foldedRule);
    let compared = 0;
    let applying = winner;
    for (const deny of this.#index.findAll(folded)) {
      const at = foldedRules.findIndex((rule, index) => {
        if (index > 0) compared += rule.text.length + deny.text.length;
        return compared <= MAX_COMPARED && isException(rule, deny);
      });
      const narrower = at < 0 ? undefined : narrowerOf(applying, granting[at] as WildcardRule);
      if (!narrower) return deny;
      applying = narrower;
    }
    return applying === winner ? undefined : applying;
  }
}

/** An exception allows no more than it says, and no more than priority alone would. */
function narrowerOf(a: WildcardRule, b: WildcardRule): WildcardRule | undefined {
  if (a === b) return a;
  const [plain, other] = isPlain(b) ? [b, a] : [a, b];
  const capabilities = a.grant.capabilities & b.grant.capabilities;
  if (!isPlain(plain) || !grantsSomething(capabilities)) return undefined;
  if (capabilities === other.grant.capabilities) return other;
  return { ...b, grant: { ...other.grant, capabilities } };
}

function isPlain({ grant }: WildcardRule): boolean {
  return !grant.constraints && !grant.eventTypes;
}
