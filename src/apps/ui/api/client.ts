// Sends requests to Vault's API.
import { encodedPath } from "#lib/base/slashes.ts";
import { namespace } from "../state/namespace.ts";
import { isObject, type JsonObject, objectOf, parseJson, textOf, textsOf } from "./json.ts";
import { namespaceOf } from "./namespace-path.ts";
import { currentAddress, leaveNode, memberAddresses, recordContact } from "./nodes.ts";
import { addRecentRequest } from "./recent-requests.ts";
import type { RepeatableRequest } from "./repeatable-request.ts";
import { addWarnings } from "./warnings.ts";

export interface Ask extends RepeatableRequest {
  readonly signal?: AbortSignal | undefined;
  /** Overrides the token of the session. */
  readonly token?: string;
  /** Not an action of the user, so it is not shown as a shell command. */
  readonly isQuiet?: boolean;
  /** A background read: repeated until a node responds, and not shown as a shell command. */
  readonly isBackground?: boolean | undefined;
  /** A second execution is refused or changes nothing, so the write can be repeated when in doubt. */
  readonly isRepeatable?: boolean;
  /** Timeout for one node. Whoever sets it polls anyway: each node is tried once. */
  readonly limitMs?: number;
  /** The node to ask, instead of the current one. */
  readonly address?: string;
  /** The namespace to ask, instead of the current one: path with trailing slash; "": the root. */
  readonly at?: string;
}

export interface ApiResponse {
  readonly status: number;
  /** The whole response body. */
  readonly body: JsonObject;
  readonly data: JsonObject;
  readonly warnings: readonly string[];
  /** The response body as text. */
  readonly text: string;
  /** The content of a response that is not JSON, such as a revocation list. */
  readonly file?: Blob;
}

export class ApiError extends Error {
  readonly status: number;
  readonly body: JsonObject;
  readonly asked: RepeatableRequest | undefined;

  constructor(status: number, message: string, body: JsonObject = {}, asked?: RepeatableRequest) {
    super(message);
    this.name = "ApiError";
    this.status = status;
    this.body = body;
    this.asked = asked;
  }
}

/** Thrown if somebody else has changed the same thing in the meantime. */
export function isConflict(error: unknown): boolean {
  return error instanceof ApiError && error.message.startsWith("check-and-set parameter did not match");
}

/** How the session takes part in requests; set after the login. */
interface SessionPart {
  token(): string | undefined;
  /** The namespace of the token. */
  home(): string;
  /** Called after a 403. @returns whether the session had expired and the same person has logged in again */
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
export async function ask(asked: Ask): Promise<ApiResponse> {
  if (asked.isQuiet || asked.isBackground) return responded(asked);
  addRecentRequest(asked);
  const response = await responded(asked);
  if (!isReading(asked)) addWarnings(response.warnings);
  return response;
}

async function responded(asked: Ask): Promise<ApiResponse> {
  const token = asked.token ?? session.token();
  const response = await askWithRetries(asked, token);
  if (response.status !== 403 || asked.token !== undefined) return accepted(response, asked);
  if (!(await session.rejected(token))) return accepted(response, asked);
  return accepted(await askWithRetries(asked, session.token()), asked);
}

async function askWithRetries(asked: Ask, token: string | undefined): Promise<ApiResponse> {
  const endsAtMs = performance.now() + TIMEOUT_MS;
  let closed = 0;
  for (let tries = 1; ; tries++) {
    const address = asked.address ?? currentAddress();
    const response = await send({ ...asked, address }, token);
    // A sealed node has not executed the request and will stay sealed: try another one.
    const isClosed = response.status === 503 && isSealed(response.body);
    if ((response.status === 0 || isClosed) && asked.address === undefined) leaveNode(address);
    closed = isClosed ? closed + 1 : 0;
    const isLate = performance.now() > endsAtMs;
    const hasAskedAll = (asked.limitMs === undefined ? closed : tries) >= memberAddresses().length;
    const isLast = !asked.isBackground && (hasAskedAll || (asked.limitMs === undefined && isLate));
    if (!mayRepeat(asked, response) || isLast || asked.address !== undefined) return response;
    await new Promise((resolve) => setTimeout(resolve, isLate ? LONG_PAUSE_MS : PAUSE_MS));
  }
}

/**
 * A 503 means that nothing was executed. Without a response, or after a 409 of a node that lost the leader,
 * the outcome is unknown.
 */
function mayRepeat(asked: Ask, { status }: ApiResponse): boolean {
  if (status === 0) return isReading(asked) || asked.isRepeatable === true;
  return status === 503 || (status === 409 && asked.isRepeatable === true);
}

function isReading({ method }: Ask): boolean {
  return method === "GET" || method === "LIST" || method === "SCAN";
}

function isSealed(body: JsonObject): boolean {
  return textsOf(body.errors).some((text) => text.includes("sealed"));
}

async function send(asked: Ask, token: string | undefined): Promise<ApiResponse> {
  const { method, body, signal, wrapTtl, limitMs, address = "" } = asked;
  const isPlain = method === "POST" || method === "PATCH" || method === "DELETE";
  const isMember = memberAddresses().includes(address);
  try {
    const response = await fetch(urlOf(asked), {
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

function urlOf({ method, path, query, address = "", at = namespaceFor(path) }: Ask): string {
  const flag = method === "LIST" ? { list: "true" } : method === "SCAN" ? { scan: "true" } : {};
  const asked = new URLSearchParams({ ...flag, ...query }).toString();
  return address + apiPath(at + path) + (asked && `?${asked}`);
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

function accepted(response: ApiResponse, asked: RepeatableRequest): ApiResponse {
  const { status, body } = response;
  if (status >= 200 && status < 300) return response;
  throw new ApiError(status, textsOf(body.errors).map(withoutPrefix).join("; "), body, asked);
}

/** Vault formats a list of errors with a line for the count and an asterisk for each error. */
function withoutPrefix(text: string): string {
  return textOf(text)
    .replace(/^\d+ errors? occurred:\s*/, "")
    .replace(/^\* /gm, "")
    .trim();
}
