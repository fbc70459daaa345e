// Which writes the client and the proxy repeat after a gateway's own error.
import assert from "node:assert/strict";
import { test } from "node:test";
import { relayWithRetries } from "#apps/agent/listener/relay.ts";
import { VaultClient } from "#lib/client/vault-client.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";

const CASES: readonly (readonly [
  request: string,
  json: Record<string, string> | undefined,
  attempts: number,
  status?: number,
])[] = [
  ["POST transit/decrypt/key", { ciphertext: "c" }, 2],
  ["PUT team/crypto/rewrap/key", { batch_input: "b" }, 2],
  ["POST transit/encrypt/key", { plaintext: "p" }, 2],
  ["POST transit/sign/key/sha2-256", { input: "i" }, 2],
  ["POST auth/token/renew-self", undefined, 2],
  ["POST team/auth/token/lookup-accessor", { accessor: "a" }, 2],
  ["PUT sys/leases/lookup", { lease_id: "l" }, 2],
  ["PUT sys/leases/renew/database/creds/app/1", { increment: "1h" }, 2],
  ["POST sys/capabilities-self", { path: "a" }, 2],
  ["POST auth/token/renew-self", undefined, 1, 500],
  ["POST auth/token/create", {}, 1],
  ["POST auth/approle/login", { secret_id: "s" }, 1],
  ["POST sys/wrapping/unwrap", { token: "t" }, 1],
  ["POST pki/sign/web", { csr: "c" }, 1],
  ["POST transit/keys/decrypt/rotate", undefined, 1],
  ["POST secret/data/decrypt/key", { data: "d" }, 1],
  ["POST kv/auth/token/renew", { password: "p" }, 1],
  ["DELETE kv/auth/token/renew", undefined, 1],
];

for (const [request, json, attempts, status = 503] of CASES)
  for (const sender of ["client", "proxy"])
    test(`after a gateway's ${status}, the ${sender} sends ${request} ${attempts === 1 ? "once" : "again"}`, async () => {
      const [method = "", path = ""] = request.split(" ");
      const page = { status, text: "no healthy upstream", headers: { "retry-after": "0" } };
      await using gateway = await FakeVault.start(() => page);
      using client = new VaultClient({ address: gateway.address, retries: 1 });
      const body = json && Buffer.from(JSON.stringify(json));
      if (sender === "client") await assert.rejects(client.call({ method, path, json }), { status });
      else
        await relayWithRetries(
          { method, target: `/v1/${path}?a=b`, headers: [], body },
          { client: () => client, retries: 1, isAwaited: () => true, isBuffered: false },
        );
      assert.equal(gateway.requests.length, attempts);
    });
