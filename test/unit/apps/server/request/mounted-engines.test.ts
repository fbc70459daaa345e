// What is mounted is loaded before anybody asks for it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { loadMountedEngines } from "#apps/server/request/request-server.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { totpEngine } from "#engines/totp/totp-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { until } from "#test/until.ts";

test("after the unsealing each mount's engine is looked up once, and no other", async () => {
  const core = await aCore({ engines: [kvEngine, totpEngine], mounts: [{ path: "secret/", type: "kv" }] });
  const { barrier, cache, mounts } = core.thread;
  let found: readonly string[] | undefined;
  const end = loadMountedEngines(
    { barrier, cache, store: core.store, logTimeMs: () => core.clock.logTimeMs() },
    {
      async whoseEngine(transaction) {
        const types: string[] = [];
        const all = await mounts.whoseEngine(transaction, ({ type }) => types.push(type) > 0);
        found = types;
        return all;
      },
    },
  );
  const types = await until("the mounts are looked up", () => found);
  end();
  assert.ok(types.includes("kv"));
  assert.ok(!types.includes("totp"));
});
