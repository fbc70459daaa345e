import assert from "node:assert/strict";
import { test } from "node:test";
import { Findings } from "#apps/chaos/history/findings.ts";
import { checkLinearizability } from "#apps/chaos/history/linearizability-check.ts";
import { RunHistory } from "#apps/chaos/history/run-history.ts";
import { Clients } from "#apps/chaos/load/clients.ts";
import { DeleteLoad } from "#apps/chaos/load/delete-load.ts";
import { type Request, type Requester, type Result, resultOf } from "#apps/chaos/requester.ts";
import { SeededRandom } from "#lib/base/seeded-random.ts";

const REQUESTS = 300;

interface Behavior {
  /** Some changes time out, and take effect later or never. */
  readonly isUnreliable?: boolean;
  /** Deleted secrets can be read again in this range of requests. */
  readonly returnsFrom?: number;
  readonly returnsUntil?: number;
  readonly list?: (stored: string[], written: string[]) => string[];
}

/** An in-memory KV v2 mount. */
function aMount({ returnsFrom = Infinity, returnsUntil = Infinity, list = (stored) => stored }: Behavior) {
  const secrets = new Map<string, { json: unknown; removedBy?: string }>();
  const found = (data: unknown): Result => resultOf(200, JSON.stringify({ data }), true);
  const rejected = (status: number): Result => resultOf(status, '{"errors":[]}', true);
  let requests = 0;
  return ({ method, path, query, json }: Request): Result => {
    const [, route = "", key = ""] = /^kv\/(\w+)\/(.*)/.exec(path) ?? [];
    const secret = secrets.get(key);
    const isReadable = (++requests >= returnsFrom && requests < returnsUntil) || !secret?.removedBy;
    if (query) {
      const written = [...secrets.keys()]
        .filter((one) => one.startsWith(key))
        .map((one) => one.slice(key.length));
      const keys = list(
        written.filter((name) => secrets.get(key + name)?.removedBy !== "metadata"),
        written,
      );
      return keys.length > 0 ? found({ keys }) : rejected(404);
    }
    if (method === "GET") return secret && isReadable ? found(secret.json) : rejected(404);
    if (route === "data") secrets.set(key, { json });
    else if (secret) secret.removedBy = route;
    return found({});
  };
}

/** Runs concurrent clients. @returns the violations of the deletion check */
async function violationsOf(behavior: Behavior): Promise<string> {
  const [findings, history, random, stop] = [
    new Findings(),
    new RunHistory(),
    new SeededRandom(1),
    new AbortController(),
  ];
  const serve = aMount(behavior);
  const delayed: Request[] = [];
  const sendNow = async (_: number, request: Request): Promise<Result> => {
    if (history.calls.length >= REQUESTS) stop.abort();
    while (random.chance(0.8)) await Promise.resolve();
    if (random.chance(0.05)) delayed.splice(0, 1).forEach(serve);
    if (!behavior.isUnreliable || random.chance(0.8)) return serve(request);
    delayed.push(request);
    return resultOf(504, "", true);
  };
  const requester = {
    endpoints: [],
    endpoint: () => ({ name: "node" }),
    reserve: async () => {},
    require: async (request: Request) => serve(request),
    sendNow,
  } as unknown as Requester;
  const load = new DeleteLoad({ mount: "kv", findings });
  const clients = new Clients({ requester, loads: [load], history, seed: 1 });
  await clients.run(stop.signal);
  await clients.readEverywhere();
  await load.verify(requester);
  checkLinearizability(history.calls, findings);
  const { cases = 0, violations = [] } = findings.results.find(({ name }) => name === "deletion") ?? {};
  assert.ok(cases > REQUESTS / 2);
  assert.ok(history.calls.every(({ outcome }) => outcome !== "unexpected"));
  return violations.join("\n");
}

test("a correct server passes despite timeouts", async () => {
  assert.equal(await violationsOf({ isUnreliable: true }), "");
});

test("a deleted secret that returns at the end is caught", async () => {
  assert.match(await violationsOf({ returnsFrom: REQUESTS }), /is stored again after kv de/);
});

test("a list that omits a secret is caught", async () => {
  const violations = await violationsOf({ list: (stored) => stored.slice(1) });
  assert.match(violations, /kv list .* returned "absent", after kv create/);
});

test("a deleted secret that returns only for a while is caught", async () => {
  const violations = await violationsOf({ returnsFrom: 0, returnsUntil: REQUESTS });
  assert.match(violations, /kv read .* returned value \d+, after kv delete/);
});

test("a list that shows a deleted secret is caught", async () => {
  const violations = await violationsOf({ list: (_, written) => written });
  assert.match(violations, /kv list .* returned value \d+, after kv delete/);
});

test("a list with an unknown or repeated key is caught", async () => {
  assert.match(await violationsOf({ list: (stored) => [...stored, "other"] }), /unknown or repeated/);
  assert.match(await violationsOf({ list: (stored) => [...stored, ...stored] }), /unknown or repeated/);
});
