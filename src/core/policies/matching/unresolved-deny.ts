// A deny rule whose template has no value for this caller. Without it, the caller could do what the rule
// prevents. So it denies every path that any value could match, before all other rules. A control group
// in such a rule applies to the same paths.

import { matchesGlob } from "#lib/base/glob.ts";
import { indexOfText } from "#lib/base/text-search.ts";
import type { Factor } from "#sdk/logical/control-group.ts";
import type { CapabilitySet } from "../capability-set.ts";
import type { PathPattern } from "../document/path-pattern.ts";
import type { TemplatePart } from "../document/path-template.ts";
import { foldCase } from "./deny-index.ts";
import { factorsOf, type Grant } from "./grant.ts";

/** The literal parts of one path segment around its templates. Without a template there is one part. */
type Segment = readonly [string, ...string[]];

/** Each rule may search the whole path. */
const MAX_SEARCHED_CHARACTERS = 4_000_000;

/** Also true if the check would block the thread, so that a long path cannot avoid a rule. */
export function isCoveredByAny(denies: readonly UnresolvedDeny[], path: string): boolean {
  if (denies.length * path.length > MAX_SEARCHED_CHARACTERS) return true;
  const bare = path.endsWith("/") ? path.slice(0, -1) : undefined;
  return denies.some((deny) => deny.covers(path) || (bare !== undefined && deny.covers(bare)));
}

export interface UnresolvedControl {
  readonly paths: UnresolvedDeny;
  /** Only its factors apply. */
  readonly grant: Grant;
}

/** The factors that control any of these capabilities at the path; all of them if the path is too long. */
export function unresolvedFactors(
  controls: readonly UnresolvedControl[],
  path: string,
  used: CapabilitySet,
): Factor[] {
  const isTooLong = controls.length * path.length > MAX_SEARCHED_CHARACTERS;
  return controls.flatMap(({ paths, grant }) =>
    isTooLong || isCoveredByAny([paths], path) ? factorsOf(grant, used) : [],
  );
}

export class UnresolvedDeny {
  readonly #segments: readonly Segment[];
  readonly #pattern: PathPattern;
  /** Set if template values may contain slashes. */
  readonly #glob: string | undefined;

  constructor(pattern: PathPattern) {
    this.#glob = pattern.allowsSlashes ? globOf(pattern) : undefined;
    this.#segments = segmentsOf(pattern.parts);
    this.#pattern = pattern;
  }

  folded(): UnresolvedDeny {
    const parts = this.#pattern.parts.map((part) => (typeof part === "string" ? foldCase(part) : part));
    return new UnresolvedDeny({ ...this.#pattern, parts });
  }

  get segmentCount(): number {
    return this.#segments.length;
  }

  covers(path: string): boolean {
    if (this.#glob !== undefined) return matchesGlob(this.#glob, path);
    const last = this.#segments.length - 1;
    const words = path.split("/", last + 2);
    if (this.#pattern.isPrefix ? words.length <= last : words.length !== last + 1) return false;
    return this.#segments.every((segment, at) =>
      fits(segment, words[at] ?? "", this.#pattern.isPrefix && at === last),
    );
  }
}

/** Here templates and `+` match several segments, which covers slightly more than the rule. */
function globOf({ parts, isPrefix }: PathPattern): string {
  const texts = parts.map((part) =>
    typeof part === "string" ? part.replaceAll(/(?<=^|\/)\+(?=\/|$)/g, "*") : "*",
  );
  return texts.join("") + (isPrefix ? "*" : "");
}

function segmentsOf(parts: readonly TemplatePart[]): Segment[] {
  let segment: [string, ...string[]] = [""];
  const segments = [segment];
  for (const part of parts) {
    if (typeof part !== "string") {
      segment.push("");
      continue;
    }
    const [first = "", ...following] = part.split("/");
    segment[segment.length - 1] += first;
    for (const text of following) {
      segment = [text];
      segments.push(segment);
    }
  }
  return segments;
}

/** A template matches at least one character. The first possible position never excludes a later match. */
function fits(segment: Segment, word: string, isOpenEnd: boolean): boolean {
  const [first, ...others] = segment;
  if (others.length === 0) return first === "+" || (isOpenEnd ? word.startsWith(first) : word === first);
  if (!word.startsWith(first)) return false;
  const last = isOpenEnd ? undefined : others.pop();
  let at = first.length;
  for (const text of others) {
    if (at === word.length) return false;
    const found = indexOfText(word, text, at + 1);
    if (found < 0) return false;
    at = found + text.length;
  }
  return last === undefined || (word.endsWith(last) && word.length - last.length > at);
}
