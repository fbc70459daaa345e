// Turns the outcome of a request into status, headers and body. Maps error codes to HTTP statuses.
import { Redirection, RelayedResponse } from "#cluster/forwarding/outcome.ts";
import type { CoreResponse, MintedToken, WrapInfo } from "#core/model/core-response.ts";
import { JsonText } from "#lib/base/json/json-text.ts";
import { pooledJson } from "#lib/base/json/pooled-json.ts";
import { quoted } from "#lib/base/json/quoted.ts";
import type { JsonObject, JsonValue } from "#lib/base/json/raw-json.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { rejectionOf } from "#lib/base/rejection-of.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { type ErrorCode, RETRY_RULES } from "#lib/base/vault-error.ts";
import type { HttpResponse } from "#lib/http/exchange.ts";
import { EmptySegmentError, originFormOf, withoutEmptySegments } from "#lib/http/request-target.ts";
import { ByteChunks } from "#sdk/framework/json/byte-chunks.ts";
import { isLarge, LargeJson } from "#sdk/framework/json/large-json.ts";
import { nextSlice, timeSlices } from "#sdk/framework/time-slices.ts";
import { isListOperation, isReadOperation } from "#sdk/logical/operation.ts";

const STATUS = {
  invalid_request: 400,
  invalid_credentials: 400,
  unauthenticated: 401,
  permission_denied: 403,
  not_found: 404,
  unsupported_path: 404,
  unsupported_operation: 405,
  timed_out: 408,
  outcome_unknown: 409,
  gone: 410,
  missing_state: 412,
  too_large: 413,
  unsupported_media_type: 415,
  too_many_requests: 429,
  // Vault clients retry after 5xx, 412 and 429, but not after this status.
  disk_full: 423,
  header_too_large: 431,
  internal: 500,
  audit_failed: 500,
  upstream_failed: 502,
  sealed: 503,
  no_leader: 503,
  standby: 503,
  not_executed: 503,
  namespace_locked: 503,
  removed: 503,
} satisfies Record<ErrorCode, number>;

export function statusOf(code: ErrorCode): number {
  return STATUS[code];
}

const JSON_TYPE = "application/json";
const NO_ERRORS = new TextEncoder().encode('{"errors":[]}\n');
/** Statuses without a body (RFC 9110 §15). Sending one makes Node break the HTTP/2 stream. */
const BODILESS: ReadonlySet<number> = new Set([204, 205, 304]);
const RETRY_SOON = { "Retry-After": "1" };

/** A local response, one relayed from the leader, or a redirect to the leader. */
export type Outcome = CoreResponse | RelayedResponse | Redirection;

/** Smaller data is encoded within a few milliseconds. */
const LARGE_DATA_BYTES = 128 * 1024;

/**
 * Large data is encoded in time slices.
 * @param target of the request line @param onResume may throw to abandon the encoding
 */
export function writeOutcome(
  outcome: Outcome,
  target = "/",
  onResume?: () => void,
): MaybePromise<HttpResponse> {
  if (outcome instanceof RelayedResponse) return outcome;
  if (outcome instanceof Redirection) return redirect(outcome, target);
  const data = outcome.response?.data;
  if (!data || !isLarge([data], LARGE_DATA_BYTES)) return writeResponse(outcome);
  return largeBody(outcome, data, onResume).then((body) => withHeaders(outcome, writeBody(outcome, body)));
}

/** Without a body, as in Vault. */
function redirect({ apiAddress }: Redirection, target: string): HttpResponse {
  return {
    status: 307,
    contentType: undefined,
    body: undefined,
    headers: { Location: `${apiAddress}${originFormOf(target)}` },
  };
}

/** In one step, whatever the size. */
export function writeResponse(result: CoreResponse): HttpResponse {
  return withHeaders(result, writeBody(result));
}

function withHeaders(result: CoreResponse, written: HttpResponse): HttpResponse {
  return result.headers ? { ...written, headers: { ...written.headers, ...result.headers } } : written;
}

function writeBody(result: CoreResponse, encoded?: Uint8Array): HttpResponse {
  const { response } = result;
  const { status = 200, headers, raw } = response ?? {};
  if (BODILESS.has(status)) return { status, contentType: typeWithoutBody(status), body: undefined, headers };
  if (raw) return { status, ...raw, headers };
  if (isNothing(result)) return nothing(result);
  const body = encoded ?? (response?.bare ? bare(response.data ?? {}) : envelope(result));
  return { status, contentType: JSON_TYPE, body, headers };
}

function nothing({ operation, response }: CoreResponse): HttpResponse {
  const headers = response?.headers;
  if (isReadOperation(operation)) {
    return { status: 404, contentType: JSON_TYPE, body: NO_ERRORS, headers };
  }
  const status = response?.status ?? 204;
  return { status, contentType: typeWithoutBody(status), body: undefined, headers };
}

/** The cache of Vault Agent and Vault Proxy notices revocations only in 204 responses with a content type. */
function typeWithoutBody(status: number): string | undefined {
  return status === 204 ? JSON_TYPE : undefined;
}

/** There is no response, or it is an empty list. */
function isNothing({ response, auth, wrap, operation }: CoreResponse): boolean {
  if (auth || wrap) return false;
  if (!response) return true;
  if (!isListOperation(operation) || response.data === undefined || !("keys" in response.data)) return false;
  const { keys } = response.data;
  return !Array.isArray(keys) || keys.length === 0;
}

function bare(data: JsonObject): Uint8Array {
  return pooledJson(new JsonText().value(data).literal("\n"));
}

/** The error's message without its cause, which is for the log only. @param target of the request line */
export function writeError(error: unknown, target = "/"): HttpResponse {
  const rejection = rejectionOf(error);
  const body = bare({
    errors: rejection.message === "" ? [] : [rejection.message],
    ...(rejection.data !== undefined && { data: rejection.data as JsonObject }),
    ...(rejection.warnings.length > 0 && { warnings: rejection.warnings }),
  });
  if (rejection instanceof EmptySegmentError) {
    // After 301, as in Vault, clients would turn a POST into a GET.
    return { status: 307, contentType: JSON_TYPE, body, headers: { Location: withoutEmptySegments(target) } };
  }
  const headers = RETRY_RULES[rejection.code].retryAfter
    ? { ...RETRY_SOON, ...rejection.headers }
    : rejection.headers;
  return { status: statusOf(rejection.code), contentType: JSON_TYPE, body, headers };
}

const ERRORS_START = new TextEncoder().encode('{"errors":');

/**
 * For clients that take a 4xx response for success. It works on encoded responses, to cover those that the
 * leader sent. The 429 of a standby's `sys/health` is no error, and stays.
 */
export function overloadAs503(response: HttpResponse): HttpResponse {
  const { status, body } = response;
  if (status !== STATUS.disk_full && status !== STATUS.too_many_requests) return response;
  const isError = body instanceof Uint8Array && ERRORS_START.every((byte, at) => body[at] === byte);
  return isError ? { ...response, status: STATUS.not_executed } : response;
}

function envelope(result: CoreResponse): Uint8Array {
  const { response } = result;
  const text = new JsonText().literal(beforeData(result)).value(response?.rawData ?? response?.data);
  addAfterData(text, result);
  if (response?.data && result.dataAtTop) text.furtherMembers(response.data);
  return pooledJson(text.literal("}\n"));
}

/** The same bytes as `bare` or `envelope`. */
async function largeBody(result: CoreResponse, data: JsonObject, onResume?: () => void): Promise<Uint8Array> {
  await nextSlice();
  const [output, pause] = [new ByteChunks(), timeSlices(onResume)];
  const add = (text: JsonText): void => {
    for (const piece of text.pieces()) output.add(piece);
  };
  const json = new LargeJson(output, pause, (value) => add(new JsonText().value(value)));
  if (result.response?.bare) {
    await json.value(data);
    return output.join(pause, "", "\n");
  }
  await json.value(result.response?.rawData ?? data);
  add(addAfterData(new JsonText(), result));
  if (result.dataAtTop) await json.members(Object.keys(data), (name) => data[name], ",");
  return output.join(pause, beforeData(result), "}\n");
}

function beforeData({ response, lease, wrap, requestId }: CoreResponse): string {
  const seconds = lease?.seconds ?? response?.leaseDurationSeconds ?? 0;
  // The request's ID stays with the wrapped response.
  const ids = `"request_id":"${wrap ? "" : requestId}","lease_id":${quoted(lease?.id ?? "")}`;
  return `{${ids},"renewable":${lease?.renewable === true},"lease_duration":${seconds},"data":`;
}

function addAfterData(text: JsonText, result: CoreResponse): JsonText {
  const { response, auth, wrap, warnings } = result;
  text
    .literal(',"wrap_info":')
    .value(wrap && wrapInfoOf(wrap))
    .literal(',"warnings":')
    .value(warnings.length === 0 ? null : warnings)
    .literal(',"auth":')
    .value(auth && authOf(auth))
    .literal(`,"mount_type":${quoted(result.mountType)}`);
  if (response?.secretsSet?.length) text.literal(',"secrets_set":').value(response.secretsSet);
  return text;
}

function wrapInfoOf(wrap: WrapInfo): JsonValue {
  return {
    token: wrap.token,
    accessor: wrap.accessor,
    ttl: wrap.ttlSeconds,
    creation_time: formatRfc3339(wrap.createdAtMs),
    creation_path: wrap.creationPath,
    ...(wrap.wrappedAccessor !== undefined && { wrapped_accessor: wrap.wrappedAccessor }),
  };
}

function authOf(auth: MintedToken): JsonValue {
  return {
    client_token: auth.clientToken,
    accessor: auth.accessor,
    policies: auth.policies,
    token_policies: auth.tokenPolicies,
    ...(auth.identityPolicies.length > 0 && { identity_policies: auth.identityPolicies }),
    metadata: auth.metadata,
    lease_duration: auth.leaseSeconds,
    renewable: auth.renewable,
    entity_id: auth.entityId,
    token_type: auth.type,
    orphan: auth.orphan,
    mfa_requirement: auth.mfaRequirement ?? null,
    num_uses: auth.numUses,
  };
}
