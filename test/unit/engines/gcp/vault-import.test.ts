import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { gcpEngine } from "#engines/gcp/gcp-engine.ts";
import { imported, isRenewable } from "#test/imported-mount.ts";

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

const boundTo = (resource: string) => ({
  SecretType: "service_account_key",
  EmailOrId: "a@p.iam.gserviceaccount.com",
  RawBindings: resource,
  Bindings: { [resource]: { "roles/viewer": {} } },
});

test("an account is skipped if Coffer could not revoke its roles", async () => {
  const { left } = await imported(gcpEngine, {
    "static-account/project": boundTo("//cloudresourcemanager.googleapis.com/projects/p"),
    "static-account/dataset": boundTo("//bigquery.googleapis.com/projects/p/datasets/d"),
  });
  assert.deepEqual(left, ["static-account/dataset"]);
});

test("an imported key is renewed only while its account has the same bindings", async () => {
  const { mount } = await imported(gcpEngine, { "static-account/a": boundTo("projects/p") });
  for (const [account, bindings, expected] of [
    ["a", "projects/p", true],
    ["a", "projects/earlier", false],
    ["deleted", "projects/p", false],
  ] as const) {
    const internal = {
      key_name: "projects/p/serviceAccounts/a@p.iam.gserviceaccount.com/keys/1",
      static_account: account,
      static_account_bindings: createHash("sha256").update(bindings).digest("base64"),
    };
    assert.equal(await isRenewable(gcpEngine, mount, "service_account_key", internal), expected);
  }
});
