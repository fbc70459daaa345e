import assert from "node:assert/strict";
import { test } from "node:test";
import { gcpEngine } from "#engines/gcp/gcp-engine.ts";
import { imported } from "#test/imported-mount.ts";

test("tokens of an impersonated account live no longer than in Vault", async () => {
  for (const [config, Ttl, expected] of [
    [{ TTL: 600e9 }, 0, 600],
    [{ TTL: 86_400e9 }, 0, 0],
    [{}, 7200, 3600],
    [{ MaxTTL: 86_400e9 }, 7200, 7200],
  ] as const) {
    const account = { EmailOrId: "a@p.iam.gserviceaccount.com", Project: "p", TokenScopes: ["s"], Ttl };
    const { core } = await imported(gcpEngine, { config, "impersonated-account/a": account });
    assert.equal((await core.get("old/impersonated-account/a")).data.ttl, expected);
  }
});
