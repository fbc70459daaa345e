// TLS settings of Consul storage, in the server and in an import.
import assert from "node:assert/strict";
import { test } from "node:test";
import { JsonServer } from "#apps/cli/commands/import/storages/json-server.ts";
import { readValues } from "#lib/config-reader/read-values.ts";
import { CONSUL_STORAGE, readConsul } from "#physical/consul/consul-settings.ts";
import { ConsulStore } from "#physical/consul/consul-store.ts";
import { FakeVault, testFile } from "#test/fakes/fake-vault.ts";

async function openStore(values: Record<string, string>): Promise<void> {
  const settings = readValues(CONSUL_STORAGE, { values, environment: {} }, readConsul);
  await (await ConsulStore.open({ ...settings, token: undefined })).close();
}

async function readForImport(values: Record<string, string>): Promise<void> {
  const access = { settings: new Map(Object.entries(values)), environment: {}, warn: () => {} };
  using server = new JsonServer(access, [values.address ?? ""]);
  await server.ask("GET", "/v1/kv/vault");
}

for (const [client, connect] of [
  ["the server", openStore],
  ["an import", readForImport],
] as const) {
  test(`${client} enforces tls_min_version`, async () => {
    await using old = await FakeVault.start(() => ({ status: 404 }), { tls: { maxVersion: "TLSv1.2" } });
    await using current = await FakeVault.start(() => ({ status: 404 }), { tls: {} });
    const reach = ({ address }: FakeVault, version: string): Promise<void> =>
      connect({ address, tls_ca_file: testFile("test-ca.pem"), tls_min_version: version });
    await reach(old, "tls12");
    await reach(current, "tls13");
    await assert.rejects(reach(old, "tls13"), /protocol version/);
  });
}
