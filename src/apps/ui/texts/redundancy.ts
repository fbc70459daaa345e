// Finds the parts of a field's declaration that only repeat its label.

/** For example, `key_type` next to "Key type". */
export function spellsLabel(apiName: string, label: unknown): boolean {
  return typeof label === "string" && label.toLowerCase() === apiName.replaceAll("_", " ");
}

function wordsOf(text: string): string {
  const words = text.toLowerCase().split(/[\s_.]+/);
  return words
    .filter((word) => !["", "a", "an", "the", "of"].includes(word))
    .sort()
    .join(" ");
}

/** Drops a first sentence such as "ID of the tenant." below "Tenant ID". */
export function withoutRepetition(description: string, ...names: readonly string[]): string {
  const [first = ""] = description.split(/(?<=\.)\s/, 1);
  const repeats = names.some((name) => wordsOf(name) === wordsOf(first));
  return repeats ? description.slice(first.length).trimStart() : description;
}
