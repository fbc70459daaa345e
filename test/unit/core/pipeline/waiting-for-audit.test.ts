// A request that waits for an audit device is authorized on the state after the wait.
import assert from "node:assert/strict";
import { test } from "node:test";
import { userpassEngine } from "#auth/userpass/userpass-engine.ts";
import { namespaceKey, namespaceRecord } from "#core/state/namespace-record.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

/** The change that `whileAudited` gets runs while the next request entry is written. */
async function anAuditedCore() {
  let wait: (() => Promise<void>) | undefined;
  const request = (): Promise<void> | undefined => {
    const once = wait;
    wait = undefined;
    return once?.();
  };
  const core = await aCore({
    engines: [kvEngine, userpassEngine],
    mounts: [
      { path: "kv/", type: "kv" },
      { path: "auth/userpass/", type: "userpass" },
    ],
    namespaces: ["team/"],
    policies: { reader: { "kv/*": ["read"] } },
    audit: { isEnabled: true, request, response() {} },
  });
  const whileAudited = (change: () => Promise<void>): void => {
    wait = change;
  };
  return { core, whileAudited };
}

async function readDuring(change: (core: TestCore, token: string) => unknown) {
  const { core, whileAudited } = await anAuditedCore();
  await core.post("kv/a", { value: "old" });
  const token = String((await core.post("auth/token/create", { policies: ["reader"] })).auth?.client_token);
  whileAudited(async () => {
    await change(core, token);
    await core.post("kv/a", { value: "new" });
  });
  return core.get("kv/a", token);
}

test("a token that was revoked does not get a secret that was written afterward", async () => {
  const { status } = await readDuring((core, token) => core.post("auth/token/revoke", { token }));
  assert.equal(status, 403);
});

test("a token that is still valid gets the new secret", async () => {
  assert.deepEqual((await readDuring(() => {})).data, { value: "new" });
});

const IN_TEAM = {
  read: (core: TestCore) => core.get("team/kv/a"),
  write: (core: TestCore) => core.post("team/kv/a", { value: "new" }),
  login: (core: TestCore) => core.post("team/auth/userpass/login/anna", { password: "password" }, null),
};

for (const [kind, send] of Object.entries(IN_TEAM))
  test(`a namespace that was locked rejects a ${kind}`, async () => {
    const { core, whileAudited } = await anAuditedCore();
    await core.post("team/kv/a", { value: "old" });
    await core.post("team/auth/userpass/users/anna", { password: "password" });
    whileAudited(async () => {
      await core.thread.transactor.run((transaction) => {
        const team = transaction.read(namespaceRecord, namespaceKey("team/")) ?? assert.fail("no namespace");
        transaction.write(namespaceRecord, namespaceKey("team/"), { ...team, unlockKeyHash: "hash" });
      });
    });
    assert.match(String((await send(core)).errors), /has locked the API/);
  });
