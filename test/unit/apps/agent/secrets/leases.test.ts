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
