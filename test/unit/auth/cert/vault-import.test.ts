import assert from "node:assert/strict";
import { test } from "node:test";
import { certEngine } from "#auth/cert/cert-engine.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";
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

test("an imported role requires a common name", async () => {
  const { own } = await TestAuthority.root("CN=root");
  const { core } = await imported(certEngine, { "cert/web": { Certificate: own.pem } });
  assert.equal((await core.get("auth/old/certs/web")).data.require_cn, true);
});
