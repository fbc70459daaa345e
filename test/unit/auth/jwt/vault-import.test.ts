import assert from "node:assert/strict";
import { test } from "node:test";
import { exportSPKI, generateKeyPair } from "jose";
import { jwtEngine } from "#auth/jwt/jwt-engine.ts";
import { imported } from "#test/imported-mount.ts";

test("an imported role requires its groups claim, and one without a type is for JWTs", async () => {
  const role = { role_type: "", user_claim: "sub", bound_subject: "job", groups_claim: "groups" };
  const { core } = await imported(jwtEngine, { "role/ci": role });
  const { data } = await core.get("auth/old/role/ci");
  assert.deepEqual([data.role_type, data.require_groups_claim], ["jwt", true]);
});

test("a group lookup that Coffer lacks stops the import", async () => {
  const jwt_validation_pubkeys = [await exportSPKI((await generateKeyPair("ES256")).publicKey)];
  for (const fetch_groups of [true, false]) {
    const config = { jwt_validation_pubkeys, provider_config: { provider: "azure", fetch_groups } };
    assert.deepEqual((await imported(jwtEngine, { config })).stopped, fetch_groups ? ["config"] : []);
  }
});

test("a role with a number in its bound claims is skipped", async () => {
  const role = (team: unknown) => ({ user_claim: "sub", bound_claims: { team } });
  const { left } = await imported(jwtEngine, {
    "role/a": role(7),
    "role/b": role(["x", 7]),
    "role/c": role("7"),
  });
  assert.deepEqual(left, ["the role a", "the role b"]);
});

test("CEL roles are skipped", async () => {
  const role = { cel_program: { expression: "pb.Auth{policies: ['admin']}" } };
  const { core, left } = await imported(jwtEngine, { "cel/role/ci": role });
  assert.deepEqual(left, ["the CEL role ci"]);
  assert.equal((await core.get("auth/old/cel/role/ci")).status, 404);
});
