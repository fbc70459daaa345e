import assert from "node:assert/strict";
import { test } from "node:test";
import { mountKey, mountRecord } from "#core/state/mount-entry.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { aCore } from "#test/core-harness/a-core.ts";

const engine = defineEngine<object>({ type: "plain", kind: "secret", paths: [], open: () => ({}) });

async function anOpenMount() {
  const { thread } = await aCore({ engines: [engine], mounts: [{ path: "a/", type: "plain" }] });
  const find = () => thread.router.findMount("root", "a/")?.instance ?? assert.fail("no mount");
  return { cache: thread.cache, find, first: find() };
}

test("an engine stays open when the cache evicts its mount's record", async () => {
  const { cache, find, first } = await anOpenMount();
  for (let at = 0; at < 65_536; at++) cache.read(mountRecord, mountKey("root", `${at}/`));
  const { misses } = cache.tally;
  assert.equal(find(), first);
  assert.ok(cache.tally.misses > misses);
});

test("an engine is reopened after the cache is cleared, as by a seal", async () => {
  const { cache, find, first } = await anOpenMount();
  cache.clear();
  assert.notEqual(find(), first);
});

test("a removed mount's connections are closed without another request to its path", async (t) => {
  const connected = defineEngine<MountContext>({
    type: "plain",
    kind: "secret",
    paths: [],
    open: (context) => context,
  });
  const { thread, node } = await aCore({ engines: [connected], mounts: [{ path: "a/", type: "plain" }] });
  const { instance } = thread.router.findMount("root", "a/") ?? assert.fail("no mount");
  const close = t.mock.method((instance as MountContext).egress, "close");
  await node.turns.during(thread.transactor.run((one) => one.delete(mountKey("root", "a/"))));
  thread.cache.refresh();
  assert.equal(close.mock.callCount(), 1);
});
