// Replaces placeholders with credentials, only in the location that the service names: a client could read
// back what it writes elsewhere.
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

/** @returns the request with `credential` instead of the placeholder; the same parts where there is none */
export function withCredential(head: RequestHead, service: Service, credential: string): Filled {
  const { target, headers } = head;
  const { place, placeholder, placeName } = service;
  const [path = "", query] = splitOnce(target, "?");
  const inUrl = inUrlOf(credential);
  if (place === "path") {
    const filled = inPath(path, service, inUrl);
    return { target: query === undefined ? filled : `${filled}?${query}`, headers };
  }
  if (place === "query") {
    const named = (query ?? "").split("&").map((part) => {
      const [name = "", value] = splitOnce(part, "=");
      const isHeld = value === placeholder || value === encodeURIComponent(placeholder);
      return name === placeName && isHeld ? `${name}=${inUrl}` : part;
    });
    return { target: query === undefined ? target : `${path}?${named.join("&")}`, headers };
  }
  const changed = headersOf(service).flatMap((name) => {
    const sent = headers[name] ?? "";
    const filled = inHeader(sent, service, credential);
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

/**
 * An API that gets two credentials may use the other one, and act for another account.
 * @param services whose placeholders the request holds @returns their header with another credential
 */
export function headerWithOtherCredential(
  { headers }: RequestHead,
  services: readonly Service[],
): string | undefined {
  return services.flatMap(headersOf).find((name) => {
    const sent = headers[name] ?? "";
    const owners = services.filter((service) => headersOf(service).includes(name));
    const [, password = ""] = splitOnce(basicOf(sent)?.pair ?? "", ":");
    if (password.length > MAX_FILLER_LENGTH) return !owners.some((one) => one.placeholder === password);
    return sent !== "" && owners.every((one) => inHeader(sent, one, `${one.placeholder}.`) === sent);
  });
}

function basicOf(header: string): { readonly scheme: string; readonly pair: string } | undefined {
  const [, scheme, encoded = ""] = /^(basic\s+)(.+)$/i.exec(header) ?? [];
  return scheme === undefined ? undefined : { scheme, pair: Buffer.from(encoded, "base64").toString() };
}

/** Telegram tokens contain a colon, which its clients do not escape. */
function inUrlOf(credential: string): string {
  return encodeURIComponent(credential).replaceAll("%3A", ":");
}

function inHeader(sent: string, service: Service, credential: string): string {
  const { placeholder, placeFormat, place } = service;
  const basic = basicOf(sent);
  if (basic) {
    const { scheme, pair } = basic;
    const filled = inPair(pair, service, credential);
    return filled === pair ? sent : scheme + Buffer.from(filled).toString("base64");
  }
  if (place === "basic") return sent;
  if (sent === placeholder && placeFormat !== "") return placeFormat.replace(CREDENTIAL, () => credential);
  return sent.replaceAll(placeholder, () => credential);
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
