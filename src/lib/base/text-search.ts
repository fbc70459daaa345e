// Substring search in linear time, for when a caller supplies both strings. V8 preprocesses only the last 250
// characters of a search string. With a longer one, the cost can be the product of the two lengths.

const MAX_NATIVE_LENGTH = 250;

/** Like `text.indexOf(part, from)`. Uses Knuth-Morris-Pratt for a long `part`. */
export function indexOfText(text: string, part: string, from = 0): number {
  if (part.length <= MAX_NATIVE_LENGTH) return text.indexOf(part, from);
  if (part.length > text.length - from) return -1;
  // For each prefix of `part`, the length of the longest shorter prefix that it ends with.
  const borders = new Uint32Array(part.length);
  const advance = (matched: number, code: number): number => {
    let length = matched;
    while (length > 0 && part.charCodeAt(length) !== code) length = borders[length - 1] ?? 0;
    return part.charCodeAt(length) === code ? length + 1 : 0;
  };
  for (let at = 1; at < part.length; at++) borders[at] = advance(borders[at - 1] ?? 0, part.charCodeAt(at));
  for (let at = from, matched = 0; at < text.length; at++) {
    matched = advance(matched, text.charCodeAt(at));
    if (matched === part.length) return at + 1 - matched;
  }
  return -1;
}

export function containsText(text: string, part: string): boolean {
  return indexOfText(text, part) >= 0;
}

/** Like `text.split(separator)`. */
export function splitAtText(text: string, separator: string): string[] {
  if (separator.length <= MAX_NATIVE_LENGTH) return text.split(separator);
  const parts: string[] = [];
  let start = 0;
  for (let at = indexOfText(text, separator); at >= 0; at = indexOfText(text, separator, start)) {
    parts.push(text.slice(start, at));
    start = at + separator.length;
  }
  return [...parts, text.slice(start)];
}
