import assert from "node:assert/strict";
import { test } from "node:test";
import { JobPostponed } from "#core/state/job-record.ts";
import { tokenKey } from "#core/state/token-entry.ts";
import type { Transaction } from "#core/state/transaction.ts";
import type { Proposal } from "#storage/consensus.ts";
import { MAX_EXTRA_BYTES } from "#storage/consensus.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { childOf } from "./stage/child-of.ts";
import { loginEngine } from "./stage/login-engine.ts";
import { isGood, revokeCore, tokenRecords } from "./stage/revoke-core.ts";
import { finishJobs, nameOf, principalOf, rewrite, transact } from "./stage/token-state.ts";
import { aTree } from "./stage/token-trees.ts";

async function aTeam() {
  const core = await aCore({
    namespaces: ["team/"],
    engines: [loginEngine({ ann: {} })],
    mounts: [{ path: "auth/open/", type: "open" }],
    policies: { default: { "auth/token/create": ["create", "update"] } },
  });
  const { tokens, mounts } = core.thread;
  const uuid = mounts.at("team", "auth/open/")?.uuid ?? "";
  const issue = async (path: string, parent: string | null = null): Promise<string> =>
    (await core.post(path, {}, parent)).auth.client_token;
  const steps = {
    "an auth mount": (one: Transaction) => tokens.mountLogins.removeSome(one, "team", uuid),
    "a namespace": (one: Transaction) => tokens.revokeSomeOf(one, "team"),
  };
  return { core, issue, steps };
}

for (const what of ["an auth mount", "a namespace"] as const)
  test(`removing ${what} revokes only its tokens, and waits for their descendants`, async () => {
    const { core, issue, steps } = await aTeam();
    const other = await issue("auth/open/login/ann");
    const before = tokenRecords(core);
    const parent = await issue("team/auth/open/login/ann");
    const child = await issue("team/auth/token/create", parent);
    assert.equal(await transact(core, steps[what]), false);
    assert.deepEqual(await Promise.all([parent, child, other].map((id) => isGood(core, id))), [
      false,
      false,
      true,
    ]);
    await assert.rejects(transact(core, steps[what]), JobPostponed);
    await finishJobs(core);
    assert.equal(await transact(core, steps[what]), true);
    assert.equal(tokenRecords(core), before);
  });

test("a dangling login index does not block the removal of an auth mount", async () => {
  const { core, issue, steps } = await aTeam();
  const token = await issue("team/auth/open/login/ann");
  await transact(core, (transaction) => transaction.delete(tokenKey(nameOf(core, token))));
  const step = () => transact(core, steps["an auth mount"]);
  assert.deepEqual([await step(), await step()], [false, true]);
});

test("revocation by stored name reports whether the token existed", async () => {
  const core = await aCore();
  const token = await childOf(core);
  const revoke = () => transact(core, (one) => core.thread.tokens.revokeByName(one, nameOf(core, token)));
  assert.deepEqual([await revoke(), await isGood(core, token), await revoke()], [true, false, false]);
});

test("revoke-orphan does not detach the child of another token through a stale index", async () => {
  const core = await revokeCore();
  const parent = await childOf(core);
  const token = await childOf(core, {}, parent);
  await rewrite(core, token, { parent: nameOf(core, core.rootToken) });
  core.startLeaderTasks();
  assert.equal((await core.post("auth/token/revoke-orphan", { token: parent })).status, 204);
  await core.stopLeaderTasks();
  assert.equal((await core.post("auth/token/lookup", { token })).data.orphan, false);
  assert.deepEqual(
    core.store.allKeys().filter((key) => key.includes(nameOf(core, parent))),
    [],
  );
});

test("a cubbyhole whose keys do not fit into one transaction is deleted completely", async () => {
  const core = await revokeCore();
  const token = await childOf(core, { policies: ["a"] });
  const secrets = () => core.store.allKeys("logical/").filter((key) => key.endsWith("x".repeat(100)));
  for (let at = 0; at < 20; at++) await core.post(`cubbyhole/${at}${"x".repeat(16_000)}`, { a: 1 }, token);
  assert.equal(secrets().length, 20);
  await transact(core, (one) => core.thread.tokens.revokeByName(one, nameOf(core, token)));
  await finishJobs(core);
  assert.equal(secrets().length, 0);
});

test("revoke-orphan also deletes a cubbyhole that needs several transactions", async () => {
  const core = await revokeCore();
  const before = tokenRecords(core);
  const token = await childOf(core, { policies: ["a"] });
  for (let at = 0; at < 20; at++) await core.post(`cubbyhole/${at}${"x".repeat(16_000)}`, { a: 1 }, token);
  await revokeFully(core, "revoke-orphan", token);
  assert.deepEqual(
    [core.store.allKeys().filter((key) => key.endsWith("xxxxxxxx")).length, tokenRecords(core)],
    [0, before],
  );
});

async function revokeFully(core: TestCore, path: string, token: string): Promise<void> {
  core.startLeaderTasks();
  const { status } = await core.post(`auth/token/${path}`, { token });
  await core.stopLeaderTasks();
  assert.equal(status, 204);
}

const tokensIn = ({ writes }: Proposal): number =>
  writes.filter(({ key }) => key.startsWith(tokenKey(""))).length;

test("each step of a long chain's revocation has at most 100 tokens, and may exceed the entry size", async () => {
  const core = await revokeCore();
  const { root } = await aTree(core, Array(104).fill(1));
  const steps: Proposal[] = [];
  core.consensus.intercept((proposal) => void (tokensIn(proposal) > 0 && steps.push(proposal)));
  await revokeFully(core, "revoke", root);
  assert.ok(Math.max(...steps.map(tokensIn)) <= 100);
  assert.deepEqual(new Set(steps.map(({ extraBytes }) => extraBytes)), new Set([MAX_EXTRA_BYTES]));
});

test("a revocation completes although each of its large steps conflicts", async () => {
  const core = await revokeCore();
  const { root } = await aTree(core, [15]);
  core.consensus.intercept((proposal) =>
    tokensIn(proposal) > 11 ? { kind: "conflict", key: "a" } : undefined,
  );
  await revokeFully(core, "revoke-orphan", root);
});

test("the end of a last use does not revoke a new token with the same ID", async () => {
  const core = await revokeCore();
  const token = await childOf(core, { id: "custom", num_uses: 1 });
  const former = principalOf(core, token);
  await revokeFully(core, "revoke", token);
  await childOf(core, { id: "custom" });
  await core.node.turns.during(core.thread.tokens.retire(former));
  assert.equal(await isGood(core, token), true);
});

test("the end of a last use leaves a token to the revocation that is in progress", async () => {
  const core = await revokeCore();
  const token = await childOf(core, { num_uses: 1 });
  const principal = principalOf(core, token);
  await rewrite(core, token, { revoking: "orphans" });
  const proposals: Proposal[] = [];
  core.consensus.intercept((proposal) => void proposals.push(proposal));
  await core.node.turns.during(core.thread.tokens.retire(principal));
  assert.equal(proposals.length, 0);
});
