import assert from "node:assert/strict";
import { test } from "node:test";
import { mountKey, mountRecord } from "#core/state/mount-entry.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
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
