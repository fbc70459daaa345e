// Relates the deny rules of one policy to its granting rules.
import { DENY, grantsSomething } from "../capability-set.ts";
import { isException } from "../matching/deny-index.ts";
import { covers, overlap, type WildcardRule } from "../matching/wildcard-rules.ts";
import { quoted } from "./reject-policy.ts";

/** Characters of rule paths to compare, so that a large policy does not block the thread. */
const MAX_COMPARED = 5_000_000;

export class PolicyDenies {
  readonly #rules: readonly WildcardRule[];
  #compared = 0;

  constructor(rules: readonly WildcardRule[]) {
    this.#rules = rules;
  }

  /** Such a rule applies even where a broader rule has priority. */
  isException(rule: WildcardRule): boolean {
    return this.#overlapping(rule).some(
      (deny) => deny.grant.capabilities === DENY && isException(rule, deny),
    );
  }

  /**
   * A deny on `kv/+/prod/*` takes nothing from `kv/data/*`, which counts as its exception. If that is true of
   * all that the policy grants there, its author probably meant the opposite.
   */
  whyCrossed(deny: WildcardRule): string | undefined {
    // One that begins with `+` crosses the rules of every mount.
    if (deny.grant.capabilities !== DENY || deny.stem === "") return undefined;
    const granting = this.#overlapping(deny).filter(({ grant }) => grantsSomething(grant.capabilities));
    if (!granting.every((rule) => isException(rule, deny))) return undefined;
    for (const rule of granting.filter((one) => !covers(deny, one))) {
      const shared = sharedPath(rule, deny);
      if (!this.#rules.some((one) => pathOf(one) === shared))
        return `does not apply to ${quoted(shared)}, because ${quoted(pathOf(rule))} has priority: add a rule for that path, which denies or allows it`;
    }
    return undefined;
  }

  #overlapping(rule: WildcardRule): WildcardRule[] {
    if (this.#compared > MAX_COMPARED) return [];
    return this.#rules.filter((other) => {
      this.#compared += rule.text.length + other.text.length;
      return overlap(other, rule);
    });
  }
}

function pathOf({ text, isPrefix }: WildcardRule): string {
  return isPrefix ? `${text}*` : text;
}

/** What two overlapping rules both match. */
function sharedPath(a: WildcardRule, b: WildcardRule): string {
  const [left, right] = [a.text.split("/"), b.text.split("/")];
  const segments = Array.from({ length: Math.max(left.length, right.length) }, (_, at) => {
    const literals = [left[at], right[at]].filter((one) => one && one !== "+") as string[];
    const isAny = literals.length === 0 && [left[at], right[at]].includes("+");
    return isAny ? "+" : (literals.toSorted((x, y) => y.length - x.length)[0] ?? "");
  });
  return segments.join("/") + (a.isPrefix && b.isPrefix ? "*" : "");
}
