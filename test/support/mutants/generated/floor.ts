// Compares a run with the published scores, which are the only record of them.
import type { Row } from "./score.ts";

export const PUBLISHED_SCORES = "test/support/mutants/generated/scores.md";
/** Both scores come from samples. Chance alone exceeds this in fewer than 1 of 100 runs, over all rows. */
const STANDARD_ERRORS = 3.5;

type Score = Pick<Row, "name" | "sample" | "killed">;

/** Reads table rows that begin with a name, a sample size and the number of killed mutants. */
export function scoresIn(markdown: string): Score[] {
  return [...markdown.matchAll(/^\| `?([\w/-]+)`? \| (\d+) \| (\d+) \|/gm)].map(
    ([, name = "", sample, killed]) => ({ name, sample: Number(sample), killed: Number(killed) }),
  );
}

/** @returns a message for each score that is clearly below the published one */
export function clearDrops(published: readonly Score[], measured: readonly Score[]): string[] {
  return measured.flatMap((now) => {
    const before = published.find(({ name }) => name === now.name);
    if (before === undefined) return [`${now.name} has no published score`];
    if (!isClearlyLower(before, now)) return [];
    return [
      `${now.name} dropped from ${before.killed} of ${before.sample} to ${now.killed} of ${now.sample}`,
    ];
  });
}

/** A one-sided test of two proportions, with their pooled variance. */
function isClearlyLower(before: Score, now: Score): boolean {
  const pooled = (before.killed + now.killed) / (before.sample + now.sample);
  const standardError = Math.sqrt(pooled * (1 - pooled) * (1 / before.sample + 1 / now.sample));
  return before.killed / before.sample - now.killed / now.sample > STANDARD_ERRORS * standardError;
}
