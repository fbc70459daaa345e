// Requests as tests write them: method, path, body.
import { utf8 } from "#lib/base/bytes.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { Secret } from "#lib/base/secret.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import type { Operation } from "#sdk/logical/operation.ts";
import type { Parameter, Request } from "#sdk/logical/request.ts";

export interface TestRequest {
  method: "GET" | "HEAD" | "LIST" | "SCAN" | "POST" | "PUT" | "PATCH" | "DELETE" | "HELP" | "RECOVER";
  /** Without `v1/`. A list gets its trailing slash. */
  path: string;
  body?: Readonly<Record<string, unknown>>;
  rawBody?: AsyncIterable<Uint8Array>;
  query?: Readonly<Record<string, string | readonly string[]>>;
  /** Default: the root token; `null`: none. */
  token?: string | null | undefined;
  from?: string;
  namespace?: string;
  /** The path and query as a client would have signed them. */
  target?: string;
  headers?: Readonly<Record<string, string>>;
  wrapTtlSeconds?: number;
  /** The node asks for itself, as its listeners for KMIP do. */
  isFromNode?: true;
  /** DER of the certificates that the client shows, its own first. */
  certificates?: readonly Uint8Array[];
}

const OPERATIONS: Readonly<Record<TestRequest["method"], Operation>> = {
  GET: "read",
  HEAD: "read",
  LIST: "list",
  SCAN: "scan",
  POST: "update",
  PUT: "update",
  PATCH: "patch",
  DELETE: "delete",
  HELP: "help",
  RECOVER: "recover",
};

export function asRequest(test: TestRequest, rootToken: string): Request {
  const isList = (test.method === "LIST" || test.method === "SCAN") && !test.path.endsWith("/");
  const token = test.token === undefined ? rootToken : test.token;
  const [clientCertificate, ...clientIntermediates] = test.certificates ?? [];
  const headers = new Map(Object.entries(test.headers ?? {}));
  return {
    id: randomUuid(),
    operation: OPERATIONS[test.method],
    ...(test.method === "HEAD" && { isHead: true }),
    path: isList ? `${test.path}/` : test.path,
    namespace: "root",
    ...(test.namespace && { givenNamespace: test.namespace }),
    parameters: parametersOf(test),
    ...(test.rawBody && { rawBody: test.rawBody }),
    ...(test.target !== undefined && { target: test.target }),
    token: token === null ? undefined : Secret.ofText(token),
    connection: {
      remoteAddress: test.from ?? "127.0.0.1",
      remotePort: 40_000,
      ...(clientCertificate && { clientCertificate, clientIntermediates }),
    },
    headers: { get: (name) => headers.get(name), names: () => [...headers.keys()] },
    ...(test.isFromNode && { isFromNode: true }),
    ...(test.wrapTtlSeconds !== undefined && { wrapTtlSeconds: test.wrapTtlSeconds }),
  };
}

function parametersOf({ body, query }: TestRequest): Map<string, Parameter> {
  const parameters = new Map<string, Parameter>(Object.entries(query ?? {}));
  for (const [name, value] of Object.entries(body ?? {})) {
    // JSON leaves it out.
    if (value === undefined) continue;
    parameters.set(name, value instanceof RawJson ? value : new RawJson(utf8(JSON.stringify(value))));
  }
  return parameters;
}
