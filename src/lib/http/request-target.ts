// Splits a request target (RFC 9112 §3.2) into its raw parts, and derives the canonical path.
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { MAX_PATH_BYTES } from "./limits.ts";

/** Without the query, and without scheme and host of the absolute form: this server is not a proxy. */
export function rawPathOf(target: string): string {
  const query = target.indexOf("?");
  const path = query < 0 ? target : target.slice(0, query);
  if (path.charCodeAt(0) === 0x2f) return path;
  const scheme = path.indexOf("://");
  const slash = scheme < 0 ? -1 : path.indexOf("/", scheme + 3);
  return slash < 0 ? "/" : path.slice(slash);
}

/** The text after the question mark. A target has no fragment, so `#` has no meaning. */
export function rawQueryOf(target: string): string {
  const at = target.indexOf("?");
  return at < 0 ? "" : target.slice(at + 1);
}

/** Path and query as received, without scheme and host. */
export function originFormOf(target: string): string {
  const at = target.indexOf("?");
  return at < 0 ? rawPathOf(target) : rawPathOf(target) + target.slice(at);
}

/** Decodes percent-escapes to UTF-8, once and strictly. @param what names the text in rejections */
export function percentDecode(raw: string, what: string): string {
  for (let at = raw.indexOf("%"); at >= 0; at = raw.indexOf("%", at + 1)) {
    if (!isHexDigit(raw.charCodeAt(at + 1)) || !isHexDigit(raw.charCodeAt(at + 2))) {
      throwInvalid(`${what} has a malformed percent-escape`);
    }
  }
  try {
    return decodeURIComponent(raw);
  } catch {
    throwInvalid(`${what} is not valid UTF-8`);
  }
}

function isHexDigit(letter: number): boolean {
  const lower = letter | 0x20;
  return (letter >= 0x30 && letter <= 0x39) || (lower >= 0x61 && lower <= 0x66);
}

/** Browsers and some proxies turn a backslash into a slash. Escaped, it is literal, as in Vault. */
export const PLAIN_BACKSLASH = "non-canonical path: a backslash must be escaped";

const EMPTY_SEGMENT = "non-canonical path: empty path segment";

/**
 * Some clients (vault-ruby, node-vault) append a path with a leading slash to `/v1/`. As in Vault, they are
 * redirected to the path without empty segments, and only the redirected request is authorized.
 */
export class EmptySegmentError extends VaultError {
  constructor() {
    super("invalid_request", EMPTY_SEGMENT);
  }
}

/** @param target of a request line. @returns path and query for the redirect */
export function withoutEmptySegments(target: string): string {
  const [path = "", ...query] = originFormOf(target).split("?");
  return [path.replace(/\/{2,}/g, "/"), ...query].join("?");
}

const SIMPLE = /^[A-Za-z0-9_\-~!$&'()*+,;=:@/. ]*$/;
// An escape that is left after decoding once would change its meaning if it were decoded again.
const ENCODED_TWICE = /%(?:2e|2f|5c|00|25)/i;

/**
 * The only path that the router, policies, storage and audit see; otherwise policies could be evaded
 * (CVE-2026-3605). An ambiguous path is rejected, never repaired.
 * @param raw the path as received, with percent-escapes
 * @param endsWithBase64 whether the decoded path ends with a value in which slashes are literal
 * @throws VaultError invalid_request, or EmptySegmentError if the client may retry without empty segments
 */
export function canonicalPath(raw: string, endsWithBase64: (path: string) => boolean = () => false): string {
  const path = raw.includes("%") ? percentDecode(raw, "path") : raw;
  if (!SIMPLE.test(path)) rejectStrangeLetters(raw, path);
  if (path.length > MAX_PATH_BYTES || (path !== raw && Buffer.byteLength(path) > MAX_PATH_BYTES)) {
    throwInvalid(`key is too large: a path has at most ${MAX_PATH_BYTES} bytes`);
  }
  if (hasEmptySegment(path) && !endsWithBase64(path)) {
    if (hasEmptySegment(raw)) throw new EmptySegmentError();
    throwInvalid(EMPTY_SEGMENT);
  }
  if (path.includes(".") && HAS_DOTS.test(path)) rejectDots(path);
  return path;
}

function hasEmptySegment(path: string): boolean {
  return path.includes("//") || path.startsWith("/");
}

/** A backslash is literal here, but some programs read it as a slash. */
const BETWEEN_SEGMENTS = /[/\\]/;
const HAS_DOTS = /(?:^|[/\\])\.\.?(?:[/\\]|$)/;

function rejectDots(path: string): void {
  for (const segment of path.split(BETWEEN_SEGMENTS)) {
    if (segment === "..") throwInvalid("path cannot contain parent references");
    if (segment === ".") throwInvalid("non-canonical path: relative path segment");
  }
}

function rejectStrangeLetters(raw: string, path: string): void {
  for (let at = 0; at < path.length; at++) {
    const letter = path.charCodeAt(at);
    if (letter < 0x20 || (letter >= 0x7f && letter < 0xa0)) {
      throwInvalid("path cannot contain control characters");
    }
  }
  if (raw.includes("\\")) throwInvalid(PLAIN_BACKSLASH);
  if (ENCODED_TWICE.test(path)) throwInvalid("non-canonical path: encoded twice");
  // Node reads bytes beyond ASCII as Latin-1, which differs from what their escapes mean.
  for (let at = 0; at < raw.length; at++) {
    if (raw.charCodeAt(at) >= 0x80) throwInvalid("non-canonical path: letters beyond ASCII must be escaped");
  }
}
