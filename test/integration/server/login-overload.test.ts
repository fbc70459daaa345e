// More logins by password than the processor can check, by clients that give up: some of them succeed all the time, and nothing is left
// to do when they have gone.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

/** Longer than the wait at which the queue notices that there is too much to do. */
const MIN_PATIENCE_MS = 3000;

test("some log in while four times as many try as there is time for", async () => {
  await using server = await UnsealedServer.start({ tls: false, requestThreads: 2 });
  const { root, process } = server;
  (await root.put("/v1/sys/auth/userpass", { type: "userpass" })).expect(204);
  (await root.put("/v1/auth/userpass/users/ann", { password: "right" })).expect(204);
  const logIn = async (patienceMs: number): Promise<number> => {
    const startedMs = performance.now();
    const response = await fetch(`${process.address}/v1/auth/userpass/login/ann`, {
      method: "POST",
      body: '{"password":"right"}',
      signal: AbortSignal.timeout(patienceMs),
    });
    assert.equal(response.status, 200, await response.text());
    return performance.now() - startedMs;
  };
  await logIn(60_000);
  const loginMs = Math.min(await logIn(60_000), await logIn(60_000));

  const patienceMs = Math.ceil(Math.max(MIN_PATIENCE_MS, 6 * loginMs));
  const tries: Promise<boolean>[] = [];
  const endsAtMs = performance.now() + 2.5 * patienceMs;
  while (performance.now() < endsAtMs) {
    const isIn = logIn(patienceMs).then(() => true);
    tries.push(isIn.catch(() => false));
    await delay(loginMs / 4);
  }
  const isIn = await Promise.all(tries);
  // In the order of asking, all these would be checked when their clients have just left.
  const late = isIn.slice(isIn.length / 2);
  assert.ok(late.filter(Boolean).length >= 2, isIn.map(Number).join(""));
  const nextMs = await logIn(60_000);
  assert.ok(nextMs < patienceMs, `the next one takes ${nextMs} ms, alone ${loginMs} ms`);
});
