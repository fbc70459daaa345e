import assert from "node:assert/strict";
import { test } from "node:test";
import { certEngine } from "#auth/cert/cert-engine.ts";
import { imported } from "#test/imported-mount.ts";

for (const [stored, expected] of [
  [0, 100],
  [50, 50],
])
  test(`a stored OCSP cache size of ${stored} is imported as ${expected}`, async () => {
    const { core } = await imported(certEngine, {
      config: { disable_binding: true, ocsp_cache_size: stored, role_cache_size: 0 },
    });
    const { data } = await core.get("auth/old/config");
    assert.deepEqual([data.disable_binding, data.ocsp_cache_size], [true, expected]);
  });
