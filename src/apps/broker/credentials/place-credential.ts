// Replaces placeholders with credentials, only in the location that the service names: a client could read
// back what it writes elsewhere.
import { basicPairOf, bearerTokenOf } from "#lib/broker/stored-credential.ts";
import type { Service } from "../cluster/broker-cluster.ts";

/** The outgoing request. Header names are lowercase. */
export interface RequestHead {
  readonly method: string;
  /** Path and query. */
  readonly target: string;
  readonly headers: Readonly<Record<string, string>>;
}

type Filled = Pick<RequestHead, "target" | "headers">;

const CREDENTIAL = "{credential}";
const LIST = /\s*,\s*/;

export function holdsPlaceholder(head: RequestHead, service: Service): boolean {
  const { target, headers } = withCredential(head, service, `${service.placeholder}.`);
  return target !== head.target || headers !== head.headers;
}

/** About how often `withCredential` inserts the credential: a Basic header counts up to four times. */
export function countPlaceholders(head: RequestHead, service: Service): number {
  const lengthWith = (credential: string): number => {
    const { target, headers } = withCredential(head, service, credential);
    return Object.values(headers).reduce((total, value) => total + value.length, target.length);
  };
  return lengthWith("xx") - lengthWith("x");
}

/** @returns the request with `credential` instead of the placeholder; the same parts where there is none */
export function withCredential(head: RequestHead, service: Service, credential: string): Filled {
  const { target, headers } = head;
  const { place } = service;
  const [path = "", query] = splitOnce(target, "?");
  const inUrl = inUrlOf(credential);
  if (place === "path") {
    const filled = inPath(path, service, inUrl);
    return { target: query === undefined ? filled : `${filled}?${query}`, headers };
  }
  if (place === "query") {
    const named = (query ?? "")
      .split("&")
      .map((part) => (isParameterOf(service, part) ? `${splitOnce(part, "=")[0]}=${inUrl}` : part));
    return { target: query === undefined ? target : `${path}?${named.join("&")}`, headers };
  }
  const changed = headersOf(service).flatMap((name) => {
    const sent = headers[name] ?? "";
    const filled = (name === "cookie" ? inCookies : inHeader)(sent, service, credential);
    return filled === sent ? [] : [[name, filled] as const];
  });
  return { target, headers: changed.length === 0 ? headers : { ...headers, ...Object.fromEntries(changed) } };
}

function headersOf({ place, placeName }: Service): readonly string[] {
  if (place === "path" || place === "query") return [];
  return place === "header" && placeName !== "" ? placeName.toLowerCase().split(LIST) : ["authorization"];
}

/** Elsewhere in a path, the API could store the credential, or pass it to another account. */
function inPath(path: string, { placeholder, placeFormat }: Service, credential: string): string {
  for (const format of (placeFormat || CREDENTIAL).split(LIST)) {
    const [before, after] = splitOnce(format, CREDENTIAL);
    if (after === undefined) continue;
    for (const held of [placeholder, encodeURIComponent(placeholder)]) {
      const at = `${path}/`.indexOf(before + held + after);
      if (at < 0 || (at > 0 && format.startsWith("/"))) continue;
      const start = at + before.length;
      return path.slice(0, start) + credential + path.slice(start + held.length);
    }
  }
  return path;
}

/** APIs that take the key as the username want a filler as the password, such as `x-oauth-basic`. */
const MAX_FILLER_LENGTH = 16;
/** `SharedAccessSignature` or `AWS4-ECDSA-P256-SHA256`, but not a key that mixes letters and digits. */
const SCHEME = /^(?:[A-Za-z][A-Za-z_-]*\d?|[A-Z][A-Z\d]*-[A-Z\d-]+) +(?![ ,])/;

/**
 * An API that gets two credentials may use the other one, and act for another account.
 * @param services whose placeholders the request holds
 * @returns a description of their header or query parameter that has another credential
 */
export function placeOfOtherCredential(head: RequestHead, services: readonly Service[]): string | undefined {
  const header = Object.entries(head.headers).find(([name, sent]) => {
    // CGI treats underscores and dashes in header names alike.
    const isSame = (other: string) => other.replaceAll("_", "-") === name.replaceAll("_", "-");
    const owners = services.filter((service) => headersOf(service).some(isSame));
    return owners.length > 0 && sent !== "" && hasOtherCredential(name, sent, owners);
  });
  if (header) return `the header ${header[0]}`;
  const parameter = parameterWithOtherValue(head, services);
  return parameter && `the query parameter ${parameter}`;
}

function hasOtherCredential(name: string, sent: string, owners: readonly Service[]): boolean {
  if (owners.some((one) => isInFormat(sent, one))) return false;
  const [, password = ""] = splitOnce(basicOf(sent)?.pair ?? "", ":");
  if (password.length > MAX_FILLER_LENGTH) return !owners.some((one) => one.placeholder === password);
  if (owners.every((one) => inHeader(sent, one, `${one.placeholder}.`) === sent)) return true;
  // Every cookie is a `name=value` part, even if an empty one looks like padded base64.
  if (basicOf(sent) || name === "cookie") return false;
  // Repeated headers arrive joined by commas. The scheme and `name=value` parameters are no credentials.
  const marked = owners.reduce((text, one) => text.replaceAll(one.placeholder, CREDENTIAL), sent);
  const words = marked.replace(SCHEME, "").split(/[\s,]+/);
  return words.some(
    (word) =>
      word.length > MAX_FILLER_LENGTH &&
      !/=[^=]/.test(word) &&
      !word.includes(CREDENTIAL) &&
      !owners.some((one) => one.placeFormat.includes(word)),
  );
}

function parameterWithOtherValue({ target }: RequestHead, services: readonly Service[]): string | undefined {
  const owners = services.filter(({ place }) => place === "query");
  if (owners.length === 0) return undefined;
  const [, query = ""] = splitOnce(target, "?");
  const others = query.split("&").filter((part) => !owners.some((one) => isParameterOf(one, part)));
  // Some servers also split at semicolons, or ignore the case of names.
  const parsed = new URLSearchParams(others.join("&").replaceAll(";", "&"));
  const names = new Set([...parsed].flatMap(([name, value]) => (value ? [name.toLowerCase()] : [])));
  return owners.find(({ placeName }) => names.has(placeName.toLowerCase()))?.placeName;
}

function isParameterOf({ placeName, placeholder }: Service, part: string): boolean {
  const isSpelling = (sent: string | undefined, text: string) =>
    sent === text || sent === encodeURIComponent(text);
  const [name, value] = splitOnce(part, "=");
  return isSpelling(name, placeName) && isSpelling(value, placeholder);
}

/** With `Basic {credential}`, the credential is already encoded, so the placeholder is not base64. */
function isInFormat(sent: string, { place, placeFormat, placeholder }: Service): boolean {
  return (
    place === "header" && placeFormat !== "" && sent === placeFormat.replace(CREDENTIAL, () => placeholder)
  );
}

export function basicOf(header: string): { readonly scheme: string; readonly pair: string } | undefined {
  const [, scheme, encoded = ""] = /^(basic\s+)(.+)$/i.exec(header) ?? [];
  return scheme === undefined ? undefined : { scheme, pair: Buffer.from(encoded, "base64").toString() };
}

/** Telegram tokens contain a colon, which its clients do not escape. */
export function inUrlOf(credential: string): string {
  return encodeURIComponent(credential).replaceAll("%3A", ":");
}

function inHeader(sent: string, service: Service, credential: string): string {
  const { placeholder, placeFormat, place } = service;
  const basic = basicOf(sent);
  if (basic && !isInFormat(sent, service)) {
    const { scheme, pair } = basic;
    const token = place === "header" ? bearerTokenOf(credential) : undefined;
    const filled = inPair(pair, service, token ?? credential);
    if (filled === pair) return sent;
    return scheme + (basicPairOf(service, credential)?.encoded ?? Buffer.from(filled).toString("base64"));
  }
  if (place === "basic") return sent;
  if (sent === placeholder && placeFormat !== "") return placeFormat.replace(CREDENTIAL, () => credential);
  return sent.replaceAll(placeholder, () => credential);
}

/** The API could store or display the value of a cookie other than the one that the format names. */
function inCookies(sent: string, service: Service, credential: string): string {
  const named = service.placeFormat.split(";").find((cookie) => cookie.includes(CREDENTIAL));
  const [start = ""] = /^[^={]+=/.exec(named?.trim() ?? "") ?? [];
  if (sent === service.placeholder) return inHeader(sent, service, credential);
  const fill = (cookie: string): string =>
    cookie.trimStart().startsWith(start) ? cookie.replaceAll(service.placeholder, () => credential) : cookie;
  return sent.split(";").map(fill).join(";");
}

/** `user:password`: some APIs take their key as the user. */
function inPair(pair: string, { placeholder, username }: Service, credential: string): string {
  const [user = "", password = ""] = splitOnce(pair, ":");
  if (password === placeholder) return `${username || user}:${credential}`;
  return user === placeholder ? `${credential}:${password}` : pair;
}

function splitOnce(text: string, separator: string): [string, string | undefined] {
  const at = text.indexOf(separator);
  return at < 0 ? [text, undefined] : [text.slice(0, at), text.slice(at + separator.length)];
}
