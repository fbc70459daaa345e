import assert from "node:assert/strict";
import { test } from "node:test";
import { userpassEngine } from "#auth/userpass/userpass-engine.ts";
import { imported } from "#test/imported-mount.ts";

test("a copy that Vault stored under another spelling does not restore a deleted user", async () => {
  const PasswordHash = btoa(`$2a$10$${"a".repeat(53)}`);
  const { core, left } = await imported(userpassEngine, { "user/Ann": { PasswordHash } });
  assert.deepEqual(left, ["user/Ann"]);
  assert.equal((await core.get("auth/old/users/ann")).status, 404);
});
