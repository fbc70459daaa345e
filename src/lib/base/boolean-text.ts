const WORDS: ReadonlyMap<string, boolean> = new Map([
  ...["1", "t", "T", "true", "TRUE", "True"].map((word) => [word, true] as const),
  ...["0", "f", "F", "false", "FALSE", "False"].map((word) => [word, false] as const),
]);

/** Parses like Go's strconv.ParseBool; `undefined` for any other string, including "". */
export function parseBoolean(text: string): boolean | undefined {
  return WORDS.get(text);
}
