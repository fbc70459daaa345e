// A request that waits for its policies to be compiled is served on the state after the wait.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { Policies } from "#core/policies/policies.ts";
import { mountKey, mountRecord } from "#core/state/mount-entry.ts";
import { type NamespaceRecord, namespaceKey, namespaceRecord } from "#core/state/namespace-record.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { asRequest } from "#test/core-harness/test-request.ts";

const LARGE = `path "*" { capabilities = ["read"] }\n#${"x".repeat(200_000)}`;

/** `change` is committed while the token's first request waits. */
async function changing(t: TestContext, change: (transaction: Transaction) => void) {
  const audit = { isEnabled: false, request: t.mock.fn(), response: t.mock.fn() };
  const core = await aCore({
    engines: [kvEngine],
    mounts: [{ path: "kv/", type: "kv" }],
    namespaces: ["team/"],
    policyTexts: { large: LARGE },
    audit,
  });
  for (const path of ["kv/a", "team/kv/a"]) assert.equal((await core.post(path, { x: 1 })).status, 204);
  const { auth } = await core.post("auth/token/create", { policies: ["large"] });
  const { load } = Policies.prototype;
  t.mock.method(
    Policies.prototype,
    "load",
    async function (this: Policies, holder: Parameters<typeof load>[0]) {
      await core.thread.transactor.run(change);
      await load.call(this, holder);
    },
    { times: 1 },
  );
  return { core, audit, token: String(auth?.client_token) };
}

function moveMount(transaction: Transaction): void {
  const entry = transaction.read(mountRecord, mountKey("root", "kv/")) ?? assert.fail("no mount");
  transaction.delete(mountKey("root", "kv/"));
  transaction.write(mountRecord, mountKey("root", "moved/"), { ...entry, path: "moved/" });
}

const changeTeam = (change: Partial<NamespaceRecord>) => (transaction: Transaction) => {
  const team = transaction.read(namespaceRecord, namespaceKey("team/")) ?? assert.fail("no namespace");
  transaction.write(namespaceRecord, namespaceKey("team/"), { ...team, ...change });
};

test("a mount that was moved is not read at its former path", async (t) => {
  const { core, token } = await changing(t, moveMount);
  assert.equal((await core.get("kv/a", token)).status, 404);
});

test("a standby does not read a mount that was moved at its former path", async (t) => {
  const { core, token } = await changing(t, moveMount);
  const request = asRequest({ method: "GET", path: "kv/a", token }, core.rootToken);
  assert.equal(await core.node.turns.during(core.thread.pipeline.readAsFollower(request)), undefined);
});

test("a namespace that was locked rejects the request", async (t) => {
  const { core, token } = await changing(t, changeTeam({ unlockKeyHash: "hash" }));
  assert.match(String((await core.get("team/kv/a", token)).errors), /has locked the API/);
});

test("a namespace that was deleted is not read", async (t) => {
  const { core, token } = await changing(t, changeTeam({ isClosing: true }));
  assert.equal((await core.get("team/kv/a", token)).status, 404);
});

test("a namespace that was only changed serves the request", async (t) => {
  const { core, token } = await changing(t, changeTeam({ customMetadata: { a: "b" } }));
  assert.equal((await core.get("team/kv/a", token)).status, 200);
});

test("an audit device that was enabled records the request and its response", async (t) => {
  const { core, audit, token } = await changing(t, () => {
    audit.isEnabled = true;
  });
  await core.get("kv/a", token);
  assert.deepEqual([audit.request.mock.callCount(), audit.response.mock.callCount()], [1, 1]);
});
