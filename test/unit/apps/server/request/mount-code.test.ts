import assert from "node:assert/strict";
import { registerHooks } from "node:module";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { mountCode, withMountCode } from "#apps/server/request/mount-code.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";

for (const [type, loadCode] of Object.entries(mountCode))
  test(`an existing ${type} mount needs no file that an upgrade may have replaced`, async (t) => {
    withMountCode({ kind: "secret", type, load: () => ({}) as AnyEngine }).load();
    await nextTurn();
    const hooks = registerHooks({ load: (url) => assert.fail(`${url} was replaced`) });
    t.after(() => hooks.deregister());
    await assert.doesNotReject(loadCode());
  });

test("the code of a KMIP mount can start its first listener", async () => {
  assert.equal(typeof (await mountCode.kmip()).kmipListener, "function");
});
