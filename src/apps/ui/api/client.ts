import { AWAITS_APPROVAL } from "#lib/base/awaits-approval.ts";
import { limitWarningsIn, nextPageAfter } from "#lib/base/list-pages.ts";
import { encodedPath } from "#lib/base/slashes.ts";
import { namespace } from "../state/namespace.ts";
import { isObject, type JsonObject, objectOf, parseJson, textOf, textsOf } from "./json.ts";
import { namespaceOf } from "./namespace-path.ts";
import { currentAddress, leaveNode, memberAddresses, recordContact } from "./nodes.ts";
import { addRecentRequest } from "./recent-requests.ts";
import type { RepeatableRequest } from "./repeatable-request.ts";
import { addWarnings } from "./warnings.ts";

export interface Call extends RepeatableRequest {
  readonly signal?: AbortSignal | undefined;
  /** Overrides the token of the session. */
  readonly token?: string;
  /** Not an action of the user, so it is not shown as a shell command. */
  readonly isQuiet?: boolean;
  /** A background read: retried until a node responds, and not shown as a shell command. */
  readonly isBackground?: boolean | undefined;
  /** A duplicate is rejected or has no effect, so the write can be retried if its outcome is unknown. */
  readonly isRepeatable?: boolean;
  /** A policy is known to have a `pagination_limit`, which would deny a larger `limit`. */
  readonly isPaged?: boolean;
  /** Timeout per node, for callers that poll: each node is tried once. */
  readonly limitMs?: number;
  /** Overrides the current node. */
  readonly address?: string;
  /** Overrides the current namespace: path with trailing slash; "": the root. */
  readonly at?: string;
}

export interface ApiResponse {
  readonly status: number;
  readonly body: JsonObject;
  readonly data: JsonObject;
  readonly warnings: readonly string[];
  readonly text: string;
  /** A response that is not JSON, such as a CRL. */
  readonly file?: Blob;
}

export class ApiError extends Error {
  readonly status: number;
  readonly body: JsonObject;
  readonly call: RepeatableRequest | undefined;

  constructor(status: number, message: string, body: JsonObject = {}, call?: RepeatableRequest) {
    super(message);
    this.name = "ApiError";
    this.status = status;
    this.body = body;
    this.call = call;
  }
}

export function isConflict(error: unknown): boolean {
  return error instanceof ApiError && error.message.startsWith("check-and-set parameter did not match");
}

/** The session's hooks into requests; set after login. */
interface SessionPart {
  token(): string | undefined;
  /** The namespace of the token. */
  home(): string;
  /** Called after a 403. @returns whether the session had expired and the same user logged in again */
  rejected(token: string | undefined): Promise<boolean>;
}

let session: SessionPart = { token: () => undefined, home: () => "", rejected: async () => false };

export function useSessionForRequests(part: SessionPart): void {
  session = part;
}

/** During an election no request is executed. */
const TIMEOUT_MS = 8000;
const PAUSE_MS = 150;
/** After this time a request is retried less often. */
export const LONG_PAUSE_MS = 2000;

/** @throws ApiError; status 0 means that there was no response */
export async function send(asked: Call): Promise<ApiResponse> {
  // A seal acts on the node that receives it, so it must not fail over to another one.
  const call = asked.path === "sys/seal" ? { address: "", ...asked } : asked;
  if (call.isBackground) return responded(call);
  if (!call.isQuiet) addRecentRequest(call);
  const response = await responded(call);
  addWarnings(call.isQuiet || isReading(call) ? limitWarningsIn(response.warnings) : response.warnings);
  return response;
}

/** The beginnings of the server's messages. */
const NEEDS_APPROVAL = "Request needs further approval";
const IS_GONE = "wrapping token is not valid";
/** The status of the error for a held request. Not 400, which some callers take for an absent object. */
export const HELD = 202;
const TRUNCATED = 206;

/** A request that awaits a control group. Like the session's token, its token stays in memory. */
interface Held {
  readonly token: string;
  readonly accessor: string;
  /** The session's token. */
  readonly owner: string | undefined;
  /** Identifies a read, which gets this request's result when it is repeated. "": a write. */
  readonly read: string;
}

const held = new Set<Held>();
const heldPaths = new Set<string>();

/** Whether a read of the path has been held, so that another one would ask for another approval. */
export function needsApproval(path: string): boolean {
  return heldPaths.has(path);
}

export function ownHeld(): readonly Held[] {
  return [...held].filter(({ owner }) => owner === session.token());
}

/** A request that a control group holds has not run, so it fails until it is approved. */
async function responded(call: Call): Promise<ApiResponse> {
  const read = isReading(call) ? `${call.wrapTtl} ${urlOf({ ...call, address: "" })}` : "";
  const earlier = read === "" ? undefined : ownHeld().find((one) => one.read === read);
  try {
    if (earlier) return wholeList(await runHeld(earlier));
  } catch (error) {
    // An expired request is made again. Any other error is the result of the read.
    if (!(error instanceof ApiError && error.message.startsWith(IS_GONE))) throw error;
  }
  const response = await allPages(call);
  if (!response.warnings.includes(AWAITS_APPROVAL)) return response;
  const { token, accessor } = objectOf(response.body.wrap_info);
  if (read !== "") heldPaths.add(call.path);
  held.add({ token: textOf(token), accessor: textOf(accessor), owner: session.token(), read });
  throw new ApiError(HELD, NEEDS_APPROVAL);
}

/** An approval covers one page, and callers would take that page for the whole list. @throws ApiError */
function wholeList(response: ApiResponse): ApiResponse {
  if (nextPageAfter(response.warnings) === undefined) return response;
  throw new ApiError(TRUNCATED, response.warnings.join("; "));
}

/** @throws ApiError */
export async function runHeld(request: Held): Promise<ApiResponse> {
  const call = { method: "POST", path: "sys/wrapping/unwrap" } as const;
  const response = await sendWithRetries(call, request.token);
  if (textsOf(response.body.errors).includes(NEEDS_APPROVAL)) throw new ApiError(HELD, NEEDS_APPROVAL);
  // Only the server knows whether a failure came before or after the token was used.
  const lookup = { method: "POST", path: "sys/wrapping/lookup", body: { token: request.token } } as const;
  const isUsed =
    response.status > 0 &&
    (response.status < 300 || (await sendWithRetries(lookup, undefined)).status === 400);
  if (isUsed) held.delete(request);
  return accepted(response, call);
}

/** Under a policy's `pagination_limit`, a list is read in the pages that it allows. */
async function allPages(call: Call): Promise<ApiResponse> {
  const { method, query = {} } = call;
  if (method !== "LIST" && method !== "SCAN") return withSession(call);
  const page = (after: string | undefined): Promise<ApiResponse> =>
    withSession({ ...call, query: { ...query, limit: "max", ...(after !== undefined && { after }) } });
  const first = call.isPaged
    ? undefined
    : await withSession(call).catch((error: unknown) => {
        if (query.limit === undefined || !(error instanceof ApiError) || error.status !== 403) throw error;
      });
  if (first && nextPageAfter(first.warnings) === undefined) return first;
  const response = first ?? (await page(undefined));
  if (response.warnings.includes(AWAITS_APPROVAL)) return response;
  const limit = Number(query.limit) || Number.POSITIVE_INFINITY;
  let keys: readonly string[] = [];
  const info = {};
  for (let { data } = response; textsOf(data.keys).length > 0 && textsOf(data.keys).at(-1) !== keys.at(-1);) {
    // Callers take any length other than `limit` for the end of the list.
    keys = [...keys, ...textsOf(data.keys)].slice(0, limit);
    Object.assign(info, data.key_info);
    if (keys.length === limit) break;
    data = (await page(keys.at(-1)).catch(emptyIfNotFound)).data;
  }
  return { ...response, data: { ...response.data, keys, key_info: info }, warnings: [] };
}

function emptyIfNotFound(error: unknown): Pick<ApiResponse, "data"> {
  if (error instanceof ApiError && error.status === 404) return { data: {} };
  throw error;
}

async function withSession(call: Call): Promise<ApiResponse> {
  const token = call.token ?? session.token();
  const response = await sendWithRetries(call, token);
  if (response.status !== 403 || call.token !== undefined) return accepted(response, call);
  if (!(await session.rejected(token))) return accepted(response, call);
  return accepted(await sendWithRetries(call, session.token()), call);
}

async function sendWithRetries(call: Call, token: string | undefined): Promise<ApiResponse> {
  const endsAtMs = performance.now() + TIMEOUT_MS;
  let closed = 0;
  for (let tries = 1; ; tries++) {
    const address = call.address ?? currentAddress();
    const response = await sendOnce({ ...call, address }, token);
    // A sealed node has not executed the request and will stay sealed: try another one.
    const isClosed = response.status === 503 && isSealed(response.body);
    if ((response.status === 0 || isClosed) && call.address === undefined) leaveNode(address);
    closed = isClosed ? closed + 1 : 0;
    const isLate = performance.now() > endsAtMs;
    const hasAskedAll = (call.limitMs === undefined ? closed : tries) >= memberAddresses().length;
    const isLast = !call.isBackground && (hasAskedAll || (call.limitMs === undefined && isLate));
    if (!mayRepeat(call, response) || isLast || call.address !== undefined) return response;
    await new Promise((resolve) => setTimeout(resolve, isLate ? LONG_PAUSE_MS : PAUSE_MS));
  }
}

/**
 * The server's 503 means that nothing was executed. Without a response, after a gateway's 503, or after a 409
 * of a node that lost the leader, the outcome is unknown.
 */
function mayRepeat(call: Call, { status, body }: ApiResponse): boolean {
  if (isNamespaceLocked(body)) return false;
  const isFromGateway = status === 503 && textsOf(body.errors).length === 0;
  if (status === 0 || isFromGateway) return isReading(call) || call.isRepeatable === true;
  return status === 503 || (status === 409 && call.isRepeatable === true);
}

function isReading({ method }: Call): boolean {
  return method === "GET" || method === "LIST" || method === "SCAN";
}

/** Whether the response is about a locked namespace, which stays locked until an administrator acts. */
export function isNamespaceLocked(body: JsonObject): boolean {
  return textsOf(body.errors).some((text) => text.includes("has locked the API"));
}

function isSealed(body: JsonObject): boolean {
  return textsOf(body.errors).some((text) => text.includes("sealed"));
}

async function sendOnce(call: Call, token: string | undefined): Promise<ApiResponse> {
  const { method, body, signal, wrapTtl, limitMs, address = "" } = call;
  const isPlain = method === "POST" || method === "PATCH" || method === "DELETE";
  const isMember = memberAddresses().includes(address);
  try {
    const response = await fetch(urlOf(call), {
      method: isPlain ? method : "GET",
      headers: {
        ...(token && isMember && { "X-Vault-Token": token }),
        ...(wrapTtl !== undefined && { "X-Vault-Wrap-TTL": wrapTtl }),
        ...(body !== undefined && {
          "Content-Type": method === "PATCH" ? "application/merge-patch+json" : "application/json",
        }),
      },
      ...(body !== undefined && { body: JSON.stringify(body) }),
      credentials: "same-origin",
      cache: "no-store",
      signal: signal ?? (limitMs === undefined ? null : AbortSignal.timeout(limitMs)),
    });
    const isText = !response.ok || /json|^text|^$/.test(response.headers.get("Content-Type") ?? "");
    const file = isText ? undefined : await response.blob();
    const result = { ...responseOf(response.status, await (file ?? response).text()), ...(file && { file }) };
    recordContact(address, true);
    return result;
  } catch (error) {
    if (signal?.aborted) throw error;
    // The node is slow, but it is running.
    if (!isTimeout(error)) recordContact(address, false);
    return { status: 0, body: {}, data: {}, warnings: [], text: "" };
  }
}

function isTimeout(error: unknown): boolean {
  return error instanceof DOMException && error.name === "TimeoutError";
}

export function apiPath(path: string): string {
  return `/v1/${encodedPath(path)}`;
}

/** The namespace that a request goes to: path with trailing slash; "": the root. */
export function namespaceFor(path: string): string {
  return namespaceOf(path, { namespace: namespace.value, home: session.home() });
}

function urlOf({ method, path, query, address = "", at = namespaceFor(path) }: Call): string {
  const flag = method === "LIST" ? { list: "true" } : method === "SCAN" ? { scan: "true" } : {};
  const search = new URLSearchParams({ ...flag, ...query }).toString();
  return address + apiPath(at + path) + (search && `?${search}`);
}

function responseOf(status: number, text: string): ApiResponse {
  let body: JsonObject = {};
  try {
    if (text.startsWith("{")) body = objectOf(parseJson(text));
  } catch {
    // Not a response of the API, but for example a proxy's error page. Only the status is used.
  }
  const data = isObject(body.data) ? body.data : body;
  return { status, body, data, warnings: textsOf(body.warnings), text };
}

function accepted(response: ApiResponse, call: RepeatableRequest): ApiResponse {
  const { status, body } = response;
  if (status >= 200 && status < 300) return response;
  throw new ApiError(status, textsOf(body.errors).map(withoutPrefix).join("; "), body, call);
}

/** Vault formats a list of errors with a line for the count and an asterisk for each error. */
function withoutPrefix(text: string): string {
  return textOf(text)
    .replace(/^\d+ errors? occurred:\s*/, "")
    .replace(/^\* /gm, "")
    .trim();
}
