import assert from "node:assert/strict";
import { test } from "node:test";
import type { LockoutService } from "#core/model/services.ts";
import { LoginLockout } from "#core/pipeline/login-lockout.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { mountEntryOf } from "#test/core-harness/test-mount.ts";

const LOCKED = { code: "permission_denied" };

function aLogin(isLocked: boolean) {
  const counted: string[] = [];
  const lockout: Partial<LockoutService> = {
    isLocked: () => isLocked,
    failed: () => counted.push("failure") > 0 && isLocked,
    succeeded: () => counted.push("success") > 0 && !isLocked,
  };
  const mount = mountEntryOf({ path: "auth/userpass/", type: "userpass" });
  return { counted, login: new LoginLockout(lockout as LockoutService, { mount, name: "ann" }) };
}

test("the password of a locked name is not checked", async () => {
  await assert.rejects(
    aLogin(true).login.around(() => assert.fail("checked")),
    LOCKED,
  );
});

test("once other guesses have locked the name, right and wrong passwords get the same denial", async () => {
  const { login } = aLogin(true);
  await assert.rejects(
    login.counting(() => "token"),
    LOCKED,
  );
  await assert.rejects(
    login.counting(() => Promise.reject(new VaultError("invalid_credentials", "wrong"))),
    LOCKED,
  );
});

test("only wrong credentials count, and only once for all attempts of a request", async () => {
  const { login, counted } = aLogin(false);
  const wrong = new VaultError("invalid_credentials", "wrong");
  for (const error of [new VaultError("upstream_failed", "down"), new Error("bug")])
    await assert.rejects(
      login.counting(() => Promise.reject(error)),
      error,
    );
  assert.deepEqual(counted, []);
  for (const error of [wrong, wrong])
    await assert.rejects(
      login.counting(() => Promise.reject(error)),
      error,
    );
  assert.deepEqual([await login.counting(() => "token"), counted], ["token", ["failure", "success"]]);
});
