// Readers see a batch in the store before its applied index is published.
import assert from "node:assert/strict";
import { test } from "node:test";
import { defineEngine } from "#sdk/logical/engine.ts";
import { definePath, reads, writes } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";

for (const firstRead of ["get", "list"])
  test(`a ${firstRead} and a later read see one state while a batch is being applied`, async () => {
    const [hasRead, wasWritten] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const pair = definePath<null>()({
      pattern: "pair",
      summary: "Two records that are written together.",
      operations: {
        update: writes((_mount, { storage }) => {
          for (const key of ["a", "b"]) storage.put(key, Uint8Array.of(1));
        }),
        read: reads(async (_mount, { storage }) => {
          const a = firstRead === "get" ? storage.has("a") : (await storage.list("")).includes("a");
          hasRead.resolve();
          await wasWritten.promise;
          return { data: { a, b: storage.has("b") } };
        }),
      },
    });
    const engine = defineEngine<null>({ type: "pair", kind: "secret", open: () => null, paths: [pair] });
    const core = await aCore({ engines: [engine], mounts: [{ path: "p/", type: "pair" }] });
    const { status } = core.node;
    const before = status.get("appliedIndex");
    const reading = core.get("p/pair");
    await hasRead.promise;
    await core.post("p/pair");
    status.set("appliedIndex", before);
    status.set("applying", 1);
    wasWritten.resolve();
    assert.deepEqual((await reading).data, { a: true, b: true });
  });
