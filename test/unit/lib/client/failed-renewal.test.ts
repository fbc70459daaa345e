import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { utf8 } from "#lib/base/bytes.ts";
import { LoginSession, tokenIn } from "#lib/client/login-session.ts";
import { afterFailedRenewal } from "#lib/client/renewal.ts";
import { apiErrorOf } from "#lib/client/response.ts";
import { SecretCache } from "#lib/client/secret-cache.ts";
import { VaultClient } from "#lib/client/vault-client.ts";
import { type FakeResponse, FakeVault } from "#test/fakes/fake-vault.ts";

const errors = (reason: string): string => JSON.stringify({ errors: [reason] });

/** A cache with the lease `db/creds/app/1`, whose TTL is 100 seconds. */
async function cacheWithLease(t: TestContext) {
  t.mock.timers.enable({ apis: ["Date"] });
  const failures: { renewal?: FakeResponse; read?: FakeResponse } = {};
  const lease = { lease_duration: 100, renewable: true };
  let leases = 0;
  const server = await FakeVault.start(({ url }) => {
    if (url.endsWith("login")) return { json: { auth: { client_token: "t", lease_duration: 0 } } };
    if (url.endsWith("renew")) return failures.renewal ?? { json: lease };
    return failures.read ?? { json: { ...lease, lease_id: `db/creds/app/${++leases}`, data: {} } };
  });
  const client = new VaultClient({ address: server.address, retries: 0 });
  t.after(async () => {
    client.close();
    await server[Symbol.asyncDispose]();
  });
  const cache = new SecretCache(
    new LoginSession(client, async (to) => tokenIn(await to.write("login", {}), "login")),
  );
  const question = { method: "GET", path: "db/creds/app", query: [], data: undefined } as const;
  const read = async (): Promise<string> => (await cache.read(question)).envelope.leaseId;
  await read();
  return { failures, read };
}

for (const [cause, status, text, early, late] of [
  ["an internal error", 500, errors("failed"), "retry", "replace"],
  ["an unreachable database", 502, errors("cannot connect"), "retry", "replace"],
  ["a locked namespace", 503, errors("the namespace is locked"), "retry", "replace"],
  ["a load balancer without a route", 404, "not found", "retry", "replace"],
  ["a load balancer without a server", 502, "Bad Gateway", "retry", "retry"],
  ["a sealed server", 503, errors("Vault is sealed"), "retry", "retry"],
  ["a rate limit", 429, errors("quota exceeded"), "retry", "retry"],
  ["a revoked lease", 400, errors("lease not found"), "discard", "discard"],
] as const)
  for (const [percent, action] of [
    [70, early],
    [85, late],
  ] as const)
    test(`${cause} at ${percent}% of the TTL means "${action}"`, async (t) => {
      const error = apiErrorOf({ method: "PUT", url: "" }, status, utf8(text));
      assert.equal(afterFailedRenewal(error, percent / 100), action);
      const { failures, read } = await cacheWithLease(t);
      failures.renewal = { status, text };
      t.mock.timers.tick(percent * 1000);
      if (action === "retry") await assert.rejects(read(), { status });
      else assert.equal(await read(), "db/creds/app/2");
    });

test("a lease that could not be replaced is renewed if the server recovers in time", async (t) => {
  const { failures, read } = await cacheWithLease(t);
  failures.read = { status: 500, text: errors("failed") };
  failures.renewal = failures.read;
  t.mock.timers.tick(85_000);
  await assert.rejects(read(), { status: 500 });
  delete failures.renewal;
  assert.equal(await read(), "db/creds/app/1");
});
