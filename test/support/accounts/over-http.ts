// Ways out that lead to a counterpart: whatever address a mount calls, its model answers.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import type { Egress, EgressExchangeRequest } from "#sdk/logical/egress.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import type { Counterpart, Things } from "./counterpart.ts";

export interface Question {
  readonly method: string;
  readonly host: string;
  readonly path: string;
  readonly authorization: string;
  /** Of the address, and of a form in the body. */
  readonly given: URLSearchParams;
  /** Of a body of JSON. */
  // biome-ignore lint/suspicious/noExplicitAny: models take the members that they need
  readonly sent: any;
}

/** Text, or an object as JSON. */
export type HttpResponse = readonly [status: number, content?: string | object];
export type HttpModel = (question: Question, things: Things) => HttpResponse;

export const REJECTION = "permission denied to change accounts";
const NO: HttpResponse = [403, REJECTION];

interface HttpModelOptions {
  /** The rejection of a change, where a status is not enough. */
  readonly no?: HttpResponse;
  /** All replicas hand changes on to the first one. */
  readonly leaderWrites?: boolean;
}

export function overHttp(
  model: HttpModel,
  { no = NO, leaderWrites = false }: HttpModelOptions = {},
): (server: Counterpart) => Egress {
  return (server) => ({
    ...connectOnlyTo([]),
    async exchange({ signal, timeoutMs, ...request }) {
      const question = questionOf(request);
      const respond = (things: Things) => model(question, things);
      const isForLeader = leaderWrites && question.method !== "GET";
      const call = { respond, reject: () => no, isForLeader, signal, timeoutMs };
      const [status, content = ""] = await server.ask(call);
      const text = typeof content === "string" ? content : JSON.stringify(content);
      return { status, headers: {}, bytes: utf8(text) };
    },
  });
}

export function questionOf(
  request: Pick<EgressExchangeRequest, "method" | "url" | "body" | "headers">,
): Question {
  const { method, url, body, headers } = request;
  const authorization = headers?.Authorization ?? "";
  const { host, pathname: path, searchParams } = new URL(url);
  const text = body ? utf8Text(body) : "";
  const isJson = /^[{[]/.test(text);
  const given = new URLSearchParams([...searchParams, ...new URLSearchParams(isJson ? "" : text)]);
  return {
    method,
    host,
    authorization,
    path: decodeURIComponent(path),
    given,
    sent: isJson ? JSON.parse(text) : {},
  };
}

/** Things at their paths, as far as a server has no ways of its own. */
export function keep({ method, path, sent }: Question, things: Things, key = path): HttpResponse {
  if (method === "GET")
    return things.has(key) ? [200, things.get(key) as object] : [404, { error: "not found" }];
  if (method === "DELETE") return things.delete(key) ? [200, {}] : [404, { error: "not found" }];
  things.set(key, sent);
  return [201, sent];
}
