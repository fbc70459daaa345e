// One request of a random world, as plain data: the model answers it, and so do real servers.
import type { DrawnPolicy } from "#test/policy-oracle/policy-case.ts";

export interface Question {
  method: "GET" | "LIST" | "PUT" | "DELETE";
  /** With a slash at its end; "" is the root namespace. */
  namespace: string;
  path: string;
  /** `{name}` stands for what an earlier answer gave, as in all texts here. */
  body?: Readonly<Record<string, unknown>>;
  /** The name of a token that an earlier answer gave. Default: the root token. */
  as?: string;
  /** The address from which it is asked. Default: 127.0.0.1. */
  from?: string;
  wrapSeconds?: number;
  /** Names under which parts of the response are kept, such as `{ t1: "auth.client_token" }`. */
  keep?: Readonly<Record<string, string>>;
  /** What the text in `body.policy` says. */
  rules?: DrawnPolicy;
}

export interface Response {
  /** `factor`: a login that waits for MFA. `limited`: by a quota. */
  outcome: "granted" | "refused" | "factor" | "limited";
  /** Of a new token: its own and those of its identity. */
  policies?: readonly string[];
}

export const sameResponse = (a: Response, b: Response): boolean =>
  a.outcome === b.outcome && String(a.policies ?? "") === String(b.policies ?? "");

const expressions = new Map<string, RegExp>();

/** What stands in a path for the last `*` of a pattern; `undefined`: the path is another one. */
export function nameIn(pattern: string, path: string): string | undefined {
  const expression = expressions.getOrInsertComputed(pattern, () => {
    const parts = pattern.replace(/\*$/, "").split("*").map(RegExp.escape).join("[^/]*");
    return new RegExp(`^${parts}${pattern.endsWith("*") ? "(.*)" : "()"}$`, "s");
  });
  return expression.exec(path)?.[1];
}

export const HOME = "127.0.0.1";
const ALL_HERE = "127.0.0.0/8";

export function isFrom({ addresses }: { addresses: readonly string[] }, { from = HOME }: Question): boolean {
  return addresses.length === 0 || addresses.some((known) => known === from || known === ALL_HERE);
}
