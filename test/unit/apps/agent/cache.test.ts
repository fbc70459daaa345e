// Programs of the pod that ask the same get the same account, as long as it lives.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ResponseCache } from "#apps/agent/cache/response-cache.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { type RelayedRequest, VaultClient } from "#lib/client/vault-client.ts";
import type { HttpResponse } from "#lib/http/exchange.ts";
import { type FakeRequest, type FakeResponse, FakeVault } from "#test/fakes/fake-vault.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { until } from "#test/until.ts";

interface Asked {
  readonly method?: string;
  readonly token?: string;
  readonly body?: unknown;
  readonly headers?: readonly (readonly [string, string])[];
}

/** A cache before a server that numbers its answers. */
class Programs implements AsyncDisposable {
  readonly vault: FakeVault;
  readonly cache: ResponseCache;
  readonly #client: VaultClient;
  ownToken = "own";
  server = "first";

  private constructor(vault: FakeVault, maxResponses: number) {
    this.vault = vault;
    this.#client = new VaultClient({ address: vault.address, retries: 0 });
    this.cache = new ResponseCache({
      client: () => this.#client,
      token: () => this.ownToken,
      server: () => this.server,
      logger: recordingLogger(),
      limits: { maxResponses, maxBytes: 1024 * 1024 },
    });
  }

  static async open(
    respond: (request: FakeRequest) => FakeResponse | undefined = leases(),
    most = 100,
  ): Promise<Programs> {
    return new Programs(await FakeVault.start(respond), most);
  }

  /** @returns HIT or MISS, and the body */
  async ask(path: string, { method = "GET", token = "own", body, headers = [] }: Asked = {}) {
    const request = {
      method,
      target: `/v1/${path}`,
      headers: [...headers, ["x-vault-token", token] as const],
      body: body === undefined ? undefined : utf8(JSON.stringify(body)),
    };
    const response = await this.cache.respond(request, (relayed) => this.#send(relayed));
    const text = await new Response(response.body as ConstructorParameters<typeof Response>[0]).text();
    return {
      cache: response.headers?.["x-cache"],
      age: response.headers?.age,
      body: text && JSON.parse(text),
    };
  }

  async #send(request: RelayedRequest): Promise<HttpResponse> {
    const { status, body } = await this.#client.relay(request);
    const chunks = await body.toArray();
    const stream = new Blob(chunks).stream() as ReadableStream<Uint8Array>;
    return { status, contentType: "application/json", body: stream };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.cache[Symbol.dispose]();
    this.#client.close();
    await this.vault[Symbol.asyncDispose]();
  }
}

function leases(seconds = 3600) {
  let count = 0;
  return ({ url }: FakeRequest): FakeResponse => {
    count++;
    if (url.includes("revoke")) return { status: 204 };
    if (url.includes("leases/renew")) return { status: 400, json: { errors: ["lease not found"] } };
    if (url.includes("kv/")) return { json: { data: { count } } };
    if (url.includes("token/create"))
      return {
        json: { auth: { client_token: `t${count}`, accessor: "a1", lease_duration: 3600, renewable: true } },
      };
    return {
      json: { lease_id: `db/creds/x/${count}`, lease_duration: seconds, renewable: true, data: { count } },
    };
  };
}

test("an equal request gets the cached answer; another token, method, body or header does not", async (t) => {
  await using programs = await Programs.open();
  const nowMs = performance.now();
  const clock = t.mock.method(performance, "now", () => nowMs);
  const first = await programs.ask("db/creds/x");
  clock.mock.mockImplementation(() => nowMs + 7500);
  const again = await programs.ask("db/creds/x");
  assert.deepEqual([first.cache, again.cache, again.age], ["MISS", "HIT", "7"]);
  assert.deepEqual(again.body, first.body);
  const others: [string, Asked][] = [
    ["db/creds/x?a=1", {}],
    ["db/creds/x", { token: "another" }],
    ["db/creds/x", { method: "PUT", body: { ttl: "1h" } }],
    ["db/creds/x", { headers: [["x-vault-namespace", "team"]] }],
  ];
  for (const [path, asked] of others) assert.equal((await programs.ask(path, asked)).cache, "MISS");
  assert.equal(
    (await programs.ask("db/creds/x", { token: "another" })).cache,
    "MISS",
    "not the agent's token",
  );
  await programs.ask("kv/a");
  assert.equal((await programs.ask("kv/a")).cache, "MISS", "no lease");
});

test("programs that ask at the same time share one account", async () => {
  await using programs = await Programs.open();
  const responses = await Promise.all([1, 2, 3].map(() => programs.ask("db/creds/x")));
  assert.deepEqual(responses.map(({ cache }) => cache).sort(), ["HIT", "HIT", "MISS"]);
  assert.equal(programs.vault.requests.length, 1);
});

test("a revoked lease is forgotten, and a revoked token with all that was made with it", async () => {
  await using programs = await Programs.open();
  const { body } = await programs.ask("db/creds/x");
  await programs.ask("sys/leases/revoke", { method: "PUT", body: { lease_id: body.lease_id } });
  assert.equal((await programs.ask("db/creds/x")).cache, "MISS");
  const create = { method: "POST", body: { ttl: "1h" } };
  const token = (await programs.ask("auth/token/create", create)).body.auth.client_token;
  await programs.ask("db/creds/x", { token });
  assert.equal((await programs.ask("db/creds/x", { token })).cache, "HIT");
  await programs.ask("auth/token/revoke-accessor", { method: "POST", body: { accessor: "a1" } });
  assert.equal((await programs.ask("db/creds/x", { token })).cache, "MISS");
  assert.equal((await programs.ask("auth/token/create", create)).cache, "MISS");
  assert.equal((await programs.ask("db/creds/x")).cache, "HIT", "of the agent's own token");
  programs.ownToken = "newer";
  assert.equal((await programs.ask("db/creds/x")).cache, "MISS", "the agent has logged in anew");
});

test("programs renew their tokens at the server each time", async () => {
  await using programs = await Programs.open(({ headers }) => ({
    json: {
      auth: { client_token: headers["x-vault-token"], accessor: "a1", lease_duration: 3600, renewable: true },
    },
  }));
  const renewals = [];
  for (const _ of [1, 2]) renewals.push(await programs.ask("auth/token/renew-self", { method: "PUT" }));
  assert.deepEqual(
    renewals.map(({ cache }) => cache),
    ["MISS", "MISS"],
  );
});

test("a lease that the server does not renew is forgotten before it ends", async () => {
  await using programs = await Programs.open(leases(1));
  await programs.ask("db/creds/x");
  await until(
    "another account",
    async () => (await programs.ask("db/creds/x")).body.data.count > 1 || undefined,
  );
});

test("what is cleared is asked for anew, and a wrong order names its field", async () => {
  await using programs = await Programs.open();
  const clear = (order: unknown): void => programs.cache.clear(utf8(JSON.stringify(order)));
  await programs.ask("db/creds/x");
  clear({ type: "request_path", value: "/v1/pki" });
  assert.equal((await programs.ask("db/creds/x")).cache, "HIT");
  clear({ type: "request_path", value: "/v1/db/creds" });
  assert.equal((await programs.ask("db/creds/x")).cache, "MISS");
  clear({ type: "request_path", value: "/v1/db/creds", namespace: "root/" });
  assert.equal((await programs.ask("db/creds/x")).cache, "MISS");
  clear({ type: "all" });
  assert.equal((await programs.ask("db/creds/x")).cache, "MISS");
  assert.throws(() => clear({ type: "everything" }), /invalid type provided/);
  assert.throws(() => clear({ type: "lease" }), /lease not provided/);
  assert.throws(() => programs.cache.clear(undefined), /must be a JSON object/);
});

test("beyond its size the cache forgets what was not used for longest", async () => {
  await using programs = await Programs.open(leases(), 2);
  for (const name of ["a", "b", "a", "c"]) await programs.ask(`db/creds/${name}`);
  const found = [];
  for (const name of ["a", "c", "b"]) found.push((await programs.ask(`db/creds/${name}`)).cache);
  assert.deepEqual(found, ["HIT", "HIT", "MISS"]);
});

test("a lease is renewed in the namespace at the start of its request's path", async () => {
  await using programs = await Programs.open(leases(1));
  await programs.ask("team/db/creds/x");
  const renewal = await until("a renewal", () => programs.vault.requests[1]);
  assert.equal(renewal.url, "/v1/team/sys/leases/renew");
});

test("revoking a prefix evicts entries of that namespace only, named in the header or the path", async () => {
  await using programs = await Programs.open();
  const inTeam = { headers: [["x-vault-namespace", "team"]] } as const;
  const states = async () => [
    (await programs.ask("team/auth/token/create", { method: "POST" })).cache,
    (await programs.ask("db/creds/x", inTeam)).cache,
    (await programs.ask("team/db/creds/x")).cache,
    (await programs.ask("db/creds/x")).cache,
  ];
  await states();
  await programs.ask("sys/leases/revoke-prefix/auth/token", { method: "PUT", ...inTeam });
  await programs.ask("team/sys/leases/revoke-prefix/db", { method: "PUT" });
  assert.deepEqual(await states(), ["MISS", "MISS", "MISS", "HIT"]);
});

test("renewals that hang do not stop the renewal of other leases", async () => {
  const [short, long] = [leases(3), leases(9)];
  await using programs = await Programs.open((request) => {
    if (request.url.includes("leases/renew")) return undefined;
    return request.url.endsWith("/healthy") ? long(request) : short(request);
  });
  // As many as the cache renews at a time.
  const hanging = 10;
  await Promise.all(Array.from({ length: hanging }, (_, at) => programs.ask(`db/creds/x${at}`)));
  await programs.ask("db/creds/healthy");
  const isRenewed = ({ body }: FakeRequest): boolean => body.includes('"increment":9');
  await until("the renewal", () => programs.vault.requests.find(isRenewed));
});

test("responses of another server are not passed on to the next cache", async () => {
  await using programs = await Programs.open();
  await programs.ask("db/creds/x");
  programs.server = "second";
  assert.deepEqual(programs.cache.responses(), []);
});

test("revoking a prefix keeps the leases of a path that only starts with the same letters", async () => {
  await using programs = await Programs.open();
  await programs.ask("db/creds/x");
  await programs.ask("sys/leases/revoke-prefix/db/cred", { method: "PUT" });
  assert.equal((await programs.ask("db/creds/x")).cache, "HIT");
});

const denial = (message: string) => ({ status: 403, json: { errors: [message] } });

for (const [lookupError, expected] of [
  ["invalid token", "MISS"],
  ["permission denied", "HIT"],
] as const) {
  for (const path of [
    "auth/token/revoke-accessor",
    "sys/leases/revoke-prefix/auth/approle",
    "sys/leases/revoke/auth/approle/login/1",
  ])
    test(`after ${path}, a lease is a ${expected} if the agent's token gets "${lookupError}"`, async () => {
      const respond = leases();
      await using programs = await Programs.open((request) =>
        request.url.endsWith("lookup-self") ? denial(lookupError) : respond(request),
      );
      await programs.ask("db/creds/x");
      await programs.ask(path, { method: "POST", body: { accessor: "own" } });
      assert.equal((await programs.ask("db/creds/x")).cache, expected);
    });
}

for (const [status, expected] of [
  [200, "HIT"],
  [403, "MISS"],
  [429, "MISS"],
] as const)
  test(`an orphan token is a ${expected} if the check of the client's token returns ${status}`, async () => {
    const auth = { client_token: "orphan", lease_duration: 3600, renewable: true, orphan: true };
    await using programs = await Programs.open(({ url }) =>
      url.endsWith("/mounts") ? { status, json: { data: {} } } : { json: { auth } },
    );
    const create = () => programs.ask("auth/token/create/role", { method: "POST", token: "client" });
    await create();
    assert.equal((await create()).cache, expected);
  });

test("the help of a revocation path evicts nothing", async () => {
  await using programs = await Programs.open();
  await programs.ask("db/creds/x");
  await programs.ask("sys/leases/revoke-prefix/db?help=1", { method: "PUT" });
  assert.equal((await programs.ask("db/creds/x")).cache, "HIT");
});

test("after a temporary failure, the waiting requests still share one lease", async () => {
  const [failures, respond] = [[{ status: 503, json: {} }], leases()];
  await using programs = await Programs.open((request) => failures.pop() ?? respond(request));
  await Promise.all([1, 2, 3, 4].map(() => programs.ask("db/creds/x")));
  assert.equal(programs.vault.requests.length, 2);
});

test("if identical requests get different leases, the cache keeps all of them", async () => {
  const [failures, respond] = [[{ status: 403, json: {} }], leases()];
  await using programs = await Programs.open((request) => failures.pop() ?? respond(request));
  await Promise.all([1, 2, 3].map(() => programs.ask("db/creds/x")));
  assert.equal(programs.cache.responses().length, 2);
});

const renewalsAt = ({ vault }: Programs) => vault.requests.filter(({ url }) => url.includes("leases/renew"));

/** Restores the cached responses as if they had been saved after 70% of their lifetime. */
function resumeAged({ cache }: Programs, dueFraction: number, ageFraction = 0.7): void {
  const responses = cache.responses().map((cached) => {
    const freshAtMs = performance.now() - cached.lifeMs * ageFraction;
    return { ...cached, freshAtMs, dueAtMs: freshAtMs + cached.lifeMs * dueFraction };
  });
  cache.takeOver({ token: "own", responses });
}

test("a lease that was saved during its renewal is renewed by the next agent", async () => {
  await using programs = await Programs.open();
  await programs.ask("db/creds/x");
  resumeAged(programs, 0.9);
  await until("the renewal", () => renewalsAt(programs)[0]);
});

test("a renewal is retried after a load balancer's 404", async () => {
  const respond = leases(20);
  await using programs = await Programs.open((request) =>
    request.url.includes("leases/renew") ? { status: 404, text: "404 page not found" } : respond(request),
  );
  await programs.ask("db/creds/x");
  resumeAged(programs, 0.7);
  await until("the second renewal", () => renewalsAt(programs)[1]);
});

test("a lease whose renewal fails with 500 late in its TTL is replaced", async () => {
  const respond = leases();
  await using programs = await Programs.open((request) =>
    request.url.includes("leases/renew") ? { status: 500, json: { errors: ["failed"] } } : respond(request),
  );
  await programs.ask("db/creds/x");
  resumeAged(programs, 0.81, 0.81);
  await until("the eviction", () => programs.cache.responses().length === 0 || undefined);
  assert.equal((await programs.ask("db/creds/x")).body.lease_id, "db/creds/x/2");
});

test("a hit of another proxy's cache stays a hit with its age, and is not cached again", async () => {
  await using programs = await Programs.open();
  const request = { method: "GET", target: "/v1/db/creds/x", body: undefined };
  const body = utf8(JSON.stringify({ lease_id: "db/creds/x/1", lease_duration: 3600, renewable: true }));
  const headers = { "x-cache": "HIT", age: "3000" };
  const response = await programs.cache.respond({ ...request, headers: [["x-vault-token", "own"]] }, () =>
    Promise.resolve({ status: 200, contentType: "application/json", headers, body }),
  );
  assert.deepEqual([response.headers, programs.cache.responses()], [headers, []]);
});
