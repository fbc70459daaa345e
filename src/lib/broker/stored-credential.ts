// Finds the secret inside a broker credential that is stored as a whole header value or an encoded pair.
import { decodeBase64Url, utf8Text } from "#lib/base/bytes.ts";

interface Placement {
  readonly place: string;
  readonly placeName: string;
  readonly placeFormat: string;
}

export interface BasicPair {
  /** Base64, as stored. */
  readonly encoded: string;
  readonly decoded: string;
  readonly secretHalf: "username" | "password";
  readonly secret: string;
}

/** The passwords of APIs that take their key as the username. */
const FILLER = /^(?:.{0,3}|x-oauth-basic|api_token)$/i;

/** For base64 of `user:password`, with `Basic` either before it or in the format. */
export function basicPairOf({ place, placeFormat }: Placement, credential: string): BasicPair | undefined {
  const [, scheme, encoded = ""] = /^(basic +)?([\w+/-]+={0,2})$/i.exec(credential.trim()) ?? [];
  if (place !== "header" || !(scheme || /^basic +\{credential\}$/i.test(placeFormat))) return undefined;
  const bytes = decodeBase64Url(encoded.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", ""));
  // `echo` without `-n` adds a line break.
  const decoded = bytes ? utf8OrLatin1(bytes).trim() : "";
  const colon = decoded.indexOf(":");
  // A plain key can be valid base64, but it decodes to binary data.
  if (colon < 0 || /\p{Cc}/u.test(decoded)) return undefined;
  const [user, password] = [decoded.slice(0, colon), decoded.slice(colon + 1)];
  return FILLER.test(password)
    ? { encoded, decoded, secretHalf: "username", secret: user }
    : { encoded, decoded, secretHalf: "password", secret: password };
}

function utf8OrLatin1(bytes: Uint8Array): string {
  try {
    return utf8Text(bytes);
  } catch {
    return Array.from(bytes, (byte) => String.fromCharCode(byte)).join("");
  }
}

/** `KEY` of `Bearer KEY`. */
export function bearerTokenOf(credential: string): string | undefined {
  return /^(?:bearer|token) +(\S+)$/i.exec(credential.trim())?.[1];
}

/** `SSWS KEY`, `sid=KEY` or `Token token="KEY"`. */
const PREFIXED = /^(?:[A-Za-z][\w-]* +)?(?:[\w.-]+=)?"?([^\s";,=][^\s";,]*)"?;?$/;
const MIN_KEY_LENGTH = 8;
/** Other cookies are usually settings or IDs, which ordinary responses contain too. */
const SESSION_COOKIE = /sess|sid|token|auth|key|jwt|secret/i;
/** Longer than a UUID, and probably a secret whatever its name. */
const LONG_COOKIE_LENGTH = 40;
/** Each one slows the search of every response. */
const MAX_COOKIES = 4;
/** A shorter part of a list or pair could occur in a response by chance. */
const MIN_PART_LENGTH = 16;

/** What an API takes out of the credential or decodes it to, and may repeat in a response. */
export function innerSecretsOf(placement: Placement, credential: string): readonly string[] {
  const texts = [credential, ...partsOf(placement, credential)];
  const all = new Set([...texts, ...texts.map(percentDecoded)]);
  return [...all].filter((text) => text !== credential);
}

function partsOf(placement: Placement, credential: string): readonly string[] {
  const pair = basicPairOf(placement, credential);
  if (pair) return [pair.encoded, pair.decoded, pair.secret];
  if (placement.placeName.toLowerCase() === "cookie" && /;\s*\S/.test(credential))
    return sessionCookiesIn(credential);
  const isWholeHeader = placement.place === "header" && placement.placeFormat === "{credential}";
  const [, key = ""] = (isWholeHeader && PREFIXED.exec(credential.trim())) || [];
  // `ID:SECRET` or `ID|SECRET`.
  const [, afterId = ""] = /^[^:|]+[:|]([\w+/=-]+)$/.exec(credential) ?? [];
  return [
    bearerTokenOf(credential) ?? [],
    key.length >= MIN_KEY_LENGTH ? key : [],
    afterId.length >= MIN_PART_LENGTH ? afterId : [],
  ].flat();
}

function sessionCookiesIn(header: string): string[] {
  const cookies = header.split(";").map((cookie) => {
    const [, name = "", value = ""] = /^([^=]+)="?([^"]*)"?$/.exec(cookie.trim()) ?? [];
    return { name, value };
  });
  const named = cookies.filter(
    ({ name, value }) => SESSION_COOKIE.test(name) && value.length >= MIN_PART_LENGTH,
  );
  const long = cookies
    .filter(({ value }) => value.length >= LONG_COOKIE_LENGTH)
    .sort((a, b) => b.value.length - a.value.length);
  return [...new Set([...named, ...long])].slice(0, MAX_COOKIES).map(({ value }) => value);
}

function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
