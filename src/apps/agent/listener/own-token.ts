// As in Vault, clients can use the agent's token only through the agent: responses about it contain neither
// the token nor its accessor.
import { utf8 } from "#lib/base/bytes.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { isJsonObject, stringifyJson } from "#lib/client/json-text.ts";
import type { RelayedRequest } from "#lib/client/vault-client.ts";
import type { HttpResponse } from "#lib/http/exchange.ts";
import { jsonObjectOf } from "../cache/bodies.ts";
import { cachedRequest, pathOf } from "../cache/cached-request.ts";

/** The path may start with a namespace. */
const ABOUT_TOKEN = /(?:^|\/)auth\/token\/(?:lookup|renew)(-self)?\/?$/;

/** Whether the request looks up or renews the token `own`. */
export function usesToken(request: RelayedRequest, own: string): boolean {
  const found = ABOUT_TOKEN.exec(pathOf(request.target));
  if (found === null) return false;
  const [, isOfSender] = found;
  // The server ignores the body of other methods, and then looks up the sender's token.
  const readsBody = isOfSender === undefined && (request.method === "POST" || request.method === "PUT");
  const named = readsBody ? jsonObjectOf(request.body)?.token : undefined;
  return (named || cachedRequest(request).token) === own;
}

/**
 * Adjusts the request so that the agent can read the response.
 * @throws VaultError invalid_request if it would be wrapped: unwrapping would reveal the token
 */
export function withReadableResponse(request: RelayedRequest): RelayedRequest {
  if (request.headers.some(([name, value]) => name === "x-vault-wrap-ttl" && value !== "" && value !== "0"))
    throw new VaultError("invalid_request", "the agent does not wrap responses about its own token");
  return { ...request, headers: request.headers.filter(([name]) => name !== "accept-encoding") };
}

/** @param response to a request from `withReadableResponse` */
export async function withoutToken(response: HttpResponse): Promise<HttpResponse> {
  const { body } = response;
  const whole = body instanceof ReadableStream ? await new Response(body).bytes() : body;
  const received = jsonObjectOf(whole);
  if (received === undefined) return { ...response, body: whole };
  const { data, auth } = received;
  const shown = {
    ...received,
    ...(isJsonObject(data) && { data: withoutMembers(data, ["id", "accessor"]) }),
    ...(isJsonObject(auth) && { auth: { ...auth, client_token: "", accessor: "" } }),
  };
  return { ...response, body: utf8(`${stringifyJson(shown)}\n`) };
}

function withoutMembers<T extends object>(object: T, names: readonly string[]): T {
  return Object.fromEntries(Object.entries(object).filter(([name]) => !names.includes(name))) as T;
}
