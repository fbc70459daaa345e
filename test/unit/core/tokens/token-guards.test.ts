// Boundaries and races of tokens that ordinary requests do not reach.
import assert from "node:assert/strict";
import { test } from "node:test";
import { tokenRecord } from "#core/state/token-entry.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { asRequest } from "#test/core-harness/test-request.ts";
import { responded } from "#test/core-harness/test-response.ts";
import { childOf } from "./stage/child-of.ts";
import { loginEngine } from "./stage/login-engine.ts";
import { isGood, revokeCore } from "./stage/revoke-core.ts";
import { finishJobs, principalOf, rewrite } from "./stage/token-state.ts";
import { aTree } from "./stage/token-trees.ts";

test("a descendant is invalid from the millisecond in which its ancestor expires", async () => {
  const core = await revokeCore();
  const parent = await childOf(core, { policies: ["tok"], ttl: "1h" });
  const tokens = [
    await childOf(core, { ttl: "2h" }, parent),
    await childOf(core, { ttl: "2h", type: "batch" }, parent),
  ];
  const validity = async (token: string) => [
    await isGood(core, token),
    (await core.get("auth/token/lookup-self", token)).status === 200,
  ];
  core.clock.advanceMs(3_599_999);
  for (const token of tokens) assert.deepEqual(await validity(token), [true, true]);
  core.clock.advanceMs(1);
  for (const token of tokens) assert.deepEqual(await validity(token), [false, false]);
});

test("no child is created below an ancestor whose tree is being revoked", async () => {
  const core = await revokeCore();
  const { root, all } = await aTree(core, [1, 1]);
  await rewrite(core, root, { revoking: "tree" });
  assert.equal((await core.post("auth/token/create", {}, all.at(-1))).status, 403);
});

test("a request is resumed only with the use of its own token, and consumes no other", async () => {
  const core = await revokeCore();
  const [token, other] = [await childOf(core, { num_uses: 3 }), await childOf(core, { num_uses: 3 })];
  const resume = async (owner: string) => {
    const consumedUse = tokenRecord.encode(principalOf(core, owner).entry);
    const request = { ...asRequest({ method: "GET", path: "auth/token/lookup-self" }, token), consumedUse };
    return responded(await core.node.turns.during(Promise.resolve(core.thread.pipeline.handle(request))));
  };
  await assert.rejects(resume(other), { code: "permission_denied" });
  assert.deepEqual([(await resume(token)).status, principalOf(core, token).entry.usesLeft], [200, 3]);
});

test("orphaning keeps every child, however many commits it takes", async () => {
  const core = await revokeCore();
  const { root, all } = await aTree(core, [120]);
  core.startLeaderTasks();
  await core.post("auth/token/revoke-orphan", { token: root });
  await finishJobs(core);
  assert.equal(await isGood(core, root), false);
  assert.deepEqual(
    all.slice(1).filter((id) => principalOf(core, id).entry.parent !== undefined),
    [],
  );
});

test("a token is renewed only by the mount that issued it", async () => {
  const core = await aCore({
    engines: [loginEngine({ ann: { ttlSeconds: 60 } })],
    mounts: [{ path: "auth/open/", type: "open" }],
  });
  const token = (await core.post("auth/open/login/ann", {}, null)).auth.client_token;
  const { login } = principalOf(core, token).entry;
  const renewalWith = async (changes: object) => {
    await rewrite(core, token, { login: { ...login, ...changes } });
    return (await core.post("auth/token/renew", { token })).auth !== undefined;
  };
  for (const changes of [{ mountUuid: "other" }, { mountAccessor: "other" }])
    assert.equal(await renewalWith(changes), false);
  assert.equal(await renewalWith({}), true);
});

test("a renewal by accessor names the missing parameter", async () => {
  const core = await revokeCore();
  assert.match((await core.post("auth/token/renew-accessor")).errors.join(), /missing accessor/);
});

test("an orphan role needs no sudo for no_parent, and rejects a permanent root token that its CIDRs would not bind", async () => {
  const core = await revokeCore();
  await core.post("auth/token/roles/r", { orphan: true, token_bound_cidrs: ["127.0.0.0/8"] });
  const creator = await childOf(core, { policies: ["tok"] });
  assert.equal((await core.post("auth/token/create/r", { no_parent: true }, creator)).auth.orphan, true);
  const rejects = async (path: string, body = {}) =>
    /token_bound_cidrs/.test((await core.post(path, body)).errors.join());
  const path = "auth/token/create";
  assert.deepEqual(
    [await rejects(`${path}/r`), await rejects(`${path}/r`, { ttl: "1h" }), await rejects(path)],
    [true, false, false],
  );
});

test("an empty token_bound_cidrs does not silently replace bound_cidrs", async () => {
  const core = await revokeCore();
  const { errors } = await core.post("auth/token/roles/r", {
    token_bound_cidrs: [],
    bound_cidrs: ["10.0.0.0/8"],
  });
  assert.match(errors.join(), /send only token_bound_cidrs/);
});
