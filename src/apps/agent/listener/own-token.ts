// As in Vault, clients can use the agent's token only through the agent: responses about it contain neither
// the token nor its accessor.
import { utf8 } from "#lib/base/bytes.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { isJsonObject, stringifyJson, textOf } from "#lib/client/json-text.ts";
import type { RelayedRequest } from "#lib/client/vault-client.ts";
import type { HttpResponse } from "#lib/http/exchange.ts";
import { jsonObjectOf } from "../cache/bodies.ts";
import { asksForHelp, isUpdate, pathOf, tokenOf } from "../cache/cached-request.ts";

/** The path may start with a namespace. */
const ABOUT_TOKEN = /(?:^|\/)auth\/token\/(?:lookup|renew)(-self)?\/?$/;

/** Whether the response may contain the token `own`. @param request from `withPlainBody` */
export function usesToken(request: RelayedRequest, own: string): boolean {
  const path = pathOf(request.target);
  // Vault adds the sender's token to the help of some paths.
  const isAbout = ABOUT_TOKEN.test(path) || (path.includes("auth/token/") && asksForHelp(request));
  return isAbout && (namedToken(request) ?? tokenOf(request)) === own;
}

/** Without one, the server looks up the sender's token. */
function namedToken(request: RelayedRequest): string | undefined {
  const found = ABOUT_TOKEN.exec(pathOf(request.target));
  const readsBody = found !== null && found[1] === undefined && isUpdate(request);
  return (readsBody && textOf(jsonObjectOf(request.body)?.token)) || undefined;
}

/** Makes the server see the same named token. Vault reads JSON with a byte order mark as a form. */
export function withPlainBody(request: RelayedRequest): RelayedRequest {
  if (namedToken(request) === undefined) return request;
  const headers = request.headers.filter(([name]) => !name.startsWith("content-"));
  const body = utf8(stringifyJson(jsonObjectOf(request.body) ?? {}));
  return { ...request, headers: [...headers, ["content-type", "application/json"]], body };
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
    ...withoutMembers(received, ["id"]),
    ...(isJsonObject(data) && { data: withoutMembers(data, ["id", "accessor"]) }),
    ...(isJsonObject(auth) && { auth: { ...auth, client_token: "", accessor: "" } }),
  };
  return { ...response, body: utf8(`${stringifyJson(shown)}\n`) };
}

function withoutMembers<T extends object>(object: T, names: readonly string[]): T {
  return Object.fromEntries(Object.entries(object).filter(([name]) => !names.includes(name))) as T;
}
