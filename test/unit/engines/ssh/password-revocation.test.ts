// A one-time password stops working with the commit that revokes its lease or token.
import assert from "node:assert/strict";
import { test } from "node:test";
import { leasePaths } from "#core/leases/lease-paths.ts";
import { jobKey } from "#core/state/job-record.ts";
import { sshEngine } from "#engines/ssh/ssh-engine.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { childOf } from "../../core/tokens/stage/child-of.ts";
import { loginEngine } from "../../core/tokens/stage/login-engine.ts";

async function aStage() {
  const paths: AnyPath<unknown>[] = [];
  const system = { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined } as const;
  const core = await aCore({
    engines: [loginEngine({ ann: {}, ben: { type: "batch" } }), sshEngine, system],
    mounts: [
      { path: "sys/", type: "system" },
      { path: "ssh/", type: "ssh" },
      { path: "auth/staff/", type: "open" },
    ],
    policies: { default: { "auth/token/*": ["update"], "ssh/creds/*": ["update"] } },
  });
  paths.push(...leasePaths([core.thread.tokens.leases, core.thread.effectServices.leases]));
  await core.post("ssh/roles/hosts", { key_type: "otp", default_user: "ann", cidr_list: "10.0.0.0/8" });
  const login = async (name: string): Promise<string> =>
    (await core.request({ method: "POST", path: `auth/staff/login/${name}`, token: null })).auth.client_token;
  const passwordOf = async (token?: string): Promise<string> =>
    String((await core.post("ssh/creds/hosts", { ip: "10.1.2.3" }, token)).data.key);
  const own = await login("ann");
  const passwords = {
    own: await passwordOf(own),
    child: await passwordOf(await childOf(core, {}, own)),
    batchChild: await passwordOf(await childOf(core, { type: "batch" }, own)),
    batchLogin: await passwordOf(await login("ben")),
    root: await passwordOf(),
  };
  return { core, own, passwords, passwordOf };
}

async function accepted(core: TestCore, passwords: Readonly<Record<string, string>>): Promise<string[]> {
  const names = [];
  for (const [name, otp] of Object.entries(passwords)) {
    const { status } = await core.request({ method: "PUT", path: "ssh/verify", body: { otp }, token: null });
    if (status === 200) names.push(name);
  }
  return names;
}

function disableStaff({ node, thread }: TestCore) {
  const entry = thread.mounts.at("root", "auth/staff/") ?? assert.fail("not mounted");
  return node.turns.during(thread.transactor.run((now) => thread.removal.begin(now, "root", entry)));
}

const revokePrefix = (core: TestCore, prefix: string, sync = false) =>
  core.post(`sys/leases/revoke-prefix/${prefix}`, { sync });

test("revoking other prefixes leaves passwords valid", async () => {
  const { core, passwords } = await aStage();
  for (const prefix of ["auth/staf", "ssh/creds/host"]) await revokePrefix(core, prefix);
  assert.deepEqual(await accepted(core, passwords), Object.keys(passwords));
});

test("revoking an auth prefix invalidates the passwords of its tokens before any job runs", async () => {
  const { core, passwords } = await aStage();
  await revokePrefix(core, "auth/staff");
  assert.deepEqual(await accepted(core, passwords), ["root"]);
});

test("disabling an auth method invalidates the passwords of its tokens before any job runs", async () => {
  const { core, passwords } = await aStage();
  await disableStaff(core);
  assert.deepEqual(await accepted(core, passwords), ["root"]);
});

test("revoking a role's prefix invalidates only earlier passwords before any job runs", async () => {
  const { core, passwords, passwordOf } = await aStage();
  await revokePrefix(core, "ssh/creds/hosts");
  core.clock.advanceMs(1);
  assert.deepEqual(await accepted(core, { ...passwords, later: await passwordOf() }), ["later"]);
});

const WAITS: Readonly<Record<string, (core: TestCore) => Promise<unknown>>> = {
  "synchronous prefix revocation": (core) => revokePrefix(core, "auth/staff", true),
  "disabling an auth method": async (core) => {
    const { result: job } = await disableStaff(core);
    await core.until(() => !core.store.get(jobKey(job)), "the mount is removed");
  },
};

for (const [way, revoke] of Object.entries(WAITS)) {
  test(`${way} finishes after the leases of all descendants are revoked`, async () => {
    const { core, own, passwordOf } = await aStage();
    for (let index = 0; index < 250; index++) await passwordOf(await childOf(core, {}, own));
    core.startLeaderTasks();
    await revoke(core);
    // Only the leases of the root token and the orphan batch token remain.
    assert.equal(core.store.allKeys("lease/").length, 2);
    await core.stopLeaderTasks();
  });
}
