// Tests that the chaos run reports faults: clients at work on a server that is right, and on some that are not.
import assert from "node:assert/strict";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { describe, test } from "node:test";
import { linearizabilityProblems } from "#test/chaos/history/linearizability-check.ts";
import { RunHistory } from "#test/chaos/history/run-history.ts";
import { Clients } from "#test/chaos/load/clients.ts";
import { KvLoad, versionProblems } from "#test/chaos/load/kv-load.ts";
import { TokenLedger } from "#test/chaos/load/token-ledger.ts";
import { HttpClient } from "#test/http-client/http-client.ts";
import { until } from "#test/until.ts";

/** The fault of a write; undefined: none. */
type Fault = "loses it" | "does it twice" | "does it and refuses";
/** Which write it is first. */
const SPOILED = 40;
/** How many are lost: nobody reads one that the next write covers at once. */
const LOST = 10;

/** As much of kv version 2 as the clients use. */
function keyValueServer(fault?: Fault): RequestListener {
  const keys = new Map<string, number[]>();
  let writes = 0;
  return async (incoming, outgoing) => {
    const chunks: Buffer[] = [];
    for await (const chunk of incoming) chunks.push(chunk as Buffer);
    const { pathname, searchParams } = new URL(incoming.url ?? "", "http://any");
    const [, , mount = "", kind = "", key = ""] = pathname.split("/");
    const respond = (status: number, body?: unknown): void => {
      outgoing.writeHead(status).end(body === undefined ? undefined : JSON.stringify(body));
    };
    if (mount === "sys" || kind === "config") return respond(204);
    const versions = keys.get(key) ?? [];
    if (kind === "metadata") {
      const all = Object.fromEntries(versions.map((_, at) => [at + 1, {}]));
      return versions.length === 0 ? respond(404) : respond(200, { data: { versions: all } });
    }
    if (incoming.method === "GET") {
      const version = Number(searchParams.get("version") ?? versions.length);
      const data = { data: { value: versions[version - 1] }, metadata: { version } };
      return versions.length === 0 ? respond(404, { errors: [] }) : respond(200, { data });
    }
    const { data, options } = JSON.parse(Buffer.concat(chunks).toString());
    if (options && options.cas !== versions.length) return respond(400, { errors: ["check-and-set"] });
    const isSpoiled = ++writes >= SPOILED && writes < SPOILED + (fault === "loses it" ? LOST : 1);
    const spoiled = isSpoiled ? fault : undefined;
    if (spoiled !== "loses it") versions.push(data.value);
    if (spoiled === "does it twice") versions.push(data.value);
    keys.set(key, versions);
    if (spoiled === "does it and refuses") return respond(503, { errors: ["not executed"] });
    return respond(200, {
      data: { version: spoiled === "loses it" ? versions.length + 1 : versions.length },
    });
  };
}

/** The problems that clients find when they work until well after the spoiled write. */
async function problemsWith(fault?: Fault): Promise<readonly string[]> {
  const server = createServer(keyValueServer(fault)).listen(0, "127.0.0.1");
  await until("it listens", () => server.listening || undefined);
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  using root = new HttpClient({ address });
  const load = new KvLoad(root);
  await load.prepare();
  const history = new RunHistory();
  const nodes = [{ name: "node1", address }];
  const clients = new Clients({ nodes, rootToken: "any", loads: [load], history, clients: 4, seed: 1 });
  await until("enough is done", () => history.calls.length > 10 * SPOILED || undefined, 60_000);
  await clients.end();
  const problems = [
    ...clients.problems,
    ...linearizabilityProblems(history.operations),
    ...(await load.problems()),
  ];
  server.close();
  return problems;
}

describe("clients at work", () => {
  test("on a server that is right find nothing", async () => {
    assert.deepEqual(await problemsWith(), []);
  });

  test("notice acknowledged writes that are lost", async () => {
    const problems = (await problemsWith("loses it")).join("\n");
    assert.match(problems, /is not linearizable/);
    assert.match(problems, /acknowledged was \d+|given twice/);
  });

  test("notice one write that is done twice", async () => {
    assert.match((await problemsWith("does it twice")).join("\n"), /\d+ is written twice/);
  });

  test("notice one write that is done though it was refused", async () => {
    assert.match((await problemsWith("does it and refuses")).join("\n"), /\d+ is written though refused/);
  });
});

describe("what is there in the end", () => {
  test("versions hold what was acknowledged", () => {
    const acknowledged = new Map([[1, 10]]);
    const of = (stored: [number, number][]): string[] =>
      versionProblems({ key: "k", stored: new Map(stored), acknowledged, rejected: new Set() });
    assert.deepEqual(of([[1, 10]]), []);
    assert.deepEqual(of([[1, 11]]), ["k: version 1 is 11, acknowledged was 10"]);
  });

  test("tokens are there once, until they are revoked", () => {
    const ledger = new TokenLedger();
    ledger.made("1", "a1");
    ledger.made("2", "a2");
    ledger.revoked("a2");
    ledger.made("3", "a3");
    ledger.maybeRevoked("a3");
    ledger.maybeMade("4");
    const [one, two, four] = [
      { accessor: "a1", made: "1" },
      { accessor: "a2", made: "2" },
      { accessor: "a4", made: "4" },
    ];
    assert.deepEqual(ledger.problems([one]), []);
    assert.deepEqual(ledger.problems([one, four]), []);
    assert.deepEqual(ledger.problems([]), ["token 1 is lost"]);
    assert.deepEqual(ledger.problems([one, two]), ["token 2 is there though revoked"]);
    const twice = [one, four, { accessor: "a5", made: "4" }];
    assert.deepEqual(ledger.problems(twice), ["token 4: 2 more than asked for, 1 of unknown outcome"]);
  });
});
