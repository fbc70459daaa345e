// The request headers of Vault's protocol. They are picked from the raw list in one pass, because Node joins
// or drops repeated headers, while a repeated single-value header must be rejected.
import { parseBoolean } from "#lib/base/boolean-text.ts";
import { parseDurationSeconds } from "#lib/base/duration.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { FramingError } from "#lib/http/framing.ts";
import { MAX_HEADERS } from "#lib/http/limits.ts";
import type { RequestHeaders } from "#sdk/logical/request.ts";
import { MAX_TOKEN_HEADER_BYTES } from "./limits.ts";

const NOTHING: readonly string[] = [];
const BEARER = "Bearer ";

export class PickedHeaders {
  token: string | undefined;
  bearer: string | undefined;
  namespace: string | undefined;
  wrapTtl: string | undefined;
  policyOverride: string | undefined;
  contentType: string | undefined;
  contentEncoding: string | undefined;
  contentLength: string | undefined;
  transferEncoding: string | undefined;
  host: string | undefined;
  recoverSnapshot: string | undefined;
  recoverSource: string | undefined;
  forwardedFor: readonly string[] = NOTHING;
  mfa: readonly string[] = NOTHING;
}

const NAMES = [
  "x-vault-token",
  "x-vault-namespace",
  "x-vault-wrap-ttl",
  "x-vault-policy-override",
  "x-vault-mfa",
  "x-vault-recover-snapshot-id",
  "x-vault-recover-source-path",
  "x-forwarded-for",
  "authorization",
  "content-type",
  "content-encoding",
  "content-length",
  "transfer-encoding",
  "host",
] as const;
/** Headers of other lengths are skipped without comparing names. */
const LENGTHS = new Set<number>(NAMES.map((name) => name.length));
const IS_LENGTH = Array.from({ length: 64 }, (_, length) => LENGTHS.has(length));

export function pickHeaders(rawHeaders: readonly string[]): PickedHeaders {
  if (rawHeaders.length > MAX_HEADERS * 2) {
    throw new VaultError("header_too_large", `a request has at most ${MAX_HEADERS} headers`);
  }
  const picked = new PickedHeaders();
  for (let at = 0; at < rawHeaders.length; at += 2) {
    const name = rawHeaders[at] ?? "";
    if (IS_LENGTH[name.length]) pick(picked, name.toLowerCase(), rawHeaders[at + 1] ?? "");
  }
  // An empty token header counts as none.
  const token = picked.token || picked.bearer;
  if (token !== undefined && token.length > MAX_TOKEN_HEADER_BYTES) {
    throw new VaultError("header_too_large", `a token has at most ${MAX_TOKEN_HEADER_BYTES} bytes`);
  }
  picked.token = token === "" ? undefined : token;
  return picked;
}

// A switch, because a property lookup would make V8 intern each new string first.
function pick(picked: PickedHeaders, name: string, value: string): void {
  switch (name as (typeof NAMES)[number]) {
    case "x-vault-token":
      if (picked.token !== undefined) throwInvalid("multiple tokens: X-Vault-Token is given twice");
      picked.token = value;
      break;
    case "authorization":
      // The first with the prefix counts, as in Vault. Others may be for a proxy.
      if (picked.bearer === undefined && value.startsWith(BEARER)) picked.bearer = value.slice(BEARER.length);
      break;
    case "x-vault-namespace":
      // Vault's `events subscribe` command sends the same value twice.
      if (picked.namespace !== value) picked.namespace = single(picked.namespace, name, value);
      break;
    case "x-vault-wrap-ttl":
      picked.wrapTtl = single(picked.wrapTtl, name, value);
      break;
    case "x-vault-policy-override":
      picked.policyOverride = single(picked.policyOverride, name, value);
      break;
    case "x-vault-mfa":
      picked.mfa = [...picked.mfa, value];
      break;
    case "x-vault-recover-snapshot-id":
      picked.recoverSnapshot = single(picked.recoverSnapshot, name, value);
      break;
    case "x-vault-recover-source-path":
      picked.recoverSource = single(picked.recoverSource, name, value);
      break;
    case "x-forwarded-for":
      picked.forwardedFor = [...picked.forwardedFor, value];
      break;
    case "content-type":
      picked.contentType = single(picked.contentType, name, value);
      break;
    case "content-encoding":
      picked.contentEncoding = single(picked.contentEncoding, name, value);
      break;
    case "content-length":
      picked.contentLength = framing(picked.contentLength, name, value);
      break;
    case "transfer-encoding":
      picked.transferEncoding = framing(picked.transferEncoding, name, value);
      break;
    case "host":
      picked.host = framing(picked.host, name, value);
  }
}

function single(before: string | undefined, name: string, value: string): string {
  return before === undefined ? value : throwInvalid(`multiple ${name} headers`);
}

/** @throws FramingError when the header is repeated, which makes the request's length ambiguous */
function framing(before: string | undefined, name: string, value: string): string {
  if (before !== undefined) throw new FramingError(`multiple ${name} headers`);
  return value;
}

/** Seconds, if the response is to be wrapped. @throws VaultError invalid_request, with Vault's message */
export function wrapTtlOf(header: string): number | undefined {
  if (header === "") return undefined;
  const seconds = parseDurationSeconds(header);
  if (typeof seconds === "number") return seconds > 0 ? seconds : undefined;
  const reason = seconds === "negative" ? "requested wrap ttl cannot be negative" : "expected a duration";
  throwInvalid(`error parsing X-Vault-Wrap-TTL header: ${reason}`);
}

/**
 * Validates the MFA header, which the core reads, and the Sentinel override header, which has no effect here.
 * Malformed ones are rejected as in Vault. @throws VaultError invalid_request
 */
export function checkFurtherHeaders({ mfa, policyOverride }: PickedHeaders): void {
  if (policyOverride && parseBoolean(policyOverride) === undefined) {
    throwInvalid("failed to parse X-Vault-Policy-Override header: expected a boolean");
  }
  for (const value of mfa) checkMfaHeader(value);
}

/** `method` or `method:credentials`. */
function checkMfaHeader(value: string): void {
  const colon = value.indexOf(":");
  if (colon < 0) return;
  const what = colon === 0 ? "method name or ID" : "method value";
  if (colon > 0 && colon < value.length - 1) return;
  throwInvalid(`failed to parse X-Vault-MFA header: invalid data in header "X-Vault-MFA"; missing ${what}`);
}

const NAMESPACE_PATH = /^[\w-][\w.-]*(?:\/[\w-][\w.-]*)*$/;

/** HashiCorp's cloud calls its top namespace "admin", and users export that for all clients. */
const ROOT = /^(?:root|admin)(?:\/+|$)/;

/** The namespace in a header; `undefined`: the root. The core decides whether it exists. */
export function givenNamespace(header: string | undefined): string | undefined {
  if (header === undefined) return undefined;
  const name = withoutSlashes(header).replace(ROOT, "");
  if (name === "") return undefined;
  if (NAMESPACE_PATH.test(name)) return name;
  throwInvalid("X-Vault-Namespace is not a valid namespace path");
}

/** No regular expression: matching at the end would take quadratic time on many slashes. */
function withoutSlashes(text: string): string {
  let start = 0;
  let end = text.length;
  while (text[start] === "/") start++;
  while (end > start && text[end - 1] === "/") end--;
  return text.slice(start, end);
}

const TOKEN = "x-vault-token";

type NodeHeaders = Readonly<Record<string, string | string[] | undefined>>;

/** The headers for mounts and audit, without those that carry a token. */
export class IncomingHeaders implements RequestHeaders {
  readonly #headers: NodeHeaders;

  /** @param headers from Node, with names in lower case */
  constructor(headers: NodeHeaders) {
    this.#headers = headers;
  }

  get(name: string): string | undefined {
    const lower = name.toLowerCase();
    if (lower === TOKEN || lower.startsWith(":") || !Object.hasOwn(this.#headers, lower)) return undefined;
    const value = this.#headers[lower];
    if (lower === "authorization" && String(value).startsWith("Bearer ")) return undefined;
    return Array.isArray(value) ? value.join(", ") : value;
  }

  names(): readonly string[] {
    return Object.keys(this.#headers).filter((name) => this.get(name) !== undefined);
  }
}
