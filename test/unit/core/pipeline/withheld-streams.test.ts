// An answer may be a stream that holds something until it ends, such as the frozen state of a snapshot.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { AuditLog } from "#core/model/audit-log.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { definePath, reads } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";

async function streamingCore(audit?: AuditLog) {
  const seen = { begun: 0, ended: 0 };
  const body = () => {
    seen.begun++;
    const cancel = () => void seen.ended++;
    return new ReadableStream<Uint8Array>({ cancel });
  };
  const engine = defineEngine<null>({
    type: "streams",
    kind: "secret",
    open: () => null,
    paths: [
      definePath<null>()({
        pattern: "all",
        summary: "A stream.",
        operations: { read: reads(() => ({ raw: { contentType: "text/plain", body: body() } })) },
      }),
    ],
  });
  const mounts = [{ path: "s/", type: "streams" }];
  const core = await aCore({ engines: [engine], mounts, ...(audit && { audit }) });
  return { core, seen };
}

test("a stream that cannot be wrapped is ended", async () => {
  const { core, seen } = await streamingCore();
  const { status } = await core.request({ method: "GET", path: "s/all", wrapTtlSeconds: 60 });
  assert.deepEqual([status, seen], [400, { begun: 1, ended: 1 }]);
});

test("a stream that no audit device has recorded is ended", async () => {
  const response = () => {
    throw new VaultError("audit_failed", "no device works");
  };
  const { core, seen } = await streamingCore({ isEnabled: true, request: () => {}, response });
  assert.deepEqual([(await core.get("s/all")).status, seen], [500, { begun: 1, ended: 1 }]);
});
