import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { pluginImport } from "#plugins/mount/plugin-import.ts";
import type { ImportedMount } from "#sdk/logical/vault-import.ts";

test("records of a Vault's plugin are taken over as they are, in changes of a bounded size", async () => {
  const old = new Map(Array.from({ length: 450 }, (_, at) => [`role/${at}`, utf8(`{"n":${at}}`)]));
  const stored = new Map<string, string>();
  let changes = 0;
  const mount = {
    data: { names: () => old.keys(), bytes: (name: string) => old.get(name) },
    async change(work: (views: object) => void) {
      changes++;
      work({ storage: { put: (key: string, value: Uint8Array) => stored.set(key, utf8Text(value)) } });
    },
    imported: () => {},
  } as unknown as ImportedMount;
  await pluginImport.fill(mount);
  assert.equal(stored.size, 450);
  assert.equal(stored.get("p/role/7"), '{"n":7}');
  assert.equal(changes, 3);
});

test("a lease keeps the response and the plugin's internal data, which the plugin gets at revocation", () => {
  const lease = pluginImport.lease?.(
    "creds",
    {},
    {
      id: "tfc/creds/me/1",
      path: "creds/me",
      data: { token_id: "at-1" },
      internalData: { secret_type: "creds", token_id: "at-1" },
      ttlSeconds: 60,
      maxTtlSeconds: 0,
      renewable: true,
      issuedAtMs: 5,
    },
  );
  assert.equal(lease?.internal.data, '{"token_id":"at-1"}');
  assert.equal(lease?.internal.internalData, '{"secret_type":"creds","token_id":"at-1"}');
  assert.deepEqual(lease?.server, { connection: "plugin", account: "tfc/creds/me/1" });
});
