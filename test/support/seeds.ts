// COFFER_SEED and COFFER_SEEDS select a different or a longer run of any randomized test.

/** @param formerName the variable that this test has always read, which still works */
export function firstSeed(formerName?: string): number {
  return numberIn(["COFFER_SEED", formerName], 1);
}

/** How many seeds, histories or inputs to try. */
export function seedCount(usual: number, formerName?: string): number {
  return numberIn(["COFFER_SEEDS", formerName], usual);
}

export function seedsToTry(usual: number, formerName?: string): number[] {
  return Array.from({ length: seedCount(usual, formerName) }, (_, at) => firstSeed() + at);
}

/** A mistyped count must not pass as a run that found nothing. @throws Error */
function numberIn(names: readonly (string | undefined)[], usual: number): number {
  const name = names.find((one) => one !== undefined && process.env[one]);
  if (name === undefined) return usual;
  const text = process.env[name] ?? "";
  if (!/^\d+$/.test(text)) throw new Error(`${name} must be a whole number, not "${text}"`);
  return Number(text);
}
