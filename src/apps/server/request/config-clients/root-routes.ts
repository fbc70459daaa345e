// Some Apollo clients support no address with a path. For them `config/` is also served at the root.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Exchange, ExchangeHandler, HttpResponse } from "#lib/http/exchange.ts";
import { canonicalPath, rawPathOf } from "#lib/http/request-target.ts";

const FOLDERS = ["configs", "configfiles", "notifications", "services"];

/** Scripts for Apollo's open API send their token without a scheme such as `Bearer`. */
function takeToken({ headers, rawHeaders }: Exchange["incoming"]): void {
  const { authorization = "" } = headers;
  if (!/^[\w.-]+$/.test(authorization) || "x-vault-token" in headers) return;
  rawHeaders.push("X-Vault-Token", authorization);
  // Keeps the token out of logged headers.
  delete headers.authorization;
}

/** @param respond serves a request as if it were for an API path */
export function rootRoutes(
  respond: (exchange: Exchange, path: string) => MaybePromise<HttpResponse>,
): readonly (readonly [path: string, handler: ExchangeHandler])[] {
  const respondAtRoot: ExchangeHandler = (exchange) => {
    const path = canonicalPath(rawPathOf(exchange.incoming.url ?? "/").slice(1));
    return respond(exchange, `config/apollo/${path}`);
  };
  const respondWithScript: ExchangeHandler = (exchange) => {
    takeToken(exchange.incoming);
    return respondAtRoot(exchange);
  };
  return [
    ...FOLDERS.map((folder) => [`/${folder}/*`, respondAtRoot] as const),
    ["/openapi/*", respondWithScript],
  ];
}
