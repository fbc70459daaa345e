// `coffer chaos` catches a bug of each kind that it checks. A proxy in front of a real node plants them.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import type { CheckName } from "#apps/chaos/history/findings.ts";
import { type Bug, type ProxiedResponse, startFaultyProxy } from "#test/chaos/faulty-proxy.ts";
import { runCommand } from "#test/run-command.ts";
import { startServer, type TestServer } from "#test/server-for-tests.ts";

const PROBE = /^POST .*\/data\/probes\//;
/** The run is stopped after so many wrong responses, so its length does not depend on the machine. */
const WRONG_RESPONSES = 4;

let server: TestServer;
let runs = 0;
before(async () => {
  server = await startServer();
});
after(() => server[Symbol.asyncDispose]());

async function runWith(bug: Bug): ReturnType<typeof runCommand> {
  const stop = new AbortController();
  let wrong = 0;
  await using proxy = await startFaultyProxy(server.address, async (...call) => {
    const response = stop.signal.aborted ? undefined : await bug(...call);
    if (response && ++wrong === WRONG_RESPONSES) stop.abort();
    return response;
  });
  const environment = { VAULT_ADDR: proxy.address, VAULT_TOKEN: server.rootToken };
  const namespace = `bug-${++runs}`;
  await runCommand(`namespace create ${namespace}`, { environment });
  const line = `chaos -namespace=${namespace} -rate=300 -format=json`;
  return await runCommand(line, { environment, interrupted: stop.signal });
}

async function violationsOf(check: CheckName, bug: Bug): Promise<string> {
  const { code, stdout, stderr } = await runWith(bug);
  assert.equal(code, 3, stdout + stderr);
  const checks: { name: string; violations: string[] }[] = JSON.parse(stdout).checks;
  return checks.find(({ name }) => name === check)?.violations.join("\n") ?? "";
}

/** A cache that is never invalidated: it repeats the first successful response to an identical request. */
function staleCache(requests: RegExp): Bug {
  const cached = new Map<string, ProxiedResponse>();
  const contentOf = ({ body }: ProxiedResponse): string => JSON.stringify(JSON.parse(body).data);
  return async ({ line, token, body }, forward) => {
    if (!requests.test(line)) return undefined;
    const key = line + token + body;
    const response = await forward();
    const first = cached.get(key);
    if (first === undefined && response.status === 200) cached.set(key, response);
    return first && contentOf(first) !== contentOf(response) ? first : undefined;
  };
}

describe("chaos catches", { concurrency: 3 }, () => {
  test("an acknowledged write that is lost", async () => {
    const bug: Bug = async ({ line }) => (PROBE.test(line) ? { status: 200, body: "{}" } : undefined);
    assert.match(await violationsOf("linearizability", bug), /was acknowledged, but probes\/0\/\d+ is lost/);
  });

  test("a write that is executed twice", async () => {
    const bug: Bug = async ({ line, body }, forward, sendCopy) => {
      if (!/^POST .*\/data\/kv-\d+$/.test(line) || body.includes("cas")) return undefined;
      await sendCopy();
      return await forward();
    };
    assert.match(await violationsOf("linearizability", bug), /value \d+ was written twice/);
  });

  test("a stale read", async () => {
    const violations = await violationsOf("linearizability", staleCache(/^GET .*\/data\/kv-\d+$/));
    assert.match(violations, /kv read through .* returned value \d+, after kv/);
  });

  test("a write that is executed although it returned 503", async () => {
    const bug: Bug = async ({ line }, forward) => {
      if (!PROBE.test(line)) return undefined;
      await forward();
      return { status: 503, body: '{"errors":["no leader"]}' };
    };
    assert.match(
      await violationsOf("not-executed", bug),
      /failed \(503 no leader\), but probes\/0\/\d+ is stored/,
    );
  });

  for (const [name, requests] of [
    ["wrapping token", /^POST .*\/unwrap$/],
    ["secret ID", /^POST .*\/login$/],
  ] as const) {
    test(`a ${name} that works twice`, async () => {
      assert.match(
        await violationsOf("single-use", staleCache(requests)),
        new RegExp(`${name} use .* succeeded after`),
      );
    });
  }

  test("a token that exceeds num_uses", async () => {
    const limited = new Set<string>();
    const cache = staleCache(/lookup-self/);
    const bug: Bug = async (request, forward, sendCopy) => {
      if (limited.has(request.token)) return await cache(request, forward, sendCopy);
      const { auth } = JSON.parse((await forward()).body || "{}");
      if (auth?.num_uses === 1) limited.add(auth.client_token);
      return undefined;
    };
    assert.match(await violationsOf("single-use", bug), /single-use token use .* succeeded after/);
  });

  test("a revoked token that still works", async () => {
    const bug: Bug = async ({ line }) =>
      line.endsWith("/revoke-self") ? { status: 204, body: "" } : undefined;
    assert.match(await violationsOf("revocation", bug), /token lookup .* succeeded after token revoke/);
  });

  test("a policy change that is not in force", async () => {
    const bug: Bug = async ({ line }) =>
      /^POST .*\/policies\//.test(line) ? { status: 204, body: "" } : undefined;
    assert.match(await violationsOf("configuration", bug), /returned "absent", after policy write/);
  });

  test("an event that is dropped silently", async () => {
    const bug: Bug = async ({ line }, forward) => {
      if (!line.includes("/events/subscribe/")) return undefined;
      const body = JSON.parse((await forward()).body);
      return body.data.events.shift() && { status: 200, body: JSON.stringify(body) };
    };
    assert.match(await violationsOf("events", bug), /missed probe write/);
  });
});

test("a proxy that resends PUT and DELETE requests causes no violation", async () => {
  const { stdout } = await runWith(async ({ line }, forward) => {
    if (!/^(PUT|DELETE) .*\/policies\//.test(line)) return undefined;
    // The first copy is executed, and the client gets the rejection of the second.
    await forward();
    return { status: 503, body: '{"errors":["no leader"]}' };
  });
  const { checks } = JSON.parse(stdout);
  assert.equal(checks.find(({ name }: { name: string }) => name === "configuration").status, "passed");
});
