import assert from "node:assert/strict";
import { test } from "node:test";
import { awaitedBy, relayWithRetries } from "#apps/agent/listener/relay.ts";
import { VaultClient } from "#lib/client/vault-client.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";

const WRITE = { method: "PUT", target: "/v1/kv/a", headers: [], body: undefined };
const RULES = { retries: 0, isAwaited: () => true, isBuffered: true };

test("a request whose client has disconnected is not sent", async () => {
  await using vault = await FakeVault.start(() => ({ status: 204 }));
  using client = new VaultClient({ address: vault.address });
  await assert.rejects(relayWithRetries(WRITE, { ...RULES, client: () => client, isAwaited: () => false }));
  assert.deepEqual(vault.requests, []);
});

test("the timeout covers a body that other requests wait for", async () => {
  await using vault = await FakeVault.start((_, response) => {
    response.writeHead(200, { "content-type": "application/json" }).write("{");
    return undefined;
  });
  using client = new VaultClient({ address: vault.address, timeoutMs: 200, retries: 0 });
  await assert.rejects(relayWithRetries(WRITE, { ...RULES, client: () => client }), {
    name: "TransportError",
  });
});

test("a write on a half-closed connection is awaited only at first", (t) => {
  const clock = t.mock.method(performance, "now", () => 0);
  const isAwaited = awaitedBy({ method: "PUT", socket: { destroyed: false, readableEnded: true } } as never);
  const atFirst = isAwaited();
  clock.mock.mockImplementation(() => 2000);
  assert.deepEqual([atFirst, isAwaited()], [true, false]);
});
