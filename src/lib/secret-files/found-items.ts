// Collects the items of an export as secrets, each with a unique path.
import { containsText } from "#lib/base/text-search.ts";
import { checkLimit, LIMITS } from "./limits.ts";
import type { FoundSecret, LeftOut, SecretFile } from "./secret-file.ts";

export interface Item {
  /** Names may contain slashes, which stand for folders within folders. */
  readonly folder: string;
  readonly title: string;
  /** Values by name. What is empty is left out. */
  readonly values: readonly (readonly [name: string, value: unknown])[];
  /** Whether some of the values may be lines of one value. */
  readonly isSplit?: boolean;
}

/** KeePass resolves these to a field of another entry, so the text itself is not the value. */
const KEEPASS_REFERENCE = /\{REF:[TUPANI]@[TUPANIO]:/i;

export class FoundItems {
  readonly #format: string;
  readonly #secrets = new Map<string, FoundSecret>();
  readonly #leftOut: LeftOut[] = [];
  readonly #splitPaths: string[] = [];
  readonly #lastNumbers = new Map<string, number>();
  #nameCharacters = 0;

  constructor(format: string) {
    this.#format = format;
  }

  add({ folder, title, values, isSplit }: Item): void {
    const data = dataOf(values);
    const name = segment(nameOf(title, data));
    for (const [key, value] of values)
      if (isReference(value)) this.leaveOut(`${name}: ${key}`, "not supported");
    if (Object.keys(data).length === 0) {
      this.leaveOut(name, "empty");
      return;
    }
    // The path has only a part of such a title, and the rest must not be lost.
    const isLost = shownTitle(title, data) !== title && title !== data.url;
    const stored = isLost ? valuesByName([...Object.entries(data), ["title", title]]) : data;
    const path = this.addSecret(`${folder.replaceAll("\\", "/")}/${name}`, stored);
    if (isSplit) this.#splitPaths.push(path);
  }

  /** @param data is kept unchanged, including empty values. @returns the secret's path */
  addSecret(path: string, data: FoundSecret["data"]): string {
    checkLimit(path.length, LIMITS.path);
    this.#countNames([path, ...Object.keys(data)]);
    const names = path.split("/").map(segment).filter(Boolean);
    const free = this.#freePath(names.join("/") || "secret", data);
    this.#secrets.set(free, { path: free, data });
    return free;
  }

  leaveOut(name: string, why: LeftOut["why"]): void {
    this.#countNames([name]);
    this.#leftOut.push({ name: withoutCredentials(name).replace(/\p{Cc}+/gu, "-"), why });
  }

  get file(): SecretFile {
    return {
      format: this.#format,
      secrets: [...this.#secrets.values()],
      leftOut: this.#leftOut,
      splitPaths: this.#splitPaths,
    };
  }

  #countNames(names: readonly string[]): void {
    for (const name of names) this.#nameCharacters += name.length;
    checkLimit(this.#nameCharacters, LIMITS.names);
  }

  /** Two logins at one site differ by their users. */
  #freePath(path: string, data: FoundSecret["data"]): string {
    const user = segment(shownUser(data));
    const candidates = [path, ...(user === "" ? [] : [`${path} (${user})`])];
    const free = candidates.find((one) => !this.#secrets.has(one));
    if (free !== undefined) return free;
    let number = this.#lastNumbers.get(path) ?? 2;
    while (this.#secrets.has(`${path} (${number})`)) number++;
    this.#lastNumbers.set(path, number);
    return `${path} (${number})`;
  }
}

/** A name that is safe to display, for an item that is left out in whole or in part. */
export function displayName({ title, values }: Pick<Item, "title" | "values">): string {
  return nameOf(title, dataOf(values));
}

function nameOf(title: string, data: FoundSecret["data"]): string {
  return [shownTitle(title, data), hostOf(data.url), shownUser(data)].find(segment) ?? "secret";
}

function dataOf(values: Item["values"]): FoundSecret["data"] {
  return valuesByName(values.filter(([, value]) => (value ?? "") !== "" && !isReference(value)));
}

function isReference(value: unknown): boolean {
  return KEEPASS_REFERENCE.test(textOf(value));
}

/** A name that occurs twice keeps both values. */
export function valuesByName(values: Item["values"]): Record<string, unknown> {
  const data = new Map<string, unknown>();
  const lastNumbers = new Map<string, number>();
  for (const [label, value] of values) {
    checkLimit(label.length, LIMITS.path);
    const name = label.trim() || "value";
    let [free, number] = [name, lastNumbers.get(name) ?? 1];
    while (data.has(free)) free = `${name} ${++number}`;
    lastNumbers.set(name, number);
    data.set(free, value);
  }
  return Object.fromEntries(data);
}

function textOf(value: unknown): string {
  return typeof value === "string" ? value : "";
}

/** A valid path segment: no slashes, no escapes that the server rejects, and neither "." nor "..". */
function segment(name: string): string {
  const plain = name
    .replace(/(?:[\p{Cc}\p{Cs}/]|%(?:2[ef5]|5c|00))+/giu, "-")
    .replace(/\s+/g, " ")
    .trim();
  return /^\.{1,2}$/.test(plain) ? "" : plain;
}

/** A long username is probably a token. */
const URL_WITH_PASSWORD = /:\/\/(?:[^/:@]*:[^/@]+|[^/:@]{20,})@/;
const PLAIN_ORIGIN = /^[\w.-]*(?::\d+)?\/?:?$/;
/** Captures the host and port. The slashes around them are not valid in a path segment. */
const ORIGIN = /\b[a-z][a-z\d+]{0,15}:\/\/([^\s/]*)\/?/gi;
const CREDENTIAL_SETTING = /[;?& ]?\b\w*(?:password|pwd|secret|token|key)=/i;
/** A shorter password may be an ordinary word of the title, such as "admin". */
const MIN_UNIQUE_LENGTH = 8;
const LONG_WORD = /\w{20,}/g;
const LONG_ENCODED_WORD = /[\w+/-]{20,}/g;
const CARD_NUMBER = /^(\d[ -]?){13,19}$/;
const HOST_AND_PATH = /^[\w-]+\.[\w.-]+(?::\d+)?([/?].*)/s;

/** @returns "" if the title is no safe name */
function shownTitle(title: string, data: FoundSecret["data"]): string {
  const { url } = data;
  // Such a URL may lack a scheme, or contain spaces.
  const [, scheme = "", rest = ""] = (title === url && /^([\w+.:-]+:\/\/)?(.*)$/s.exec(title)) || [];
  const shown = withoutCredentials(PLAIN_ORIGIN.test(rest) ? title : scheme + hostOf(rest));
  // Safari's titles repeat the username.
  const secrets = ["username", "number"].flatMap((key) => textsNamed(data, key)).filter(looksSecret);
  const plain = secrets.length > 0 ? ungrouped(shown) : "";
  const isRevealing = secrets.some((secret) => containsText(plain, ungrouped(secret)));
  const name = shown.replace(ORIGIN, "$1");
  return isRevealing || [shown, name].some((one) => revealsPassword(one, data)) ? "" : name;
}

/** Each one is searched for in the whole title. */
const MAX_COMPARED = 16;

/** The value of `key`, and those whose keys start with a section's title, such as `Prod password`. */
function textsNamed(data: FoundSecret["data"], key: string): string[] {
  const inSections = Object.keys(data).filter((one) => one.endsWith(` ${key}`));
  return [key, ...inSections.slice(0, MAX_COMPARED)].map((one) => textOf(data[one]));
}

/** Card numbers are written with and without separators. */
function ungrouped(text: string): string {
  return text.replace(/[\s.\p{Pd}]/gu, "");
}

/** @returns "" if the username is no safe name */
function shownUser(data: FoundSecret["data"]): string {
  const user = textOf(data.username);
  return looksSecret(user) || revealsPassword(user, data) ? "" : user;
}

/** Some APIs take a token as the username, and browsers save card numbers as one. */
function looksSecret(text: string): boolean {
  return hasToken(text, LONG_ENCODED_WORD) || mayHoldCredential(text);
}

function revealsPassword(name: string, data: FoundSecret["data"]): boolean {
  return textsNamed(data, "password").some(
    (password) => name === password || (password.length >= MIN_UNIQUE_LENGTH && containsText(name, password)),
  );
}

/** Unlike a word or a host name, a token mixes letters and digits. */
function hasToken(text: string, words: RegExp): boolean {
  return (text.match(words) ?? []).some((word) => /\d/.test(word) && /[a-z]/i.test(word));
}

/** Whether it is a card number, or a URL or connection string with a password, a query or a token. */
export function mayHoldCredential(text: string): boolean {
  const rest = text.split("://", 2)[1] ?? HOST_AND_PATH.exec(text)?.[1] ?? "";
  if (hasToken(rest, LONG_WORD) || (rest.includes("?") && rest.includes("="))) return true;
  return [URL_WITH_PASSWORD, CREDENTIAL_SETTING, CARD_NUMBER].some((pattern) => pattern.test(text));
}

/** Password managers use an entry's URL as its default title, and any part but the host may be a secret. */
function withoutCredentials(title: string): string {
  const shortened = title.replace(/(?<=:\/\/)\S+/g, (rest) =>
    PLAIN_ORIGIN.test(rest) ? rest : hostOf(rest),
  );
  return shortened.split(CREDENTIAL_SETTING, 1)[0] ?? "";
}

/** Without the credentials that a URL or connection string may contain. */
function hostOf(url: unknown): string {
  const [rest = ""] = textOf(url)
    .replace(/^[\w+.:-]+:\/\//, "")
    .split(/[;?][\w .-]+=/, 1);
  const [authority = ""] = rest.split("/", 1);
  const start = (authority.includes(":") ? rest : authority).lastIndexOf("@") + 1;
  const [host = ""] = /^[^/:?#\s]+/.exec(rest.slice(start)) ?? [];
  return host.includes("=") ? "" : host;
}
