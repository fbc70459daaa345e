import assert from "node:assert/strict";
import { test } from "node:test";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { withSsh } from "./ssh-stage.ts";

const ROLE = {
  key_type: "otp",
  default_user: "ann",
  allowed_users: "bob",
  cidr_list: "10.0.0.0/8",
  exclude_cidr_list: "10.9.0.0/16",
};

async function withPasswords(): Promise<TestCore> {
  const core = await withSsh();
  await core.post("ssh/roles/hosts", ROLE);
  return core;
}

/** As vault-ssh-helper does, without a token. */
function verify(core: TestCore, otp: string) {
  return core.request({ method: "PUT", path: "ssh/verify", body: { otp }, token: null });
}

test("CVE-2020-24359: a password is good once, for one user on one address", async () => {
  const core = await withPasswords();
  const { data } = await core.post("ssh/creds/hosts", { ip: "10.1.2.3", username: "bob" });
  const { key, ...rest } = data;
  assert.deepEqual(rest, { key_type: "otp", username: "bob", ip: "10.1.2.3", port: 22 });
  assert.deepEqual((await verify(core, key)).data, { username: "bob", ip: "10.1.2.3", role_name: "hosts" });
  assert.deepEqual((await verify(core, key)).errors, ["OTP not found"]);
});

test("the helper sees that it reaches the server", async () => {
  const core = await withPasswords();
  assert.deepEqual((await verify(core, "verify-echo-request")).data, { message: "verify-echo-response" });
});

test("rejections name the role's rule", async () => {
  const core = await withPasswords();
  for (const [body, expected] of [
    [{}, /missing ip/],
    [{ ip: "10.0.0.0/8" }, /ip must be/],
    [{ ip: "192.0.2.1" }, /cidr_list = \[10\.0\.0\.0\/8\]/],
    [{ ip: "10.9.1.1" }, /ip is not allowed/],
    [{ ip: "10.1.1.1", username: "root" }, /allowed_users = \[bob\]/],
  ] as const) {
    assert.match((await core.post("ssh/creds/hosts", body as never)).errors[0] ?? "", expected);
  }
});

test("lookup finds the roles of an address, and those of every address", async () => {
  const core = await withPasswords();
  await core.post("ssh/roles/all", { key_type: "otp", default_user: "ann" });
  const rolesOf = async (ip: string) => (await core.post("ssh/lookup", { ip })).data.roles;
  assert.deepEqual(await rolesOf("10.1.1.1"), ["hosts"]);
  await core.post("ssh/config/zeroaddress", { roles: "all" });
  assert.deepEqual(await rolesOf("10.1.1.1"), ["all", "hosts"]);
  assert.deepEqual(await rolesOf("10.9.1.1"), ["all"]);
  await core.delete("ssh/roles/all");
  assert.equal((await core.get("ssh/config/zeroaddress")).status, 404);
});

test("a password expires after the mount's default TTL", async () => {
  const core = await withPasswords();
  const { data, body } = await core.post("ssh/creds/hosts", { ip: "10.1.2.3" });
  core.clock.advanceSeconds((body as { lease_duration: number }).lease_duration);
  assert.deepEqual((await verify(core, data.key)).errors, ["OTP not found"]);
});
