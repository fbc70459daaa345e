import { concatBytes } from "#lib/base/bytes.ts";
import { kindOf404 } from "#lib/base/not-found.ts";
import { isTemporary } from "#lib/base/temporary-status.ts";
import { type Json, objectOf, parseJson, textsOf } from "./json-text.ts";
import { type RequestLine, TransportError, type WireResponse } from "./transport.ts";

export interface ApiErrorOptions extends RequestLine {
  readonly status: number;
  /** The server's reasons, one sentence each. May be empty. */
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
  /** The body if it is not an error envelope, for instance a proxy's page. */
  readonly rawBody: string | undefined;
  /** Some errors carry data, for instance those of kv v2 and help. */
  readonly data: Json | undefined;
  /** A 404 that is not from the server, but from a load balancer, for instance. */
  readonly isMisrouted?: boolean;
  /** The response has an `Age`: a node without a leader has judged the request by old data. */
  readonly isStale?: boolean;
}

/** The server returned an error status. */
export class ApiError extends Error {
  readonly method: string;
  readonly url: string;
  readonly status: number;
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
  readonly rawBody: string | undefined;
  readonly data: Json | undefined;
  readonly isMisrouted: boolean;
  readonly isStale: boolean;

  constructor(options: ApiErrorOptions) {
    super(
      `${options.method} ${options.url}: ${options.status}: ${options.errors.join("; ") || "no reason given"}`,
    );
    this.name = "ApiError";
    this.method = options.method;
    this.url = options.url;
    this.status = options.status;
    this.errors = options.errors;
    this.warnings = options.warnings;
    this.rawBody = options.rawBody;
    this.data = options.data;
    this.isMisrouted = options.isMisrouted ?? false;
    this.isStale = options.isStale ?? false;
  }

  /** Whether a later attempt may succeed. */
  get isTemporary(): boolean {
    return this.isMisrouted || isTemporary(this.status);
  }
}

/** The start of the API proxy's error, which tells its 502 from the server's. */
export const SERVER_UNREACHABLE = "the server cannot be reached";

/** Whether the server still serves other secrets, as when a database is down or a namespace is locked. */
export function isSecretUnavailable({ status, errors }: Pick<ApiError, "status" | "errors">): boolean {
  const [reason = ""] = errors;
  if (status === 502) return reason !== "" && !reason.startsWith(SERVER_UNREACHABLE);
  return status === 503 && /\blocked\b/.test(reason);
}

/** For single-line output: without the list format that Vault uses even for one reason. */
export function reasonInOneLine(error: unknown): string {
  const text = error instanceof Error ? error.message : String(error);
  return text
    .replace(/\b\d+ errors? occurred:\s*\* /, "")
    .replace(/\s+/g, " ")
    .trim();
}

/** Reads the whole body. @throws TransportError (TOO_LARGE) when it has more than `limit` bytes */
export async function readBody(
  response: WireResponse,
  limit: number,
  request: RequestLine,
): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of response.body as AsyncIterable<Uint8Array>) {
    length += chunk.length;
    if (length > limit) {
      response.body.destroy();
      throw badResponse(
        request,
        "TOO_LARGE",
        `the response is larger than the client's limit of ${limit} bytes`,
      );
    }
    parts.push(chunk);
  }
  const whole = concatBytes(...parts);
  // Responses hold secrets: only the caller's copy remains.
  for (const part of parts) part.fill(0);
  return whole;
}

/** @throws TransportError (BAD_ANSWER) when `bytes` are not JSON */
export function readJson(bytes: Uint8Array, request: RequestLine): Json {
  try {
    return parseJson(new TextDecoder("utf-8", { fatal: true }).decode(bytes));
  } catch {
    throw badResponse(request, "BAD_ANSWER", "the response is not the expected JSON");
  }
}

export function apiErrorOf(request: RequestLine, status: number, bytes: Uint8Array, age?: unknown): ApiError {
  const text = new TextDecoder().decode(bytes);
  const body = jsonOrUndefined(text);
  const { errors, warnings, data } = objectOf(body);
  return new ApiError({
    method: request.method,
    url: request.url,
    status,
    errors: textsOf(errors),
    warnings: textsOf(warnings),
    rawBody: Array.isArray(errors) || Array.isArray(warnings) ? undefined : text,
    data,
    isMisrouted: status === 404 && kindOf404(bytes) === "misrouted",
    // Some proxies add an age of 0 to every response.
    isStale: Number(age) > 0,
  });
}

/** Whether an error's body has the server's format, unlike the pages and JSON of gateways. */
export function isServerError(bytes: Uint8Array): boolean {
  const { errors } = objectOf(jsonOrUndefined(new TextDecoder().decode(bytes)));
  return Array.isArray(errors) && errors.length > 0 && errors.every((error) => typeof error === "string");
}

function jsonOrUndefined(text: string): Json | undefined {
  try {
    return parseJson(text);
  } catch {
    return undefined;
  }
}

function badResponse(request: RequestLine, code: string, reason: string): TransportError {
  return new TransportError({ ...request, reason, code, delivery: "unknown" });
}
