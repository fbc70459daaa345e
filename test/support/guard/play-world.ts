// Puts the questions of a world to a real server, one after the other.
import { ComparedServer, type SeenResponse } from "#test/compare/compared-server.ts";
import type { Question, Response } from "./question.ts";

export interface PlayedServer {
  readonly address: string;
  readonly rootToken: string;
}

/** Stops after the first reply of which `goesOn` does not approve. */
export async function playWorld(
  { address, rootToken }: PlayedServer,
  world: readonly Question[],
  goesOn: (question: Question, response: Response, seen: SeenResponse) => boolean,
): Promise<void> {
  const server = new ComparedServer(address);
  server.kept.set("root", rootToken);
  for (const question of world) {
    const { method, namespace, path, body, as = "root", from, wrapSeconds, keep = {} } = question;
    const seen = await server.ask({
      method: method === "LIST" ? "GET" : method,
      path: method === "LIST" ? `${path}?list=true` : path,
      as,
      keep,
      ...(from && { from }),
      ...(body && { body }),
      headers: {
        ...(namespace !== "" && { "X-Vault-Namespace": namespace }),
        ...(wrapSeconds && { "X-Vault-Wrap-TTL": String(wrapSeconds) }),
      },
    });
    // A login that waits for MFA has an empty one.
    for (const name of Object.keys(keep)) if (!server.kept.get(name)) server.kept.set(name, "none");
    if (!goesOn(question, responseOf(seen), seen)) return;
  }
}

/** @throws Error for a response that no request of ours should get */
function responseOf({ status, text }: SeenResponse): Response {
  // 202: a revocation goes on in the background.
  if (status === 204 || status === 202) return { outcome: "granted" };
  if (status === 429) return { outcome: "limited" };
  const { auth, errors } = JSON.parse(text);
  // Nothing is there, which only those learn who may read it.
  if (status === 404 && errors.length === 0) return { outcome: "granted" };
  if ([400, 403, 404, 503].includes(status)) return { outcome: "refused" };
  if (status !== 200) throw new Error(`answered ${status}: ${text}`);
  if (!auth) return { outcome: "granted" };
  if (auth.mfa_requirement) return { outcome: "factor" };
  const policies = [...(auth.token_policies ?? []), ...(auth.identity_policies ?? [])];
  return { outcome: "granted", policies: [...new Set<string>(policies)].sort() };
}
