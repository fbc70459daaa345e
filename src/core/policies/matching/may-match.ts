// Whether a rule can cover a path for some identity. It errs toward yes.
import type { PathPattern } from "../document/path-pattern.ts";

/** Stands for a template. Request paths cannot contain it. */
const ANY = "\0";

export function mayMatch({ parts, isPrefix, allowsSlashes }: PathPattern, path: string): boolean {
  const wanted = parts
    .map((part) => (typeof part === "string" ? part : ANY))
    .join("")
    .split("/");
  const given = path.split("/");
  for (const [at, segment] of wanted.entries()) {
    const word = given[at];
    const [start = "", ...rest] = segment.split(ANY);
    if (word === undefined || (segment !== "+" && !word.startsWith(start))) return false;
    if ((rest.length > 0 && allowsSlashes) || (isPrefix && at === wanted.length - 1)) return true;
    if (rest.length > 0 ? !word.endsWith(rest.at(-1) ?? "") : segment !== "+" && word !== segment)
      return false;
  }
  return given.length === wanted.length;
}
