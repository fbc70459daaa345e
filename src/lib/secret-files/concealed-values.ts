// Finds an export's passwords in the names that an import displays.

/** A shorter password may be an ordinary word of a name, such as "admin". */
const MIN_UNIQUE_LENGTH = 8;
/** A shorter number is common in names. */
const MIN_PIN_LENGTH = 4;
/** Only the start of a value is compared, which bounds the work for each character of a name. */
const MAX_COMPARED_LENGTH = 32;
const WITHIN_WORD = /^[\p{L}\p{N}]{2}$/u;

/** Whether it is unlikely to occur in a name by chance, unlike `password`, `postgres` or `example.com`. */
export function isDistinctive(value: string): boolean {
  return value.length >= MIN_UNIQUE_LENGTH && !isWords(value);
}

/** A search takes linear time in the length of the name, however many values there are. */
export class ConcealedValues {
  readonly #short = new Set<string>();
  readonly #long = new Set<string>();
  /** The lengths of the long values, by their first characters. */
  readonly #lengths = new Map<string, number[]>();

  constructor(values: readonly string[]) {
    for (const value of values) {
      const trimmed = value.trim();
      const plain = ungrouped(trimmed.slice(0, 2 * MAX_COMPARED_LENGTH));
      const start = (plain.length < MIN_UNIQUE_LENGTH ? trimmed : plain).slice(0, MAX_COMPARED_LENGTH);
      if (start.length >= MIN_UNIQUE_LENGTH) this.#addLong(start);
      else if (start !== "") this.#short.add(start);
    }
  }

  occurIn(name: string): boolean {
    if (this.#hasShort(name)) return true;
    if (this.#long.size === 0) return false;
    const plain = ungrouped(name);
    return this.#hasLong(plain) || (plain !== name && this.#hasLong(name));
  }

  #addLong(value: string): void {
    this.#long.add(value);
    const prefix = value.slice(0, MIN_UNIQUE_LENGTH);
    const lengths = this.#lengths.get(prefix) ?? [];
    if (!lengths.includes(value.length)) this.#lengths.set(prefix, [...lengths, value.length]);
  }

  #hasShort(name: string): boolean {
    if (this.#short.size === 0) return false;
    if (this.#short.has(name.trim())) return true;
    // Punctuation may surround a password or be part of it, so the name cannot be split at it.
    const isBoundary = (at: number) => at === 0 || !WITHIN_WORD.test(name.slice(at - 1, at + 1));
    for (let at = 0; at + MIN_PIN_LENGTH <= name.length; at++) {
      if (!isBoundary(at)) continue;
      for (let end = at + MIN_PIN_LENGTH; end < at + MIN_UNIQUE_LENGTH; end++) {
        const word = name.slice(at, end);
        if (this.#short.has(word) && !isWords(word) && isBoundary(end)) return true;
      }
    }
    return false;
  }

  #hasLong(name: string): boolean {
    for (let at = 0; at + MIN_UNIQUE_LENGTH <= name.length; at++) {
      const lengths = this.#lengths.get(name.slice(at, at + MIN_UNIQUE_LENGTH));
      if (lengths?.some((length) => this.#long.has(name.slice(at, at + length)))) return true;
    }
    return false;
  }
}

/** Random letters also have capitals within a word, more often than `PostgreSQL` does. */
function isWords(text: string): boolean {
  const start = text.slice(0, MAX_COMPARED_LENGTH);
  return !/[^\p{L}\p{M}\s._@-]/u.test(start) && (start.match(/\p{Ll}\p{Lu}/gu)?.length ?? 0) < 3;
}

/** Card numbers are written with and without separators. */
function ungrouped(text: string): string {
  return text.replace(/[\s.\p{Pd}]/gu, "");
}
