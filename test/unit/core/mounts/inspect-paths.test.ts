import assert from "node:assert/strict";
import { test } from "node:test";
import { inspectPaths } from "#core/mounts/inspect-paths.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";

for (const isOn of [true, false]) {
  test(`the tables of mounts are ${isOn ? "shown where" : "hidden unless"} the configuration wants it`, async () => {
    const paths: AnyPath<unknown>[] = [];
    const system = { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined } as const;
    const core = await aCore({ engines: [system], mounts: [{ path: "sys/", type: "system" }] });
    paths.push(...inspectPaths(core.thread.mounts, isOn));
    assert.equal((await core.get("sys/internal/inspect/router/root")).status, isOn ? 200 : 400);
  });
}
