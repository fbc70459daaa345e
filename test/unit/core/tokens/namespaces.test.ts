// Tokens of two teams whose mounts, policies and users have equal names.
import assert from "node:assert/strict";
import { test } from "node:test";
import { namespaceKey, namespaceRecord } from "#core/state/namespace-record.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { loginEngine } from "./stage/login-engine.ts";

const EVERYWHERE = ["", "red/", "red/below/", "blue/"];

/** In each namespace, `all` allows everything, and `kv/place` says where it is. */
async function twoTeams(): Promise<TestCore> {
  const core = await aCore({
    namespaces: EVERYWHERE.slice(1),
    engines: [kvEngine, loginEngine({ ann: { policies: ["all"], type: "batch" } })],
    mounts: [
      { path: "kv/", type: "kv" },
      { path: "auth/open/", type: "open" },
    ],
    policyTexts: {
      all: 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }',
    },
  });
  for (const at of EVERYWHERE) await core.post(`${at}kv/place`, { at });
  return core;
}

/** The namespaces whose secrets a token reads. */
async function reachOf(core: TestCore, token: string): Promise<string[]> {
  const reached: string[] = [];
  for (const at of EVERYWHERE) {
    const { status, data } = await core.get(`${at}kv/place`, token);
    if (status !== 200) assert.equal(status, 403, at);
    else reached.push(data.at);
  }
  return reached;
}

async function changeNamespace(core: TestCore, path: string, changed: object): Promise<void> {
  const change = core.thread.transactor.run(async (transaction) => {
    const before = transaction.read(namespaceRecord, namespaceKey(path));
    if (before) transaction.write(namespaceRecord, namespaceKey(path), { ...before, ...changed });
  });
  await core.node.turns.during(change);
}

const WAYS: Readonly<Record<string, [path: string, body: object]>> = {
  "a service token": ["auth/token/create", { policies: ["all"] }],
  "a batch token": ["auth/token/create", { policies: ["all"], type: "batch" }],
  "a batch token without a parent": ["auth/token/create-orphan", { policies: ["all"], type: "batch" }],
  "a login that gives a batch token": ["auth/open/login/ann", {}],
};

for (const [what, [path, body]] of Object.entries(WAYS)) {
  test(`${what} is good in its namespace and below, and nowhere else`, async () => {
    const core = await twoTeams();
    const tokenAt = async (at: string) => (await core.post(`${at}${path}`, { ...body })).auth.client_token;
    const inRed = await tokenAt("red/");
    assert.deepEqual(await reachOf(core, inRed), ["red/", "red/below/"]);
    assert.deepEqual(await reachOf(core, await tokenAt("red/below/")), ["red/below/"]);
    assert.deepEqual(await reachOf(core, await tokenAt("")), EVERYWHERE);
    assert.equal((await core.post("sys/policies/acl/all", { policy: "" }, inRed)).status, 403);
    for (const asked of ["", "red/", "blue/"]) {
      const { status, data } = await core.get(`${asked}auth/token/lookup-self`, inRed);
      assert.deepEqual([status, data.namespace_path], [200, "red/"], asked);
    }
  });
}

test("batch tokens end with their namespace, also when another gets its name", async () => {
  const core = await twoTeams();
  const { client_token: token } = (await core.post("blue/auth/open/login/ann")).auth;
  assert.equal((await core.post("auth/token/lookup", { token })).status, 200);
  for (const changed of [{ isClosing: true }, { id: "another", isClosing: undefined }]) {
    await changeNamespace(core, "blue/", changed);
    assert.equal((await core.get("auth/token/lookup-self", token)).status, 403);
    assert.equal((await core.post("auth/token/lookup", { token })).status, 403);
  }
});

test("a token request that omits its namespace does not bypass the namespace's lock", async () => {
  const core = await twoTeams();
  const { client_token: token } = (await core.post("red/auth/token/create", { policies: ["all"] })).auth;
  await changeNamespace(core, "red/", { unlockKeyHash: "some" });
  for (const at of ["", "red/", "blue/"]) {
    assert.equal((await core.get(`${at}auth/token/lookup-self`, token)).status, 503, at);
    assert.equal((await core.post(`${at}auth/token/renew-self`, {}, token)).status, 503, at);
  }
});

test("another namespace's token cannot be managed from the caller's namespace", async () => {
  const core = await twoTeams();
  const tokenAt = async (at: string) =>
    (await core.post(`${at}auth/token/create`, { policies: ["all"], ttl: "1h" })).auth.client_token;
  const [token, ofBlue] = [await tokenAt("red/below/"), await tokenAt("blue/")];
  const triedFrom = async (at: string, by: string) => {
    const statuses: number[] = [];
    for (const what of ["lookup", "renew", "revoke-orphan", "revoke"])
      statuses.push((await core.post(`${at}auth/token/${what}`, { token }, by)).status);
    return statuses;
  };
  assert.deepEqual(await triedFrom("blue/", ofBlue), [403, 400, 400, 403]);
  assert.deepEqual(await reachOf(core, token), ["red/below/"]);
  assert.deepEqual((await triedFrom("red/", await tokenAt("red/"))).slice(0, 3), [200, 200, 204]);
  assert.deepEqual(await reachOf(core, token), []);
});

test("revoking a token from the wrong namespace names the right one to a caller who may revoke it", async () => {
  const core = await twoTeams();
  const create = async (at: string) =>
    (await core.post(`${at}auth/token/create`, { policies: ["all"] })).auth;
  const [{ accessor }, { client_token: token }] = [await create("red/below/"), await create("")];
  assert.match(
    (await core.post("auth/token/revoke-accessor", { accessor })).errors.join(),
    /namespace red\/below\//,
  );
  assert.match((await core.post("red/auth/token/revoke", { token })).errors.join(), /the root namespace/);
});

test("a token of a deleted namespace is none, however long its removal takes", async () => {
  const core = await twoTeams();
  const { client_token: token } = (await core.post("red/below/auth/token/create", { policies: ["all"] }))
    .auth;
  const uses = async () => [
    (await core.post("auth/token/lookup", { token })).status,
    (await core.get("red/auth/token/lookup-self", token)).status,
  ];
  assert.deepEqual(await uses(), [200, 200]);
  await changeNamespace(core, "red/below/", { isClosing: true });
  assert.deepEqual(await uses(), [403, 403]);
});
