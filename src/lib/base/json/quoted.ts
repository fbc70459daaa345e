// Most response strings are short and plain, and names repeat: checking characters beats JSON.stringify.

const MAX_PLAIN = 64;
const MAX_NAMES = 1024;
const MAX_NAME = 64;
const names = new Map<string, string>();

export function quoted(text: string): string {
  return text.length <= MAX_PLAIN && isPlain(text) ? `"${text}"` : JSON.stringify(text);
}

/** A member's name and its colon. Names may come from clients, so the cache is bounded. */
export function quotedName(name: string): string {
  const known = names.get(name);
  if (known !== undefined) return known;
  const made = `${JSON.stringify(name)}:`;
  if (names.size < MAX_NAMES && name.length <= MAX_NAME) names.set(name, made);
  return made;
}

/** Printable ASCII that needs no escape. */
function isPlain(text: string): boolean {
  for (let at = 0; at < text.length; at++) {
    const letter = text.charCodeAt(at);
    if (letter < 0x20 || letter > 0x7e || letter === 0x22 || letter === 0x5c) return false;
  }
  return true;
}
