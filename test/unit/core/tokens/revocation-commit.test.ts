// A revocation is in force with its first commit. No job runs in these tests unless they say so.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { describe, test } from "node:test";
import { leasePaths } from "#core/leases/lease-paths.ts";
import { tokenKey, tokenRecord } from "#core/state/token-entry.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { childOf } from "./stage/child-of.ts";
import { loginEngine } from "./stage/login-engine.ts";

async function aStage() {
  const paths: AnyPath<unknown>[] = [];
  const system = { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined } as const;
  const core = await aCore({
    engines: [loginEngine({ ann: {}, ben: { type: "batch" } }), system],
    mounts: [
      { path: "sys/", type: "system" },
      { path: "auth/staff/", type: "open" },
      { path: "auth/staff2/", type: "open" },
    ],
    policies: { default: { "auth/token/*": ["read", "update"] } },
  });
  paths.push(...leasePaths([core.thread.tokens.leases]));
  const login = async (name: string, mount = "staff"): Promise<string> =>
    (await core.request({ method: "POST", path: `auth/${mount}/login/${name}`, token: null })).auth
      .client_token;
  const own = await login("ann");
  const child = await childOf(core, {}, own);
  const family = {
    own,
    child,
    grandchild: await childOf(core, {}, child),
    batchChild: await childOf(core, { type: "batch" }, child),
    batchLogin: await login("ben"),
  };
  return { core, login, family };
}

/** The names of the tokens that are accepted, or that a lookup reports as valid. */
async function valid(core: TestCore, tokens: Readonly<Record<string, string>>): Promise<string[]> {
  const names = [];
  for (const [name, token] of Object.entries(tokens)) {
    const own = await core.get("auth/token/lookup-self", token);
    const looked = await core.post("auth/token/lookup", { token });
    if (own.status === 200 || looked.status === 200) names.push(name);
  }
  return names;
}

function staff({ thread }: TestCore) {
  return thread.mounts.at("root", "auth/staff/") ?? assert.fail("not mounted");
}

function commit(core: TestCore, work: Parameters<TestCore["thread"]["transactor"]["run"]>[0]) {
  return core.node.turns.during(core.thread.transactor.run(work));
}

const revokePrefix = (core: TestCore, prefix = "auth/staff") =>
  core.post(`sys/leases/revoke-prefix/${prefix}`, { sync: false });

const WAYS: Readonly<Record<string, (core: TestCore) => Promise<unknown>>> = {
  "disabling the auth method": (core) =>
    commit(core, (transaction) => core.thread.removal.begin(transaction, "root", staff(core))),
  "moving the auth method": (core) =>
    commit(core, (transaction) =>
      core.thread.move.begin(transaction, "root", { id: "one", entry: staff(core), to: "auth/moved/" }),
    ),
  "revoking by prefix": revokePrefix,
};

for (const [way, revoke] of Object.entries(WAYS)) {
  describe(way, () => {
    test("is not undone by revoke-orphan on a descendant", async () => {
      const { core, family } = await aStage();
      await revoke(core);
      assert.equal((await core.post("auth/token/revoke-orphan", { token: family.child })).status, 400);
      assert.deepEqual(await valid(core, family), []);
    });

    test("invalidates logins, descendants and batch tokens on every thread, and after a restart", async () => {
      const { core, family } = await aStage();
      const other = core.anotherThread();
      for (const thread of [core, other]) assert.deepEqual(await valid(thread, family), Object.keys(family));
      await revoke(core);
      for (const thread of [core, other]) assert.deepEqual(await valid(thread, family), []);
      assert.deepEqual(await valid(await core.restarted(), family), []);
    });

    test("leaves orphans and the tokens of a mount with a similar path valid", async () => {
      const { core, login, family } = await aStage();
      const { auth } = await core.post("auth/token/create-orphan", {}, family.own);
      const tokens = { orphan: auth.client_token, neighbor: await login("ann", "staff2") };
      await revoke(core);
      assert.deepEqual(await valid(core, tokens), ["orphan", "neighbor"]);
    });
  });
}

test("a login in the same millisecond after a revocation is valid until the next one", async () => {
  const { core, login } = await aStage();
  for (const prefix of ["auth/staff", "auth/staff", "auth/staff/login", "auth"]) {
    const tokens = { service: await login("ann"), batch: await login("ben") };
    assert.deepEqual(await valid(core, tokens), ["service", "batch"]);
    await revokePrefix(core, prefix);
    assert.deepEqual(await valid(core, tokens), []);
  }
});

test("a token of version 0.1.0 is revoked only if it is older than the revocation", async () => {
  const { core, login, family } = await aStage();
  await revokePrefix(core);
  core.clock.advanceSeconds(1);
  const later = await login("ann");
  await commit(core, (transaction) => {
    for (const key of core.store.allKeys(tokenKey(""))) {
      const { revocationStamp: _, ...entry } = transaction.read(tokenRecord, key) ?? assert.fail(key);
      transaction.write(tokenRecord, key, entry);
    }
  });
  assert.deepEqual(await valid(core, { ...family, later }), ["later"]);
});

test("revoking a token's lease invalidates a deep chain of descendants", async () => {
  const { core, family } = await aStage();
  let last = family.grandchild;
  for (let depth = 0; depth < 50; depth++) last = await childOf(core, {}, last);
  assert.deepEqual(await valid(core, { last }), ["last"]);
  const name = core.thread.idHasher.nameOf(new TextEncoder().encode(family.own));
  await core.post("sys/leases/revoke", { lease_id: `auth/staff/login/ann/${name}`, sync: false });
  assert.deepEqual(await valid(core, { ...family, last }), ["batchLogin"]);
});

/** Inserts ancestors between a token and its parent. Creating each through the API is slow. */
function lengthenChain(core: TestCore, token: string, count: number) {
  const key = tokenKey(core.thread.idHasher.nameOf(new TextEncoder().encode(token)));
  return commit(core, (transaction) => {
    const entry = transaction.read(tokenRecord, key) ?? assert.fail(key);
    let parent = entry.parent ?? assert.fail("an orphan");
    for (let index = 0; index < count; index++) {
      const name = randomUUID();
      transaction.write(tokenRecord, tokenKey(name), { ...entry, name, parent });
      parent = name;
    }
    transaction.write(tokenRecord, key, { ...entry, parent });
  });
}

test("a token is revoked with an ancestor at any distance", async () => {
  const { core, family } = await aStage();
  await lengthenChain(core, family.grandchild, 1100);
  const tokens = { deep: family.grandchild };
  assert.deepEqual(await valid(core, tokens), ["deep"]);
  await revokePrefix(core);
  assert.deepEqual(await valid(core, tokens), []);
});

test("a token with 10,000 ancestors works, but cannot create a child", async () => {
  const { core, family } = await aStage();
  for (const count of [...Array(9).fill(1000), 997]) await lengthenChain(core, family.grandchild, count);
  const last = await childOf(core, {}, family.grandchild);
  assert.deepEqual(await valid(core, { last }), ["last"]);
  assert.match((await core.post("auth/token/create", {}, last)).errors.join(), /at most 10000 ancestors/);
});

test("descendants expire with an ancestor, and follow its renewal", async () => {
  const { core } = await aStage();
  const parent = await childOf(core, { ttl: "1h", policies: ["default"] });
  const grandchild = await childOf(core, { ttl: "9h" }, await childOf(core, { ttl: "9h" }, parent));
  assert.deepEqual(await valid(core, { grandchild }), ["grandchild"]);
  await core.post("auth/token/renew", { token: parent, increment: "2h" });
  core.clock.advanceSeconds(7199);
  assert.deepEqual(await valid(core, { grandchild }), ["grandchild"]);
  core.clock.advanceSeconds(1);
  assert.deepEqual(await valid(core, { grandchild }), []);
});
