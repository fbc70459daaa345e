import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { pluginReloadPaths } from "#core/mounts/plugins/reload-paths.ts";
import { type MountEntry, mountKey, mountRecord } from "#core/state/mount-entry.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { type AnyPath, definePath, reads } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

/** An engine that keeps a value in memory and reports how often it was opened. */
function counting(type: string, kind: "secret" | "auth") {
  let opened = 0;
  const path = definePath<number>()({
    pattern: "opened",
    summary: "Which opening this is.",
    operations: { read: reads((nth) => ({ data: { nth } })) },
  });
  return defineEngine<number>({ type, kind, paths: [path], open: () => ++opened });
}

async function aServer(more: readonly string[] = []): Promise<TestCore> {
  const paths: AnyPath<unknown>[] = [];
  const system = { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined } as const;
  const core = await aCore({
    engines: [system, counting("notes", "secret"), counting("people", "auth")],
    mounts: [
      { path: "sys/", type: "system" },
      { path: "notes/", type: "notes" },
      { path: "auth/people/", type: "people" },
      ...more.map((path) => ({ path, type: "notes" })),
    ],
  });
  paths.push(...pluginReloadPaths({ ...core.thread, start: () => assert.fail("no plugin") }));
  return core;
}

const opened = async (core: TestCore, mount: string) => (await core.get(`${mount}/opened`)).data.nth;

for (const [what, path, body, status] of [
  ["a mount", "backend", { mounts: ["notes/"] }, 200],
  ["a mount without its slash, and an auth mount", "backend", { mounts: "notes,auth/people" }, 200],
  ["a mount that is named twice", "backend", { mounts: ["notes", "/notes/"] }, 200],
  ["a plugin's mounts", "backend", { plugin: "notes", scope: "global" }, 202],
  ["a plugin's mounts by type", "secret/notes", {}, 200],
  ["a plugin's mounts of any type", "unknown/notes", {}, 200],
] as const) {
  test(`${what}: opened again, without what the engine remembered`, async () => {
    const core = await aServer();
    assert.equal(await opened(core, "notes"), 1);
    assert.equal(await opened(core, "notes"), 1);
    const response = await core.post(`sys/plugins/reload/${path}`, body);
    assert.equal(response.status, status);
    assert.match(response.data.reload_id, /^[0-9a-f-]{36}$/);
    assert.equal(await opened(core, "notes"), 2);
  });
}

test("a reload of many mounts reaches each of them in several commits", async () => {
  const paths = Array.from({ length: 600 }, (_, index) => `${"n".repeat(480)}${index}/`);
  const core = await aServer(paths);
  const { cache } = core.thread;
  const versions = () => paths.map((path) => cache.read(mountRecord, mountKey(ROOT_NAMESPACE, path)).version);
  const before = Math.max(...versions());
  await core.post("sys/plugins/reload/secret/notes");
  cache.refresh();
  assert.equal(Math.min(...versions()), before + 1);
  assert.ok(Math.max(...versions()) > before + 1);
});

test("omitted settings are unchanged", async () => {
  const core = await aServer();
  assert.equal(await opened(core, "auth/people"), 1);
  await core.post("sys/plugins/reload/backend", { plugin: "notes" });
  await core.post("sys/plugins/reload/auth/notes");
  assert.equal(await opened(core, "auth/people"), 1);
});

for (const [body, error] of [
  [{}, "plugin or mounts must be provided"],
  [{ plugin: "notes", mounts: ["notes"] }, "plugin and mounts cannot be set at the same time"],
  [{ mounts: ["notes", "gone"] }, 'cannot fetch mount entry on "gone"'],
  [{ plugin: "notes", scope: "local" }, "reload scope must be omitted or 'global'"],
] as const) {
  test(`rejected: ${error}`, async () => {
    const core = await aServer();
    const { status, errors } = await core.post("sys/plugins/reload/backend", body);
    assert.deepEqual([status, errors], [400, [error]]);
  });
}

/** Commits `change` while a reload lists the mounts. @returns the mount after the reload */
async function reloadDuring(
  t: TestContext,
  core: TestCore,
  change: (transaction: Transaction, entry: MountEntry) => void,
): Promise<MountEntry | undefined> {
  const { mounts, transactor, cache } = core.thread;
  const current = () => mounts.at(ROOT_NAMESPACE, "auth/people/");
  t.mock.method(mounts, "ofPlugins").mock.mockImplementationOnce(async () => {
    await transactor.run((transaction) => change(transaction, current() ?? assert.fail("not mounted")));
    cache.refresh();
    return [];
  });
  assert.equal((await core.post("sys/plugins/reload/auth/people")).status, 200);
  cache.refresh();
  return current();
}

test("a reload does not undo a concurrent disable", async (t) => {
  const core = await aServer();
  const after = await reloadDuring(t, core, (transaction, entry) =>
    core.thread.mounts.remove(transaction, ROOT_NAMESPACE, entry),
  );
  assert.equal(after, undefined);
});

test("a reload keeps a concurrent tune", async (t) => {
  const core = await aServer();
  const after = await reloadDuring(t, core, (transaction, entry) =>
    core.thread.mounts.change(transaction, ROOT_NAMESPACE, { ...entry, description: "tuned" }),
  );
  assert.equal(after?.description, "tuned");
});
