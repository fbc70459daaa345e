// Writes that replace a whole configuration keep its secret on request, but only for the same server.
import assert from "node:assert/strict";
import { test } from "node:test";
import { unmaskedUrl } from "#engines/database/config/connection-record.ts";
import { ENGINES } from "#test/all-engines.ts";
import { aCore } from "#test/core-harness/a-core.ts";

const CASES = [
  {
    type: "kubernetes",
    secret: "token_reviewer_jwt",
    settings: { kubernetes_host: "https://a.example" },
    moved: { kubernetes_host: "https://b.example" },
  },
  {
    type: "jwt",
    secret: "oidc_client_secret",
    settings: { oidc_discovery_url: "https://a.example", oidc_client_id: "a", skip_jwks_validation: true },
    moved: { oidc_discovery_url: "https://b.example" },
  },
];

for (const { type, secret, settings, moved } of CASES) {
  const path = `auth/${type}/config`;
  const keeping = { ...settings, [`${secret}_set`]: true };
  const configured = async () => {
    const core = await aCore({ engines: ENGINES, mounts: [{ path: `auth/${type}/`, type }] });
    assert.deepEqual((await core.post(path, { ...settings, [secret]: "stored" })).errors, []);
    return core;
  };

  test(`${secret} is kept on request`, async () => {
    const core = await configured();
    assert.deepEqual((await core.post(path, keeping)).errors, []);
    assert.deepEqual((await core.get(path)).body.secrets_set, [secret]);
  });

  test(`${secret} is not kept for another server`, async () => {
    const { errors } = await (await configured()).post(path, { ...keeping, ...moved });
    assert.match(errors.join(), new RegExp(`^${secret} is missing: .* same server`));
  });
}

test("without the request, a write deletes the reviewer token, as in Vault", async () => {
  const core = await aCore({ engines: ENGINES, mounts: [{ path: "auth/kubernetes/", type: "kubernetes" }] });
  const settings = { kubernetes_host: "https://a.example" };
  await core.post("auth/kubernetes/config", { ...settings, token_reviewer_jwt: "stored" });
  await core.post("auth/kubernetes/config", settings);
  assert.equal((await core.get("auth/kubernetes/config")).body.secrets_set, undefined);
});

test("a connection URL with a masked password stands for the stored one", () => {
  const before = { details: { connection_url: "postgresql://u:real@db:5432/a" } } as never;
  assert.deepEqual(unmaskedUrl("postgresql://u:xxxxx@db:5432/a", before), {
    connection_url: "postgresql://u:real@db:5432/a",
  });
  assert.throws(() => unmaskedUrl("postgresql://u:xxxxx@other:5432/a", before), /masked password/);
  assert.deepEqual(unmaskedUrl("postgresql://u:new@db:5432/a", before), {});
});
