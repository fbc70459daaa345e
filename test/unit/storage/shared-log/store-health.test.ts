import assert from "node:assert/strict";
import { test } from "node:test";
import { UncertainWriteError } from "#storage/shared-log/confirmed-writes.ts";
import type { StoreFault } from "#storage/shared-log/shared-store.ts";
import { rejectionFor, StoreHealth } from "#storage/shared-log/store-health.ts";
import { recordingLogger } from "#test/recording-logger.ts";

test("a read ends an outage, only a write ends other faults, and each change is reported once", () => {
  for (const [events, expected] of [
    ["read write", []],
    ["unreachable unreachable read", ["is unreachable", undefined]],
    ["full full unreachable read", ["is full"]],
    ["unreachable refusing write write", ["is unreachable", "rejects requests", undefined]],
  ] as const) {
    const reported: (string | undefined)[] = [];
    const logger = recordingLogger();
    const health = new StoreHealth({
      type: "s3",
      faultOf: (error) => (error as Error).message as StoreFault,
      onFault: (fault) => reported.push(rejectionFor("s3", fault)?.match(/storage s3 (.*?),/)?.[1]),
      logger,
    });
    for (const event of events.split(" ")) {
      if (event === "read") health.responded();
      else if (event === "write") health.written();
      else health.failed(new UncertainWriteError("timeout", { cause: new Error(event) }));
    }
    assert.deepEqual([reported, logger.lines.length], [expected, expected.length], events);
    assert.doesNotThrow(() => health.requireWorking());
  }
});
