// Overwrites credentials in a response with their placeholders. This is best effort: it cannot find a
// credential that the API has transformed in an unknown way.
import { Transform } from "node:stream";
import { type Repertoire, repertoireOf } from "../charsets.ts";
import type { CredentialForm } from "./credential-forms.ts";
import { lowercase, readSpellings, spellingsOf } from "./escapes.ts";
import { lastOffsets, narrowed, widenInto } from "./wide-text.ts";

/** Characters that API keys do not contain. None occurs in an escape of another character, either. */
const KEY_SEPARATOR = /[^!-~]|["'`,<>[\]{}]/;
const LINE_SEPARATOR = /[^ -~\x80-\uffff]/;
const [LF, CR, BACKSLASH, LETTER_N, LETTER_R, ASTERISK = 0] = Buffer.from("\n\r\\nr*");
/** Encoders wrap base64 and hex at 60, 64 or 76 columns. */
const MIN_WRAPPED_LINE = 60;
const BASE64 = /^[\w+/-]+$/;

/** For each byte value, whether no form of the credential can contain it, except as a wrapped line's end. */
type Separators = readonly boolean[];

/**
 * Separators decide how much of a live stream must wait for more data. The stream is never compared with the
 * credential: a delay after a partial match would reveal it one character at a time. There are only three
 * possible results, so the choice reveals next to nothing about `secrets`.
 */
function separatorsFor(secrets: readonly string[]): Separators {
  const pattern = [KEY_SEPARATOR, LINE_SEPARATOR].find((one) => !secrets.some((secret) => one.test(secret)));
  return Array.from({ length: 256 }, (_, byte) => pattern?.test(String.fromCharCode(byte)) ?? false);
}

/** @returns where the unfinished last word starts. It may continue over single line breaks. */
function startOfLastWord(bytes: Buffer, separators: Separators): number {
  const wordStart = (end: number): number => {
    let at = end;
    while (at > 0 && !separators[bytes[at - 1] ?? 0]) at--;
    return at;
  };
  for (let start = wordStart(bytes.length); ;) {
    let lineEnd = bytes[start - 1] === LF ? start - 1 : start;
    if (bytes[lineEnd - 1] === CR) lineEnd--;
    // A complete line is sent immediately, unless it looks like wrapped base64.
    const least = start === bytes.length ? MIN_WRAPPED_LINE : 1;
    const ending = bytes.toString("latin1", Math.max(0, lineEnd - least), lineEnd);
    if (lineEnd === start || ending.length < least || !BASE64.test(ending)) return start;
    start = wordStart(lineEnd);
  }
}

/**
 * Like `startOfLastWord`, for text that may be UTF-16 or UTF-32.
 * @param isLatin1 otherwise, a wide character of the credential can contain any byte, even a separator
 */
function startOfLastWideWord(bytes: Buffer, separators: Separators, isLatin1: boolean): number {
  if (!isLatin1 && bytes.includes(0)) return 0;
  // After two bytes of narrow text, a zero terminates a message.
  const isTerminated = bytes.at(-1) === 0 && Boolean(bytes.at(-2) && bytes.at(-3));
  if (isTerminated || !bytes.includes(0)) return startOfLastWord(bytes, separators);
  const narrow = narrowed(bytes);
  return lastOffsets(bytes, narrow.length - startOfLastWord(narrow, separators)).at(-1) ?? bytes.length;
}

/** `\r\n`, escaped in a JSON string. */
const MAX_BREAK_BYTES = 4;
/** Relative to hex, the longest form. Every character may be escaped twice, or once in UTF-32. */
const MAX_EXPANSION = 16;

export class ResponseCleaner {
  readonly #forms: readonly CredentialForm[];
  /** Whether the host received a credential, and so could repeat it. */
  readonly wasSent: boolean;

  constructor(forms: readonly CredentialForm[], wasSent = forms.length > 0) {
    this.wasSent = wasSent;
    this.#forms = forms;
  }

  /** True if there is no credential to redact. */
  get isIdle(): boolean {
    return this.#forms.length === 0;
  }

  get repertoire(): Repertoire {
    return repertoireOf(this.#forms.map(({ secret }) => secret));
  }

  /** No match is longer. It is rounded up to whole KiB to hide the credential's length. */
  get maxMatchBytes(): number {
    const longest = Math.max(0, ...this.#forms.map(({ secret }) => secret.length));
    return Math.ceil((longest * MAX_EXPANSION) / 1024) * 1024;
  }

  /** For a complete message, in place. */
  redact(bytes: Buffer): void {
    const forms = this.#forms.filter(({ secret }) => secret.length <= bytes.length);
    if (forms.length > 0) redactAll(Buffer.from(bytes), bytes, forms);
  }

  /** For header values. */
  text(text: string): string {
    const bytes = Buffer.from(text, "latin1");
    this.redact(bytes);
    return bytes.toString("latin1");
  }

  /** For header names, which arrive in lowercase. */
  isInName(name: string): boolean {
    const forms = this.#forms.filter(({ secret }) => secret.length <= name.length);
    const lowercase = forms.map((form) => ({ ...form, secret: form.secret.toLowerCase() }));
    return new ResponseCleaner(lowercase).text(name) !== name;
  }

  /** @returns a function that takes a body in chunks, and reports whether one completes a credential */
  finder(): (chunk: Buffer) => boolean {
    let rest: Buffer = Buffer.alloc(0);
    return (chunk) => {
      const bytes = Buffer.concat([rest, chunk]);
      const redacted = Buffer.from(bytes);
      rest = bytes.subarray(Math.min(bytes.length, ...redactAll(bytes, redacted, this.#forms)));
      return !redacted.equals(bytes);
    };
  }

  /**
   * For an unframed body. What it withholds does not depend on partial matches.
   * @param isLive whether the client may be waiting for an event, so that only an unfinished word can wait
   */
  stream(isLive: boolean): Transform {
    const { maxMatchBytes } = this;
    const separators = isLive ? separatorsFor(this.#forms.map(({ secret }) => secret)) : undefined;
    const isLatin1 = this.repertoire !== "unicode";
    let rest: Buffer = Buffer.alloc(0);
    // Searched instead of `rest`, where a short credential's cover would hide a longer one that was cut off.
    let originalRest = rest;
    let sentOfRest = 0;
    return new Transform({
      transform: (chunk: Buffer, _encoding, done) => {
        const original = originalRest.length === 0 ? chunk : Buffer.concat([originalRest, chunk]);
        const bytes = Buffer.from(original);
        const starts = redactAll(original, bytes, this.#forms);
        // A match that started before `rest` is not found again.
        for (let at = 0; at < rest.length; at++) if (bytes[at] === original[at]) bytes[at] = rest[at] ?? 0;
        const tail = Math.max(sentOfRest, bytes.length - maxMatchBytes);
        const end = tail + (separators ? startOfLastWideWord(bytes.subarray(tail), separators, isLatin1) : 0);
        const ready = bytes.subarray(sentOfRest, end);
        // A match that began on a line that was sent is still redacted from here on.
        const kept = Math.min(end, ...starts);
        [rest, originalRest, sentOfRest] = [bytes.subarray(kept), original.subarray(kept), end - kept];
        done(null, ready.length === 0 ? undefined : ready);
      },
      flush: (done) => done(null, rest.subarray(sentOfRest)),
    });
  }
}

/**
 * Searches `bytes` and overwrites the matches in its copy, so that one cover cannot hide an overlapping
 * credential. Where matches overlap, the cover of the first form remains.
 * @returns where matches start that the end of `bytes` cuts off; at least the first
 */
function redactAll(bytes: Buffer, copy: Buffer, forms: readonly CredentialForm[]): number[] {
  const search = (text: Buffer, target: Buffer): number[] =>
    forms.toReversed().flatMap((form) => redact(text, target, form));
  if (!bytes.includes(0)) return search(bytes, copy);
  const narrow = narrowed(bytes);
  const redacted = Buffer.from(narrow);
  const starts = search(narrow, redacted);
  if (!redacted.equals(narrow)) widenInto(copy, redacted);
  return lastOffsets(bytes, narrow.length - Math.min(narrow.length, ...starts)).slice(-1);
}

function redact(bytes: Buffer, copy: Buffer, form: CredentialForm): number[] {
  const first = form.secret.charCodeAt(0);
  const [letter = ""] = form.secret;
  const starts = isAlphanumeric(first) ? undefined : spellingsOf(letter).next;
  const nextStart = (from: number): number => {
    if (!starts) return bytes.indexOf(first, from);
    for (let at = from; at < bytes.length; at++) if (starts.has(lowercase(bytes[at] ?? 0))) return at;
    return -1;
  };
  const cutOff: number[] = [];
  for (let at = nextStart(0); at >= 0; at = nextStart(at + 1)) {
    const end = matchAt(bytes, at, form);
    if (end === "cut off") cutOff.push(at);
    if (typeof end !== "number") continue;
    overwrite(bytes.subarray(at, end), copy.subarray(at, end), form);
    at = end - 1;
  }
  return cutOff;
}

/** A number is the end of the match. */
type Match = number | "cut off" | "no";

function isAlphanumeric(code: number): boolean {
  return (code >= 0x30 && code <= 0x39) || (code >= 0x41 && code <= 0x5a) || (code >= 0x61 && code <= 0x7a);
}

/** Most candidates fail within the leading letters and digits, which need no allocation. */
function matchAt(bytes: Buffer, start: number, { secret, mayWrap }: CredentialForm): Match {
  let at = start;
  for (let letter = 0; letter < secret.length; letter++, at++) {
    const code = secret.charCodeAt(letter);
    if (!isAlphanumeric(code)) return matchEscaped(bytes, at, secret.slice(letter), mayWrap);
    if (mayWrap) at = afterBreak(bytes, at);
    if (at >= bytes.length) return "cut off";
    if (bytes[at] !== code) return "no";
  }
  return at;
}

/** Follows every reading at once: `%25` is either one escaped character or three plain ones. */
function matchEscaped(bytes: Buffer, start: number, text: string, mayWrap: boolean): Match {
  let ends = new Set([start]);
  let isCutOff = false;
  for (const letter of text) {
    const starts = ends;
    ends = new Set();
    for (const from of starts)
      isCutOff = readLetter(bytes, mayWrap ? afterBreak(bytes, from) : from, letter, ends) || isCutOff;
    if (ends.size === 0) return isCutOff ? "cut off" : "no";
  }
  return Math.max(...ends);
}

/** Adds to `ends` where the letter may end. @returns whether `bytes` cuts it off */
function readLetter(bytes: Buffer, at: number, letter: string, ends: Set<number>): boolean {
  const code = letter.charCodeAt(0);
  if (!isAlphanumeric(code)) return readSpellings(bytes, at, spellingsOf(letter), ends);
  if (bytes[at] === code) ends.add(at + 1);
  return at >= bytes.length;
}

function overwrite(match: Buffer, copy: Buffer, { cover, mayWrap }: CredentialForm): void {
  for (let at = 0, letter = 0; at < match.length; at++, letter++) {
    if (mayWrap) at = afterBreak(match, at);
    copy[at] = cover[letter] ?? ASTERISK;
  }
}

/** Skips one line break, raw or escaped. */
function afterBreak(bytes: Buffer, start: number): number {
  let at = start;
  while (at < start + MAX_BREAK_BYTES) {
    const isEscape = bytes[at] === BACKSLASH;
    const letter = isEscape ? bytes[at + 1] : bytes[at];
    const next = at + (isEscape ? 2 : 1);
    if (letter === (isEscape ? LETTER_N : LF) || letter === undefined) return next;
    if (letter !== (isEscape ? LETTER_R : CR)) break;
    at = next;
  }
  return at;
}
