// A read that waits for an audit device is authorized on the state that it reads.
import assert from "node:assert/strict";
import { test } from "node:test";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

/** While the request entry of a read is written, `change` runs and the secret is replaced. */
async function readDuring(change: (core: TestCore, token: string) => unknown) {
  let wait: (() => Promise<void>) | undefined;
  const request = (): Promise<void> | undefined => {
    const once = wait;
    wait = undefined;
    return once?.();
  };
  const core = await aCore({
    engines: [kvEngine],
    mounts: [{ path: "kv/", type: "kv" }],
    policies: { reader: { "kv/*": ["read"] } },
    audit: { isEnabled: true, request, response() {} },
  });
  await core.post("kv/a", { value: "old" });
  const token = String((await core.post("auth/token/create", { policies: ["reader"] })).auth?.client_token);
  wait = async () => {
    await change(core, token);
    await core.post("kv/a", { value: "new" });
  };
  return core.get("kv/a", token);
}

test("a token that was revoked does not get a secret that was written afterward", async () => {
  const { status } = await readDuring((core, token) => core.post("auth/token/revoke", { token }));
  assert.equal(status, 403);
});

test("a token that is still valid gets the new secret", async () => {
  assert.deepEqual((await readDuring(() => {})).data, { value: "new" });
});
