/**
 * Up to 0.2.0, a data directory such as `./data` or `/data/` made the stored name of the state's directory
 * lose its first letters.
 * @returns the only candidate that ends with it
 */
export function untruncatedName(stored: string, candidates: readonly string[]): string | undefined {
  const [name, other] = candidates.filter((one) => one.endsWith(stored));
  return other === undefined ? name : undefined;
}
