// Sealing closes the audit devices, so a request in flight fails at its response entry.
import assert from "node:assert/strict";
import { test } from "node:test";
import { systemPath, systemReads } from "#core/model/system-path.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { aSystem } from "#test/core-harness/a-system.ts";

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

for (const [method, isTransactional, status] of [
  ["POST", false, 409],
  ["POST", true, 503],
  ["GET", false, 503],
] as const)
  test(`a ${method} below sys/ that commits nothing and is ${isTransactional ? "" : "not "}transactional gets ${status}`, async () => {
    const act = systemReads(() => ({ data: {} }));
    const path = systemPath({ pattern: "act", summary: "Acts.", operations: { read: act, update: act } });
    const response = (): never => {
      throw new VaultError("sealed", "Vault is sealed");
    };
    const audit = { isEnabled: true, request: () => {}, response };
    const core = await aSystem([{ ...path, isTransactional }], { audit });
    assert.equal((await core.request({ method, path: "sys/act" })).status, status);
  });

test("a read may be resent", async () => {
  const core = await aCoreThatSeals();
  assert.equal((await core.request({ method: "GET", path: "kv/config" })).status, 503);
});
