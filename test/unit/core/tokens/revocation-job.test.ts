// Token trees that are too large for one proposal, concurrent creation of children, and crashes in between.
import assert from "node:assert/strict";
import { test } from "node:test";
import { jobKey } from "#core/state/job-record.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { childOf } from "./stage/child-of.ts";
import { isGood, revoke, revokeCore, tokenRecords } from "./stage/revoke-core.ts";
import { aTree, wideTree } from "./stage/token-trees.ts";

test("a large tree is shut at once and goes as a job; the response waits for it", async () => {
  const core = await revokeCore();
  const before = tokenRecords(core);
  const { root, all } = await wideTree(core, 250);
  core.startLeaderTasks();
  const response = revoke(core, root);
  await core.until(() => core.store.allKeys("job/").length === 1, "the job is recorded");
  assert.equal((await core.get("auth/token/lookup-self", root)).status, 403);
  assert.equal((await response).status, 204);
  assert.equal(core.store.allKeys("job/").length, 0);
  assert.equal(tokenRecords(core), before);
  for (const token of all.slice(0, 20)) assert.equal(await isGood(core, token), false);
  await core.stopLeaderTasks();
});

test("a chain of a thousand goes too", async () => {
  const core = await revokeCore();
  const before = tokenRecords(core);
  const { root } = await aTree(core, new Array(1000).fill(1));
  core.startLeaderTasks();
  assert.equal((await revoke(core, root)).status, 204);
  assert.equal(tokenRecords(core), before);
  await core.stopLeaderTasks();
});

test("when the tree outlives the response's patience, the response says that it goes on", async () => {
  const core = await revokeCore();
  const { root } = await wideTree(core, 250);
  const { status, warnings } = await revoke(core, root);
  assert.equal(status, 202);
  assert.match(warnings[0] ?? "", /continues in the background/);
  assert.equal((await core.get("auth/token/lookup-self", root)).status, 403);
  core.startLeaderTasks();
  assert.equal((await revoke(core, root)).status, 204, "asked again, it waits for the same job");
  await core.stopLeaderTasks();
});

test("kill -9 in the middle of a tree: the next leader finishes it", async () => {
  for (const appliedProposals of [1, 2, 3, 4]) {
    let core = await revokeCore();
    const before = tokenRecords(core);
    const { root, all } = await wideTree(core, 450, [20, 15]);
    core.startLeaderTasks();
    void revoke(core, root);
    let seen = 0;
    core.consensus.intercept(() => {
      if (++seen > appliedProposals) core.consensus.kill();
      return undefined;
    });
    await core.node.turns.halted;
    assert.ok(tokenRecords(core) > before, "killed in the middle");
    assert.equal(core.store.allKeys("job/").length, 1);
    core = await core.restarted();
    assert.equal((await core.get("auth/token/lookup-self", root)).status, 403);
    core.startLeaderTasks();
    await core.until(() => core.store.allKeys("job/").length === 0, "the job is done");
    assert.equal(tokenRecords(core), before);
    for (const token of all.slice(-20)) assert.equal(await isGood(core, token), false);
    await core.stopLeaderTasks();
  }
});

test("two runners at once do the work once", async () => {
  const core = await revokeCore();
  const before = tokenRecords(core);
  const { root } = await wideTree(core, 300);
  const other = core.anotherThread();
  core.startLeaderTasks();
  other.startLeaderTasks();
  assert.equal((await revoke(core, root)).status, 204);
  assert.equal(tokenRecords(core), before);
  assert.deepEqual(core.logger.messages("error"), []);
  await Promise.all([core.stopLeaderTasks(), other.stopLeaderTasks()]);
});

test("no child is made of a parent that is being revoked, and none survives", async () => {
  for (let delay = 0; delay < 12; delay++) {
    const core = await revokeCore();
    const before = tokenRecords(core);
    const threads = [core, core.anotherThread()];
    core.startLeaderTasks();
    const parent = await childOf(core, { policies: ["tok"] });
    const children: string[] = [];
    const make = async (thread: TestCore) => {
      for (;;) {
        const { status, auth } = await thread.post("auth/token/create", {}, parent);
        if (status !== 200) return assert.equal(status, 403);
        children.push(auth.client_token);
      }
    };
    const makers = Array.from({ length: 12 }, (_, at) => make(threads[at % 2] as TestCore));
    await core.until(() => children.length >= delay * 3, "some children are made");
    assert.equal((await revoke(threads[delay % 2] as TestCore, parent)).status, 204);
    await Promise.all(makers);
    for (const child of children) assert.equal(await isGood(core, child), false);
    assert.equal(tokenRecords(core), before);
    await core.stopLeaderTasks();
  }
});

test("a parent that makes children without pause is revoked all the same, in good time", async () => {
  const core = await revokeCore();
  core.startLeaderTasks();
  const parent = await childOf(core, { policies: ["tok"] });
  let isOver = false;
  let made = 0;
  const makers = Array.from({ length: 40 }, async () => {
    while (!isOver) {
      const { status } = await core.post("auth/token/create", {}, parent);
      if (status !== 200) return;
      made++;
    }
  });
  await core.until(() => made > 100, "children are being made");
  const startedMs = core.clock.monotonicMs();
  assert.equal((await revoke(core, parent)).status, 204);
  isOver = true;
  await Promise.all(makers);
  assert.ok(core.clock.monotonicMs() - startedMs < 2000);
  await core.stopLeaderTasks();
});

test("nothing that a token does without pause holds off its end, or that of what it descends from", async () => {
  const deeds = {
    "makes children": (core: TestCore, token: string) => core.post("auth/token/create", {}, token),
    "renews itself": (core: TestCore, token: string) => core.post("auth/token/renew-self", {}, token),
    "fills its cubbyhole": (core: TestCore, token: string) => core.post("cubbyhole/a", { x: 1 }, token),
    "spends its uses": (core: TestCore, token: string) => core.get("auth/token/lookup-self", token),
  };
  for (const [what, deed] of Object.entries(deeds)) {
    for (const depth of [1, 3]) {
      const core = await revokeCore();
      const before = tokenRecords(core);
      core.startLeaderTasks();
      const uses = { num_uses: what === "spends its uses" ? 1_000_000 : 0 };
      const ancestors: string[] = [];
      while (ancestors.length < depth - 1) {
        ancestors.push(await childOf(core, { policies: ["tok"] }, ancestors.at(-1)));
      }
      const token = await childOf(core, { policies: ["tok"], ...uses }, ancestors.at(-1));
      let done = 0;
      const hands = Array.from({ length: 8 }, async () => {
        while ((await deed(core, token)).status < 300) done++;
      });
      await core.until(() => done > 50, `it ${what}`);
      const startedMs = core.clock.monotonicMs();
      assert.equal((await revoke(core, ancestors[0] ?? token)).status, 204);
      await Promise.all(hands);
      assert.ok(core.clock.monotonicMs() - startedMs < 1000, `${what}, ${depth} deep`);
      assert.equal(tokenRecords(core), before);
      await core.stopLeaderTasks();
    }
  }
});

test("a line in which the youngest makes the next one is caught up with", async () => {
  const core = await revokeCore();
  const before = tokenRecords(core);
  core.startLeaderTasks();
  const top = await childOf(core, { policies: ["tok"] });
  let made = 0;
  const lines = Array.from({ length: 4 }, async () => {
    for (let youngest = top; ; made++) {
      const { status, auth } = await core.post("auth/token/create", {}, youngest);
      if (status !== 200) return assert.equal(status, 403);
      youngest = auth.client_token;
    }
  });
  await core.until(() => made > 400, "the lines are long");
  assert.equal((await revoke(core, top)).status, 204);
  await Promise.all(lines);
  assert.equal(tokenRecords(core), before);
  await core.stopLeaderTasks();
});

test("a job that meets trouble is tried again", async () => {
  const core = await revokeCore();
  const { root } = await wideTree(core, 250);
  core.startLeaderTasks();
  const response = revoke(core, root);
  await core.until(() => core.store.allKeys(jobKey("")).length === 1, "the job is recorded");
  core.consensus.rejectNext(4, { kind: "busy", reason: "queues are full" });
  assert.equal((await response).status, 204);
  assert.ok(core.logger.messages("warn").includes("a job failed; will retry"));
  await core.stopLeaderTasks();
});

test("a large set of children is orphaned by a job", async () => {
  const core = await revokeCore();
  const { root, all } = await wideTree(core, 230);
  core.startLeaderTasks();
  assert.equal((await core.post("auth/token/revoke-orphan", { token: root })).status, 204);
  assert.equal(await isGood(core, root), false);
  for (const token of all.slice(1)) {
    assert.equal((await core.post("auth/token/lookup", { token })).data.orphan, true);
  }
  await core.stopLeaderTasks();
});
