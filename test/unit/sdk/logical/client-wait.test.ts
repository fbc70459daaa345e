// The writes of a request are proposed only while its client waits.
import assert from "node:assert/strict";
import { test } from "node:test";
import { defineEngine } from "#sdk/logical/engine.ts";
import { definePath, writes } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { asRequest } from "#test/core-harness/test-request.ts";

/** Writes one record. Its client disconnects when `duringRun` says so. */
const diaryThat = (duringRun: () => void) =>
  defineEngine<null>({
    type: "diary",
    kind: "secret",
    open: () => null,
    paths: [
      definePath<null>()({
        pattern: "entry",
        summary: "An entry.",
        operations: {
          update: writes<null, Record<never, never>>(async (_engine, { storage }) => {
            storage.put("entry", new Uint8Array(1));
            duringRun();
          }),
        },
      }),
    ],
  });

for (const moment of ["before it ran", "while it ran"]) {
  test(`a client that went ${moment} has written nothing`, async () => {
    let remainingMs = moment === "before it ran" ? 0 : 1000;
    let runs = 0;
    const diary = diaryThat(() => {
      runs++;
      remainingMs = 0;
    });
    const core = await aCore({ engines: [diary], mounts: [{ path: "diary/", type: "diary" }] });
    const before = core.store.allKeys().length;
    const request = asRequest({ method: "POST", path: "diary/entry" }, core.rootToken);
    request.remainingMs = () => remainingMs;
    await assert.rejects(async () => core.thread.pipeline.handle(request), { code: "not_executed" });
    assert.deepEqual([core.consensus.pending, core.store.allKeys().length], [0, before]);
    assert.equal(runs, moment === "before it ran" ? 0 : 1);
  });
}
