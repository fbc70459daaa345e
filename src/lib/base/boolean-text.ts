const WORDS: ReadonlyMap<string, boolean> = new Map([
  ...["1", "t", "T", "true", "TRUE", "True"].map((word) => [word, true] as const),
  ...["0", "f", "F", "false", "FALSE", "False"].map((word) => [word, false] as const),
]);

/** A boolean as Go reads it (strconv.ParseBool); `undefined` for any other text, the empty one too. */
export function parseBoolean(text: string): boolean | undefined {
  return WORDS.get(text);
}
