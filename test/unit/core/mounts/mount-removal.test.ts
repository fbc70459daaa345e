import assert from "node:assert/strict";
import { test } from "node:test";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

const kv = () => aCore({ engines: [kvEngine], mounts: [{ path: "kv/", type: "kv" }] });

/**
 * An import replaces an empty mount, which can receive a secret until the import's commit.
 * @returns the path at which the mount is kept if it has data
 */
async function removeIfEmpty(core: TestCore): Promise<string> {
  const { mounts, removal, transactor } = core.thread;
  const entry = mounts.at("root", "kv/") ?? assert.fail("there is no mount");
  core.startLeaderTasks();
  const { result: job } = await core.node.turns.during(
    transactor.run((transaction) => removal.beginIfEmpty(transaction, "root", entry)),
  );
  assert.ok(await core.node.turns.during(removal.finished(job)));
  await core.stopLeaderTasks();
  assert.equal(mounts.at("root", "kv/"), undefined);
  return `replaced-${entry.accessor}/`;
}

test("a replaced mount that is still empty is deleted", async () => {
  const core = await kv();
  assert.equal(core.thread.mounts.at("root", await removeIfEmpty(core)), undefined);
});

test("a replaced mount that has received a secret keeps it at another path", async () => {
  const core = await kv();
  await core.post("kv/late", { value: "kept" });
  const path = await removeIfEmpty(core);
  assert.equal((await core.get(`${path}late`)).data.value, "kept");
});

test("after a kill in the middle, the next leader deletes the rest of a disabled mount", async () => {
  let core = await kv();
  const { mounts, removal, transactor } = core.thread;
  const entry = mounts.at("root", "kv/") ?? assert.fail("there is no mount");
  const left = () => core.store.allKeys().filter((key) => key.includes(`/${entry.uuid}/`)).length;
  for (let at = 0; at < 450; at++) await core.post(`kv/${at}`, { at });
  await core.node.turns.during(transactor.run((transaction) => removal.begin(transaction, "root", entry)));
  core.startLeaderTasks();
  await core.until(() => left() < 450, "the first step");
  assert.ok(left() > 0);
  core = await core.restarted();
  core.startLeaderTasks();
  await core.until(() => core.store.allKeys("job/").length === 0, "the job is done");
  assert.equal(left(), 0);
  await core.stopLeaderTasks();
});
