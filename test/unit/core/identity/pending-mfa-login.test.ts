// The second step of an MFA login does not issue a token that the first step would no longer grant.
import assert from "node:assert/strict";
import { test } from "node:test";
import { userpassEngine } from "#auth/userpass/userpass-engine.ts";
import { validatePath } from "#core/identity/mfa/validate-path.ts";
import { leasePaths } from "#core/leases/lease-paths.ts";
import { decodeBase32 } from "#lib/base/base32.ts";
import { codeOf, stepAt } from "#sdk/framework/totp/one-time-code.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";

const TOTP = { algorithm: "SHA1", digits: 6, periodSeconds: 30 } as const;
const ADA = "auth/staff/users/ada";

/** `login` begins a login of Ada's, and `validate` completes it. */
async function withMfa() {
  const paths: AnyPath<unknown>[] = [];
  const system = { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined } as const;
  const core = await aCore({
    engines: [userpassEngine, system],
    policies: { admin: { "sys/leases/*": ["update", "sudo"] } },
    mounts: [
      { path: "sys/", type: "system" },
      { path: "identity/", type: "identity" },
      { path: "auth/staff/", type: "userpass" },
    ],
  });
  const { identity, tokens } = core.thread;
  paths.push(validatePath(identity, tokens), ...leasePaths([tokens.leases]));
  await core.post(ADA, { password: "correct-horse", token_policies: "finance" });
  const login = () => core.post("auth/staff/login/ada", { password: "correct-horse" }, null);
  const { entity_id } = (await login()).auth;
  const { method_id } = (await core.post("identity/mfa/method/totp", { issuer: "Coffer" })).data;
  const { url } = (await core.post("identity/mfa/method/totp/admin-generate", { method_id, entity_id })).data;
  const enforcement = { mfa_method_ids: method_id, auth_method_types: "userpass" };
  await core.post("identity/mfa/login-enforcement/staff", enforcement);
  const secret = decodeBase32(new URL(url).searchParams.get("secret") ?? "") ?? assert.fail(url);
  const validate = ({ auth }: TestResponse) => {
    const mfa_payload = { [method_id]: [codeOf(secret, stepAt(core.clock.wallMs(), TOTP), TOTP)] };
    return core.post(
      "sys/mfa/validate",
      { mfa_request_id: auth.mfa_requirement.mfa_request_id, mfa_payload },
      null,
    );
  };
  return { core, login, validate, entity_id };
}

async function validateAfter(change: (core: TestCore) => Promise<TestResponse>): Promise<TestResponse> {
  const { core, login, validate } = await withMfa();
  const pending = await login();
  assert.ok((await change(core)).status < 300);
  return validate(pending);
}

const CHANGES: Readonly<Record<string, (core: TestCore) => Promise<TestResponse>>> = {
  "the user is deleted": (core) => core.delete(ADA),
  "the password changes": (core) => core.post(`${ADA}/password`, { password: "battery-staple" }),
  "a policy is removed": (core) => core.post(ADA, { token_policies: "default" }),
  "its prefix is revoked": (core) => core.post("sys/leases/revoke-prefix/auth/staff", { sync: false }),
};

for (const [what, change] of Object.entries(CHANGES)) {
  test(`a pending login is denied after ${what}`, async () => {
    const { status, errors } = await validateAfter(change);
    assert.equal(status, 403);
    assert.match(errors.join(), /log in again/);
  });
}

test("a change to another user does not affect a pending login", async () => {
  const { auth } = await validateAfter((core) => core.post("auth/staff/users/ben", { password: "another" }));
  assert.deepEqual(auth.policies, ["default", "finance"]);
});

test("while the disk is reserved for cleanup, only an administrator begins a login", async () => {
  const { core, login, validate, entity_id } = await withMfa();
  const { space } = core.thread;
  const reserved = { level: "reserved", fullDisk: "the disk" } as const;
  core.thread.space = reserved;
  assert.equal((await login()).status, 423);
  core.thread.space = space;
  await core.post(`identity/entity/id/${entity_id}`, { policies: "admin" });
  core.thread.space = reserved;
  const pending = await login();
  assert.doesNotMatch(JSON.stringify(pending.body), /admin/);
  assert.deepEqual((await validate(pending)).auth.identity_policies, ["admin"]);
});

test("on a full disk, an entity can be disabled, but not created or extended", async () => {
  const { core, entity_id } = await withMfa();
  core.thread.space = { level: "reserved", fullDisk: "the disk" };
  const write = async (path: string, body: Record<string, unknown>) =>
    (await core.post(`identity/entity/${path}`, body)).status;
  assert.equal(await write("name/new", { disabled: true }), 423);
  assert.equal(await write(`id/${entity_id}`, { disabled: true, metadata: { a: "b" } }), 423);
  assert.equal(await write(`id/${entity_id}`, { disabled: true }), 204);
});
