// Answers as clients see them: the status and the JSON body.
import type { CoreResponse } from "#core/model/core-response.ts";
import { writeError, writeResponse } from "#http-api/write-response.ts";

/** Any JSON, which tests compare with what they expect. */
// biome-ignore lint/suspicious/noExplicitAny: tests look into answers without describing them first
export type AnyJson = any;

export interface TestResponse {
  status: number;
  /** JSON; text or bytes where the response is no JSON. Undefined: no body. */
  body: AnyJson;
  headers: Readonly<Record<string, string>>;
  data: AnyJson;
  auth: AnyJson;
  warnings: string[];
  errors: string[];
  /** The error that was thrown. Its `cause` only goes to the log. */
  thrown: unknown;
}

export function responded(result: CoreResponse): TestResponse {
  const { status, body, headers = {} } = writeResponse(result);
  const json = contentOf(result.response?.raw?.contentType ?? "application/json", body);
  return {
    status,
    headers: headers as Readonly<Record<string, string>>,
    body: json,
    data: json?.data,
    auth: json?.auth,
    warnings: json?.warnings ?? [],
    errors: json?.errors ?? [],
    thrown: undefined,
  };
}

export function rejected(thrown: unknown): TestResponse {
  const { status, body, headers = {} } = writeError(thrown);
  const json = jsonOf(body);
  return {
    status,
    headers: headers as Readonly<Record<string, string>>,
    body: json,
    data: json?.data,
    auth: undefined,
    warnings: json?.warnings ?? [],
    errors: json.errors,
    thrown,
  };
}

function contentOf(contentType: string, body: unknown): AnyJson {
  if (!(body instanceof Uint8Array) || contentType.includes("json")) return jsonOf(body);
  return /^text\/|pem/.test(contentType) ? new TextDecoder().decode(body) : body;
}

function jsonOf(body: unknown): AnyJson {
  const isThere = body instanceof Uint8Array && body.length > 0;
  return isThere ? JSON.parse(new TextDecoder().decode(body)) : undefined;
}
