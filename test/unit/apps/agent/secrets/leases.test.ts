import assert from "node:assert/strict";
import { test } from "node:test";
import { renewedLease } from "#apps/agent/secrets/leases.ts";
import { SILENT_LOGGER } from "#lib/base/logger.ts";
import { VaultClient } from "#lib/client/vault-client.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { secretResponse } from "#test/templates/fake-responses.ts";

for (const status of [409, 412, 429])
  test(`a renewal that fails with ${status} does not give up the lease`, async (t) => {
    await using vault = await FakeVault.start(() => ({ status, json: { errors: ["retry"] } }));
    const client = new VaultClient({ address: vault.address, retries: 0 });
    t.after(() => client.close());
    const leased = { path: "db/creds/app", response: secretResponse("{}") };
    await assert.rejects(renewedLease(client, leased, SILENT_LOGGER), { status });
  });

test("a renewal that grants no time gives up the lease", async (t) => {
  await using vault = await FakeVault.start(() => ({ json: { lease_duration: 0, renewable: true } }));
  const client = new VaultClient({ address: vault.address, retries: 0 });
  t.after(() => client.close());
  const leased = { path: "db/creds/app", response: secretResponse("{}") };
  assert.equal(await renewedLease(client, leased, SILENT_LOGGER), undefined);
});

test("a lease whose renewals fail with 500 is given up shortly before it expires", async (t) => {
  let status = 500;
  await using vault = await FakeVault.start(() => ({ status, json: { errors: ["failed"] } }));
  const client = new VaultClient({ address: vault.address, retries: 0 });
  t.after(() => client.close());
  const plain = secretResponse("{}");
  assert.ok(plain.kind === "secret" && plain.secret);
  const response = { ...plain, secret: { ...plain.secret, leaseDurationSeconds: 100 } };
  const renewAt = (ageMs: number) =>
    renewedLease(client, { path: "db/creds/app", response, ageMs }, SILENT_LOGGER);
  await assert.rejects(renewAt(70_000), { status });
  assert.equal(await renewAt(85_000), undefined);
  status = 503;
  await assert.rejects(renewAt(85_000), { status });
});

test("a lease whose database is unreachable is given up shortly before it expires", async (t) => {
  await using vault = await FakeVault.start(() => ({ status: 502, json: { errors: ["cannot connect"] } }));
  const client = new VaultClient({ address: vault.address, retries: 0 });
  t.after(() => client.close());
  const plain = secretResponse("{}");
  assert.ok(plain.kind === "secret" && plain.secret);
  const response = { ...plain, secret: { ...plain.secret, leaseDurationSeconds: 100 } };
  const leased = { path: "db/creds/app", response, ageMs: 85_000 };
  assert.equal(await renewedLease(client, leased, SILENT_LOGGER), undefined);
});

test("a load balancer's 404 does not give up the lease", async () => {
  await using vault = await FakeVault.start(() => ({ status: 404, text: "404 page not found" }));
  using client = new VaultClient({ address: vault.address, retries: 0 });
  const plain = secretResponse("{}");
  assert.ok(plain.kind === "secret" && plain.secret);
  const response = { ...plain, secret: { ...plain.secret, leaseDurationSeconds: 100 } };
  const leased = { path: "db/creds/app", response, ageMs: 70_000 };
  await assert.rejects(renewedLease(client, leased, SILENT_LOGGER), { status: 404 });
});

test("a template's token renews itself in its namespace, until it reaches its max TTL", async () => {
  await using vault = await FakeVault.start(() => ({
    json: { auth: { client_token: "child", lease_duration: 40, renewable: true } },
  }));
  using client = new VaultClient({ address: vault.address, retries: 0 });
  const plain = secretResponse("{}");
  assert.ok(plain.kind === "secret" && plain.secret);
  const token = { clientToken: "child", accessor: "", policies: [], metadata: {} };
  const auth = { ...token, leaseDurationSeconds: 100, isRenewable: true };
  const response = { ...plain, secret: { ...plain.secret, auth } };
  const renewed = await renewedLease(client, { path: "team/auth/token/create", response }, SILENT_LOGGER);
  assert.deepEqual(
    vault.requests.map(({ url, headers }) => [url, headers["x-vault-token"]]),
    [["/v1/team/auth/token/renew-self", "child"]],
  );
  assert.ok(renewed?.kind === "secret");
  assert.deepEqual(renewed.secret?.auth, { ...token, leaseDurationSeconds: 40, isRenewable: false });
});
