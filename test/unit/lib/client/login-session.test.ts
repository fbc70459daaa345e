import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { LoginSession, tokenIn } from "#lib/client/login-session.ts";
import { VaultClient } from "#lib/client/vault-client.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";

/** A session with a token of 100 seconds, whose renewals fail with `status`. */
async function loggedIn(t: TestContext, status: number) {
  t.mock.timers.enable({ apis: ["Date"] });
  let logins = 0;
  const server = await FakeVault.start(({ url }) =>
    url.endsWith("renew-self")
      ? { status, json: { errors: ["policies have changed, not renewing"] } }
      : { json: { auth: { client_token: `t${++logins}`, lease_duration: 100, renewable: true } } },
  );
  const client = new VaultClient({ address: server.address, retries: 0 });
  t.after(async () => {
    client.close();
    await server[Symbol.asyncDispose]();
  });
  const session = new LoginSession(client, async (to) => tokenIn(await to.write("login", {}), "login"));
  await session.client();
  return session;
}

test("a renewal that fails with 500 late in the token's TTL causes a new login", async (t) => {
  const session = await loggedIn(t, 500);
  t.mock.timers.tick(85_000);
  await session.client();
  assert.equal(session.saved?.token, "t2");
});

for (const [status, seconds] of [
  [500, 70],
  [503, 85],
] as const) {
  test(`a renewal that fails with ${status} after ${seconds}% of the TTL keeps the token`, async (t) => {
    const session = await loggedIn(t, status);
    t.mock.timers.tick(seconds * 1000);
    await assert.rejects(session.client(), { status });
    assert.equal(session.saved?.token, "t1");
  });
}
