// Some Apollo clients support no address with a path. For them `config/` is also served at the root.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { AnswerExchange, Exchange, HttpAnswer } from "#lib/http/exchange.ts";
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

/** @param answer answers a request as if it was for a path of the API */
export function rootRoutes(
  answer: (exchange: Exchange, path: string) => MaybePromise<HttpAnswer>,
): readonly (readonly [path: string, answer: AnswerExchange])[] {
  const answerAtRoot: AnswerExchange = (exchange) => {
    const path = canonicalPath(rawPathOf(exchange.incoming.url ?? "/").slice(1));
    return answer(exchange, `config/apollo/${path}`);
  };
  const answerScript: AnswerExchange = (exchange) => {
    takeToken(exchange.incoming);
    return answerAtRoot(exchange);
  };
  return [...FOLDERS.map((folder) => [`/${folder}/*`, answerAtRoot] as const), ["/openapi/*", answerScript]];
}
