// Collects the items of an export as secrets, each with a unique path. Readers pass on raw names: only this
// module decides which of them can be displayed.
import { isSecretLabel } from "./columns.ts";
import { ConcealedValues, isDistinctive } from "./concealed-values.ts";
import { checkLimit, LIMITS } from "./limits.ts";
import type { FoundSecret, LeftOut, SecretFile } from "./secret-file.ts";

export interface Item {
  /** Names may contain slashes, which stand for folders within folders. */
  readonly folder: string;
  /** The folder as the file has it, if the reader has changed it. */
  readonly originalFolder?: string;
  readonly title: string;
  /** Values by name. What is empty is left out. */
  readonly values: readonly (readonly [name: string, value: unknown])[];
  /** Whether some of the values may be lines of one value. */
  readonly isSplit?: boolean;
  /** Values that the format marks as secret, whatever their labels, and earlier passwords. */
  readonly concealed?: readonly unknown[];
  /** Parts that are not imported, such as attachments. */
  readonly skipped?: readonly LeftOut[];
  readonly isDeleted?: boolean;
  readonly isArchived?: boolean;
}

/** A secret whose path may still get a suffix. */
interface Candidate extends FoundSecret, Pick<Item, "isSplit" | "isArchived"> {
  /** The path as the file has it. */
  readonly original: string;
  readonly user: string;
}

/** Whether a name must not be displayed. */
type Reveals = (name: string) => boolean;

/** KeePass resolves these to a field of another entry, so the text itself is not the value. */
const KEEPASS_REFERENCE = /\{REF:[TUPANI]@[TUPANIO]:/i;

export class FoundItems {
  readonly #format: string;
  readonly #pending: Item[] = [];
  readonly #candidates: Candidate[] = [];
  readonly #leftOut: LeftOut[] = [];
  #nameCharacters = 0;

  constructor(format: string) {
    this.#format = format;
  }

  /** Items are named once all are known, because a name may contain the password of another item. */
  add(item: Item): void {
    this.#pending.push(item);
  }

  /** @param data is kept unchanged, including empty values */
  addSecret(path: string, data: FoundSecret["data"]): void {
    this.#addCandidate({ path, data, original: path, user: "" });
  }

  leaveOut(name: string, why: LeftOut["why"]): void {
    this.#countNames([name]);
    this.#leftOut.push({ name: withoutCredentials(name).replace(/\p{Cc}+/gu, "-"), why });
  }

  get file(): SecretFile {
    const items = this.#pending.splice(0);
    const inFile = revealsAnyOf(items);
    // Archived items are listed last.
    for (const item of items) if (!item.isArchived) this.#addItem(item, inFile);
    for (const item of items) if (item.isArchived) this.#addItem(item, inFile);
    const named = withUniquePaths(this.#candidates);
    return {
      format: this.#format,
      secrets: named.map(({ path, data }) => ({ path, data })),
      leftOut: this.#leftOut,
      splitPaths: named.filter(({ isSplit }) => isSplit).map(({ path }) => path),
      archivedPaths: named.filter(({ isArchived }) => isArchived).map(({ path }) => path),
    };
  }

  #addItem(item: Item, inFile: Reveals): void {
    const { folder, title, values, skipped = [], isSplit = false, isArchived = false } = item;
    const data = dataOf(values.flatMap((pair) => withSafeLabel(pair, inFile)));
    const own = new ConcealedValues([...secretsOf(item), ...secretIdentifiersOf(item)]);
    const reveals: Reveals = (name) => name.length > LIMITS.path.max || own.occurIn(name) || inFile(name);
    const username = textOf(data.username);
    const user = looksSecret(username) || reveals(username) ? "" : username;
    const shown = shownTitle(title, data.url, reveals);
    const hosts = [data.url, /^[\w+]+:\/\//.test(title) ? title : ""].map(hostOf);
    // `reveals` comes first: it excludes long names, on which `segment` would overflow the stack.
    const isUsable = (host: string) => !reveals(host) && segment(host) !== "";
    const name = segment(shown) || segment(hosts.find(isUsable) ?? user) || "secret";
    if (item.isDeleted) {
      this.leaveOut(name, "deleted");
      return;
    }
    const references = values.filter(([, value]) => isReference(value));
    for (const part of [
      ...references.map(([key]) => ({ name: key, why: "not supported" as const })),
      ...skipped,
    ])
      this.leaveOut(`${name}: ${reveals(part.name) ? "***" : part.name}`, part.why);
    if (Object.keys(data).length === 0) {
      if (!skipped.some(({ why }) => why === "attachment")) this.leaveOut(name, "empty");
      return;
    }
    checkLimit(folder.length, LIMITS.path);
    const shownFolder = inFile(folder) ? "" : folder;
    // What the path omits must not be lost.
    const omitted = [
      ...(shown !== title && title !== data.url ? [["title", title] as const] : []),
      ...(shownFolder !== folder ? [["folder", folder] as const] : []),
    ];
    const stored = omitted.length > 0 ? valuesByName([...Object.entries(data), ...omitted]) : data;
    const path = `${shownFolder.replaceAll("\\", "/")}/${name}`;
    const original = originalPath(item);
    this.#addCandidate({
      path,
      data: stored,
      original,
      user: segment(user),
      isSplit,
      isArchived,
    });
  }

  #addCandidate(candidate: Candidate): void {
    const { path, data } = candidate;
    checkLimit(path.length, LIMITS.path);
    this.#countNames([path, ...Object.keys(data)]);
    const names = path.split("/").map(segment).filter(Boolean);
    this.#candidates.push({ ...candidate, path: names.join("/") || "secret" });
  }

  #countNames(names: readonly string[]): void {
    for (const name of names) this.#nameCharacters += name.length;
    checkLimit(this.#nameCharacters, LIMITS.names);
  }
}

/** Some readers pass the folder with its final slash. */
function originalPath({ folder, originalFolder = folder, title }: Item): string {
  return originalFolder === "" ? title : `${originalFolder.replace(/\/$/, "")}/${title}`;
}

/** For a contested path, current items precede archived ones, and then exact names precede changed ones. */
function withUniquePaths(candidates: readonly Candidate[]): Candidate[] {
  const rank = ({ isArchived, path, original }: Candidate): number =>
    (isArchived ? 2 : 0) + (path === original ? 0 : 1);
  const owners = new Map<string, Candidate>();
  for (const one of candidates) {
    const owner = owners.get(one.path);
    if (!owner || rank(one) < rank(owner)) owners.set(one.path, one);
  }
  const lastNumbers = new Map<string, number>();
  return candidates.map((one) => {
    if (owners.get(one.path) === one) return one;
    let number = lastNumbers.get(one.path) ?? 1;
    // Two logins at one site differ by their users.
    let path = one.user === "" ? one.path : `${one.path} (${one.user})`;
    while (owners.has(path)) path = `${one.path} (${++number})`;
    lastNumbers.set(one.path, number);
    owners.set(path, one);
    return { ...one, path };
  });
}

function secretsOf({ values, concealed = [] }: Item): string[] {
  // Next to `Value`, `Secret` holds a name.
  const hasValue = values.some(([label]) => /^value$/i.test(label));
  const labeled = values
    .filter(([label]) => isSecretLabel(label) && !(hasValue && /^secret$/i.test(label)))
    .map(([, value]) => value);
  return [...concealed, ...labeled].map(textOf);
}

/** Usernames that are tokens, which Safari's titles repeat, and card numbers. */
function secretIdentifiersOf({ values }: Item): string[] {
  const labeled = values.filter(([label]) => /(?:^| )(?:username|number)$/i.test(label.slice(-9)));
  return labeled.map(([, value]) => textOf(value)).filter(looksSecret);
}

function revealsAnyOf(items: readonly Item[]): Reveals {
  const values = new ConcealedValues(items.flatMap((item) => secretsOf(item).filter(isDistinctive)));
  // Labels and folders repeat in many items.
  const known = new Map<string, boolean>();
  return (name) => {
    const reveals = known.get(name) ?? values.occurIn(name);
    known.set(name, reveals);
    return reveals;
  };
}

/** Keys are displayed, so a label that contains a password is stored as a value. */
function withSafeLabel([label, value]: Item["values"][number], reveals: Reveals): Item["values"] {
  if ((value ?? "") === "") return [];
  checkLimit(label.length, LIMITS.path);
  if (!reveals(label)) return [[label, value]];
  return [
    ["field", value],
    ["field label", label],
  ];
}

function dataOf(values: Item["values"]): FoundSecret["data"] {
  return valuesByName(values.filter(([, value]) => (value ?? "") !== "" && !isReference(value)));
}

function isReference(value: unknown): boolean {
  return KEEPASS_REFERENCE.test(textOf(value));
}

/** A name that occurs twice keeps both values. As with paths, exact names precede changed ones. */
export function valuesByName(values: Item["values"]): Record<string, unknown> {
  const nameOf = (label: string): string => label.trim() || "value";
  const owners = new Map<string, number>();
  for (const [at, [label]] of values.entries()) {
    checkLimit(label.length, LIMITS.path);
    const name = nameOf(label);
    const owner = owners.get(name);
    if (owner === undefined || (label === name && values[owner]?.[0] !== name)) owners.set(name, at);
  }
  const lastNumbers = new Map<string, number>();
  const named = values.map(([label, value], at) => {
    const name = nameOf(label);
    let [free, number] = [name, lastNumbers.get(name) ?? 1];
    while ((owners.get(free) ?? at) !== at) free = `${name} ${++number}`;
    lastNumbers.set(name, number);
    owners.set(free, at);
    return [free, value];
  });
  return Object.fromEntries(named);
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
const URL_WITH_PASSWORD = /:\/\/(?:[^/:@]*:[^/@]+|[^/:@]{20}[^/:@]*)@/;
const PLAIN_ORIGIN = /^[\w.-]*(?::\d+)?\/?:?$/;
/** Captures the host and port. The slashes around them are not valid in a path segment. */
const ORIGIN = /\b[a-z][a-z\d+]{0,15}:\/\/([^\s/]*)\/?/gi;
const CREDENTIAL_SETTING = /[;?& ]?\b\w*(?:password|pwd|secret|token|key)=/i;
/** `{20,}` would overflow the stack on a long word. */
const LONG_WORD = /\w{20}\w*/g;
const LONG_ENCODED_WORD = /[\w+/-]{20}[\w+/-]*/g;
const CARD_NUMBER = /^(\d[ -]?){13,19}$/;
const HOST_AND_PATH = /^[\w-]+\.[\w.-]+(?::\d+)?([/?].*)/s;

/** @returns "" if the title is no safe name */
function shownTitle(title: string, url: unknown, reveals: Reveals): string {
  // Such a URL may lack a scheme, or contain spaces.
  const [, scheme = "", rest = ""] = (title === url && /^([\w+.:-]+:\/\/)?(.*)$/s.exec(title)) || [];
  const shown = withoutCredentials(PLAIN_ORIGIN.test(rest) ? title : scheme + hostOf(rest));
  const name = shown.replace(ORIGIN, "$1");
  checkLimit(name.length, LIMITS.path);
  // The full title is also searched, because shortening may cut it within a password.
  return reveals(name) || (name !== title && reveals(title.slice(0, LIMITS.path.max))) ? "" : name;
}

/** Some APIs take a token as the username, and browsers save card numbers as one. */
function looksSecret(text: string): boolean {
  return hasToken(text, LONG_ENCODED_WORD) || mayHoldCredential(text);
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
