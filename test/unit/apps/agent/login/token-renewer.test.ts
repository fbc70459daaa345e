import assert from "node:assert/strict";
import { syncBuiltinESMExports } from "node:module";
import { mock, test } from "node:test";
import { TokenRenewer } from "#apps/agent/login/token-renewer.ts";
import { ApiError } from "#lib/client/response.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { testFile } from "#test/fakes/fake-vault.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { until } from "#test/until.ts";

function keeperWith(
  client: VaultClient,
  onToken: (token: string) => void,
  backoffMs = 1000,
  exitsOnError = true,
): TokenRenewer {
  return new TokenRenewer({
    client,
    settings: {
      type: "token_file",
      mountPath: "",
      namespace: undefined,
      minBackoffMs: backoffMs,
      maxBackoffMs: backoffMs,
      exitsOnError,
      wrapMs: undefined,
      config: new Map([["token_file_path", testFile("test-ca.pem")]]),
    },
    logger: recordingLogger(),
    credentials: new Map(),
    count: { successes: 0, failures: 0 },
    onToken,
  });
}

const REJECTION = { method: "GET", url: "", status: 403, warnings: [], rawBody: undefined, data: undefined };

test("a login that a reload interrupts does not trigger exit_on_err", async () => {
  const stop = new AbortController();
  const client = {
    with: () => client,
    read: async () => {
      stop.abort();
      throw new Error("the connection was closed");
    },
  } as unknown as VaultClient;
  await assert.doesNotReject(keeperWith(client, () => {}).run(stop.signal));
});

test("a token without an end is kept beyond the longest time that a timer can wait", async () => {
  const client = {
    with: () => client,
    read: async () => ({ data: { ttl: 0, renewable: false } }),
  } as unknown as VaultClient;
  const tokens: string[] = [];
  const keeper = keeperWith(client, (token) => tokens.push(token));
  const stop = new AbortController();
  mock.timers.enable({ apis: ["setTimeout"] });
  // The agent imports the timer by its name.
  syncBuiltinESMExports();
  try {
    const ended = keeper.run(stop.signal);
    await new Promise(setImmediate);
    mock.timers.tick(2 ** 31);
    await new Promise(setImmediate);
    assert.equal(tokens.length, 1);
    stop.abort();
    await ended;
  } finally {
    mock.timers.reset();
    syncBuiltinESMExports();
  }
});

test("templates that are refused again and again do not put off the renewal of the token", async () => {
  let seconds = 0;
  const renewals: number[] = [];
  const client = {
    with: () => client,
    read: async () => ({ data: { ttl: 3000 - seconds, renewable: true } }),
    write: async () => {
      renewals.push(seconds);
      return { auth: { clientToken: "same", leaseDurationSeconds: 3000, renewable: true } };
    },
  } as unknown as VaultClient;
  const keeper = keeperWith(client, () => {});
  const stop = new AbortController();
  const clock = mock.method(performance, "now", () => seconds * 1000);
  mock.timers.enable({ apis: ["setTimeout"] });
  syncBuiltinESMExports();
  try {
    const ended = keeper.run(stop.signal);
    for (; seconds < 2900 && renewals.length === 0; seconds += 100) {
      await new Promise(setImmediate);
      keeper.recheck();
      await new Promise(setImmediate);
      mock.timers.tick(100_000);
    }
    stop.abort();
    await ended;
    assert.ok((renewals[0] ?? seconds) <= 2200, `renewed after ${renewals[0]} of 3000 seconds`);
  } finally {
    clock.mock.restore();
    mock.timers.reset();
    syncBuiltinESMExports();
  }
});

test("a refusal while the token is looked up is followed by another look", async () => {
  let lookups = 0;
  const client = {
    with: () => client,
    read: async () => {
      lookups++;
      if (lookups > 2) throw new ApiError({ ...REJECTION, errors: ["invalid token"] });
      // The server refuses a template between its answer to the agent and the agent's reading of it.
      if (lookups === 2) keeper.recheck();
      return { data: { ttl: 3000, renewable: true } };
    },
  } as unknown as VaultClient;
  const loggedIn = Promise.withResolvers<string>();
  const keeper = keeperWith(client, loggedIn.resolve);
  const ended = keeper.run(new AbortController().signal);
  await loggedIn.promise;
  keeper.recheck();
  // The token is given up, and the next login, which looks it up, is refused.
  await assert.rejects(ended, /invalid token/);
  assert.equal(lookups, 4);
});

/** A running renewer whose second and third lookups fail with `error`. */
async function renewerDeniedWith(error: string) {
  const seen = { lookups: 0, logins: 0 };
  const client = {
    with: () => client,
    read: async () => {
      if (++seen.lookups === 2 || seen.lookups === 3) throw new ApiError({ ...REJECTION, errors: [error] });
      return { data: { ttl: 0, renewable: false } };
    },
  } as unknown as VaultClient;
  const renewer = keeperWith(client, () => seen.logins++);
  const stop = new AbortController();
  void renewer.run(stop.signal);
  await until("the login", () => seen.logins || undefined);
  return { renewer, seen, [Symbol.dispose]: () => stop.abort() };
}

test("denied clients cause one lookup, and no login if only a policy denies it", async () => {
  using lab = await renewerDeniedWith("permission denied");
  for (let denial = 0; denial < 5; denial++) await lab.renewer.checkRevocation();
  await new Promise(setImmediate);
  assert.deepEqual(lab.seen, { lookups: 2, logins: 1 });
});

test("a denied client makes the agent replace a revoked token", async () => {
  using lab = await renewerDeniedWith("invalid token");
  await lab.renewer.checkRevocation();
  await until("the second login", () => lab.seen.logins === 2 || undefined);
});

/** Runs a renewer on a mock clock. @returns the second of its second login, or `limit` without one */
async function secondLoginAt(
  server: { read: () => object; write?: (second: number) => object },
  limit: number,
  backoffMs?: number,
  exitsOnError?: boolean,
): Promise<number> {
  let second = 0;
  let logins = 0;
  const client = {
    with: () => client,
    read: async () => server.read(),
    write: async () => server.write?.(second),
  } as unknown as VaultClient;
  const stop = new AbortController();
  const clock = mock.method(performance, "now", () => second * 1000);
  mock.timers.enable({ apis: ["setTimeout"] });
  syncBuiltinESMExports();
  try {
    const stopped = keeperWith(client, () => logins++, backoffMs, exitsOnError).run(stop.signal);
    await new Promise(setImmediate);
    while (logins < 2 && second < limit) {
      second++;
      mock.timers.tick(1000);
      await new Promise(setImmediate);
    }
    stop.abort();
    await stopped;
    return second;
  } finally {
    clock.mock.restore();
    mock.timers.reset();
    syncBuiltinESMExports();
  }
}

const RENEWABLE = () => ({ data: { ttl: 3000, renewable: true } });

test("a token in its last second is not mistaken for one that never expires", async () => {
  const read = () => ({ data: { ttl: 0, expire_time: "2026-01-01T00:00:00Z" } });
  assert.equal(await secondLoginAt({ read }, 10), 1);
});

test("a renewal that grants no time is followed by a login", async () => {
  const write = () => ({ auth: { clientToken: "same", leaseDurationSeconds: 0, renewable: true } });
  assert.equal(await secondLoginAt({ read: RENEWABLE, write }, 2010), 2000);
});

const failingWith = (status: number) => () => {
  throw new ApiError({ ...REJECTION, status, errors: ["failed"] });
};

test("a token whose renewals fail with 500 is replaced before it expires", async () => {
  const second = await secondLoginAt({ read: RENEWABLE, write: failingWith(500) }, 3400);
  assert.ok(second >= 2400 && second < 2750, `logged in after ${second} of 3000 seconds`);
});

test("during an outage, renewals are retried until the token expires, and no longer", async () => {
  assert.equal(await secondLoginAt({ read: RENEWABLE, write: failingWith(503) }, 3400), 3000);
});

test("a token is still renewed after a late 500 if no login is possible", async () => {
  let logins = 0;
  let renewals = 0;
  // Like a secret ID with one use.
  const read = () => (++logins === 1 ? RENEWABLE() : failingWith(400)());
  const write = () => {
    if (logins === 1) return failingWith(500)();
    renewals++;
    return { auth: { clientToken: "same", leaseDurationSeconds: 3000, renewable: true } };
  };
  assert.equal(await secondLoginAt({ read, write }, 3400), 3400);
  assert.deepEqual({ logins, renewals }, { logins: 2, renewals: 1 });
});

for (const [change, ttl, denials] of [
  ["its period is halved", 150, 0],
  ["one renewal is denied", 300, 1],
] as const) {
  test(`a token stays valid while logins fail after ${change}`, async () => {
    let [logins, renewals, expiresAt] = [0, 0, 300];
    const read = () => (++logins === 1 ? { data: { ttl: 300, renewable: true } } : failingWith(400)());
    const write = (second: number) => {
      if (++renewals <= denials || second >= expiresAt) return failingWith(403)();
      expiresAt = second + ttl;
      return { auth: { clientToken: "same", leaseDurationSeconds: ttl, renewable: true } };
    };
    await secondLoginAt({ read, write }, 1000, 60_000, false);
    assert.ok(expiresAt > 1000, `expired after ${expiresAt} seconds`);
  });
}

test("early logins are at least min_backoff apart", async () => {
  let logins = 0;
  const read = () => (++logins === 1 ? RENEWABLE() : failingWith(400)());
  await secondLoginAt({ read, write: failingWith(500) }, 2999, 600_000);
  assert.equal(logins, 2);
});

/** @returns the first token of an agent whose persistent cache contains `earlier` */
async function tokenAfterTakeover(earlier: string, wrapMs: number | undefined): Promise<string> {
  const client = {
    with: () => client,
    read: async () => ({ data: { ttl: 0 } }),
    envelope: async () => ({
      auth: { clientToken: "new", leaseDurationSeconds: 0 },
      wrapInfo: { token: "wrapping" },
    }),
  } as unknown as VaultClient;
  const stop = new AbortController();
  let first = "";
  const onToken = (token: string): void => {
    first = token;
    stop.abort();
  };
  const settings = { type: "cert", mountPath: "auth/cert", exitsOnError: true, wrapMs, config: new Map() };
  const rest = { logger: recordingLogger(), credentials: new Map(), count: { successes: 0, failures: 0 } };
  await new TokenRenewer({ client, settings, onToken, ...rest } as never).run(stop.signal, earlier);
  return first;
}

test("a wrapped login does not reuse the previous agent's token", async () => {
  assert.match(await tokenAfterTakeover("earlier", 60_000), /"token":"wrapping"/);
});

test("the previous agent's wrapped login is not used as a token", async () => {
  assert.equal(await tokenAfterTakeover('{"token":"wrapping"}\n', undefined), "new");
});
