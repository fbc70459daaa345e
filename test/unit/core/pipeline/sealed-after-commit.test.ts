// Sealing closes the audit devices, so a request in flight fails at its response entry.
import assert from "node:assert/strict";
import { test } from "node:test";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { aCore } from "#test/core-harness/a-core.ts";

function aCoreThatSeals() {
  return aCore({
    engines: [kvEngine],
    mounts: [{ path: "kv/", type: "kv", options: { version: "2" } }],
    audit: {
      isEnabled: true,
      request: () => {},
      response: ({ request }) => {
        if (request.path.startsWith("kv/")) throw new VaultError("sealed", "Vault is sealed");
      },
    },
  });
}

test("a committed write gets no status after which standbys and clients resend it", async () => {
  const core = await aCoreThatSeals();
  assert.equal((await core.post("kv/data/a", { data: { a: 1 } })).status, 409);
});

test("a write with an unknown outcome keeps that status", async () => {
  const core = await aCoreThatSeals();
  core.consensus.intercept(() => ({ kind: "unknown", reason: "leadership was lost during the write" }));
  assert.equal((await core.post("kv/data/a", { data: { a: 1 } })).status, 409);
});

test("a read may be resent", async () => {
  const core = await aCoreThatSeals();
  assert.equal((await core.request({ method: "GET", path: "kv/config" })).status, 503);
});
