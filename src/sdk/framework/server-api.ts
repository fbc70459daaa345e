// Calls the JSON admin APIs of external systems during an external call, and reports their error messages.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { unthrottled } from "#lib/queues/throttling.ts";
import { type ExternalCall, RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import {
  EgressError,
  type EgressExchange,
  type EgressExchangeRequest,
  UNSENT_FAILURES,
} from "#sdk/logical/egress.ts";
import { plainReason } from "./plain-reason.ts";

export interface ApiServer
  extends Pick<EgressExchangeRequest, "caPem" | "certifiedName" | "headers" | "identity" | "isUnverified"> {
  /** Display name, such as `RabbitMQ`. */
  readonly product: string;
  /** The base URL. */
  readonly url: string;
  /** Whether a response with status 500 is still a rejection. */
  readonly isRejection?: (reason: string) => boolean;
}

export interface ApiCall {
  readonly method: EgressExchangeRequest["method"];
  /** With its leading slash. */
  readonly path: string;
  readonly body?: object;
  /** URL-encoded form fields, instead of a body. */
  readonly form?: Readonly<Record<string, string>>;
}

/** The server responded and changed nothing. */
export class ApiRejection extends RejectedCallError {
  readonly status: number;

  constructor(status: number, message: string) {
    super("refused", message);
    this.name = "ApiRejection";
    this.status = status;
  }
}

/** @returns the response's JSON; `undefined` if a write returns none. @throws ApiRejection, EgressError */
export async function callApi(
  egress: Pick<EgressExchange, "exchange">,
  server: ApiServer,
  { method, path, body, form }: ApiCall,
  { signal }: Pick<ExternalCall, "signal">,
): Promise<unknown> {
  const { url, headers, caPem, certifiedName, identity, isUnverified } = server;
  const sent = form ? utf8(new URLSearchParams(form).toString()) : body && utf8(JSON.stringify(body));
  const type = form ? "application/x-www-form-urlencoded" : "application/json";
  const request: EgressExchangeRequest = {
    method,
    url: `${withoutLastSlashes(url)}${path}`,
    headers: { Accept: "application/json", ...(sent && { "Content-Type": type }), ...headers },
    body: sent,
    caPem,
    certifiedName,
    identity,
    isUnverified,
    signal,
  };
  const response = await unthrottled(
    () => egress.exchange(request),
    (throttled) => throttled.headers["retry-after"],
    signal,
  ).finally(() => sent?.fill(0));
  const text = utf8Text(response.bytes);
  response.bytes.fill(0);
  const json = jsonIn(text);
  const isDone = response.status >= 200 && response.status < 300;
  // A truncated response or a proxy's error page must not pass for an empty list.
  if (isDone && method === "GET" && json === undefined)
    throw new EgressError("unusable answer", `${placeOf(server)} did not return valid JSON`);
  if (isDone) return json;
  throw failureOf(server, response.status, (reasonIn(json) ?? text).trim());
}

/** Throttled, or timed out or canceled, possibly by a gateway that had forwarded the request. */
const UNDECIDED = [408, 429, 499];

/** An overloaded or failing server has not rejected the call, so it is retried later. */
function failureOf(server: ApiServer, status: number, reason: string): Error {
  const message = plainReason(`${placeOf(server)} returned ${status}: ${reason || "no reason given"}`);
  const mayPass = (status >= 500 || UNDECIDED.includes(status)) && !server.isRejection?.(reason);
  return mayPass ? new EgressError("unusable answer", message) : new ApiRejection(status, message);
}

function placeOf({ product, url }: ApiServer): string {
  return `${product} at ${new URL(url).host}`;
}

function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Servers use one of these keys for the reason; some send a list that starts with an error code. */
function reasonIn(json: unknown): string | undefined {
  const { message, reason, error } = (json ?? {}) as Record<string, unknown>;
  const { reason: inner } = (error ?? {}) as { reason?: unknown };
  const words = [message, reason, inner, error].flat();
  return words.find((word): word is string => typeof word === "string" && word !== "");
}

/** Whether the error says that the object does not exist. */
function isAbsent(error: unknown): boolean {
  return error instanceof ApiRejection && error.status === 404;
}

/** Deletes something that may be gone already. */
export async function unlessAbsent(work: Promise<unknown>): Promise<"absent" | undefined> {
  try {
    await work;
    return undefined;
  } catch (error) {
    if (!isAbsent(error)) throw error;
    return "absent";
  }
}

/** Whether a read finds something. */
export async function isFound(read: Promise<unknown>): Promise<boolean> {
  try {
    await read;
    return true;
  } catch (error) {
    if (isAbsent(error)) return false;
    throw error;
  }
}

/** Runs the later steps of a creation. Even if one fails without effect, the core undoes the earlier ones. */
export async function afterFirstStep<T>(steps: () => Promise<T>): Promise<T> {
  try {
    return await steps();
  } catch (error) {
    const isHalfDone =
      error instanceof RejectedCallError ||
      error instanceof VaultError ||
      (error instanceof EgressError && UNSENT_FAILURES.has(error.failure));
    throw isHalfDone ? new RejectedCallError("half done", error.message, { cause: error }) : error;
  }
}
