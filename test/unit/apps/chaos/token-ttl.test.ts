import assert from "node:assert/strict";
import { test } from "node:test";
import { startFaultyProxy } from "#test/chaos/faulty-proxy.ts";
import { runCommand } from "#test/run-command.ts";

for (const [product, status, rate, needed] of [
  ["Coffer", { coffer_version: "1" }, 500, 170],
  ["Vault", {}, 20, 260],
  ["Vault", {}, 500, 660],
] as const) {
  test(`a run of 100 s on ${product} at -rate=${rate} needs a token TTL of ${needed} s`, async () => {
    const body = JSON.stringify({ sealed: false, ...status, data: { ttl: 100 } });
    await using server = await startFaultyProxy("", async () => ({ status: 200, body }));
    const environment = { VAULT_ADDR: server.address, VAULT_TOKEN: "any" };
    const { code, stderr } = await runCommand(`chaos -duration=100s -rate=${rate}`, { environment });
    assert.equal(code, 2);
    assert.match(stderr, new RegExp(`expires in 100 s, but the run and its cleanup need ${needed} s`));
  });
}

test("the TTL is checked although a load balancer fails the first lookup", async () => {
  const body = JSON.stringify({ sealed: false, data: { ttl: 100 } });
  let lookups = 0;
  await using server = await startFaultyProxy("", async ({ line }) =>
    line.endsWith("/lookup-self") && ++lookups === 1 ? { status: 502, body: "" } : { status: 200, body },
  );
  const environment = { VAULT_ADDR: server.address, VAULT_TOKEN: "any" };
  assert.match((await runCommand("chaos -duration=100s", { environment })).stderr, /expires in 100 s/);
});

for (const path of ["sys/seal-status", "auth/token/lookup-self"]) {
  test(`Ctrl-C exits without waiting for a response to ${path}`, async () => {
    const interruption = new AbortController();
    const exited = Promise.withResolvers<void>();
    await using server = await startFaultyProxy("", async ({ line }) => {
      if (line.endsWith(path)) {
        interruption.abort();
        await exited.promise;
      }
      return { status: 200, body: '{"sealed":false}' };
    });
    const environment = { VAULT_ADDR: server.address, VAULT_TOKEN: "any" };
    const { code, stderr } = await runCommand("chaos", { environment, interrupted: interruption.signal });
    exited.resolve();
    assert.deepEqual([code, stderr], [2, "interrupted before the load started\n"]);
  });
}
