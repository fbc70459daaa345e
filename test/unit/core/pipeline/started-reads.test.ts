// A read's handler can start synchronously and finish later. Dropping it would leave its rejection unhandled,
// which stops the node.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { definePath, reads } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";

test("a read that has started is not repeated when a log entry is applied", async () => {
  let runs = 0;
  const read = reads(async () => {
    runs++;
    // The consensus thread can apply an entry at any time.
    const { status } = core.node;
    status.set("appliedIndex", status.get("appliedIndex") + 1);
    await Promise.resolve();
    return throwInvalid("the handler failed");
  });
  const path = definePath()({}, { pattern: "item", summary: "Fails.", operations: { read } });
  const core = await aCore({
    engines: [{ type: "failing", kind: "secret", paths: [path], open: () => undefined }],
    mounts: [{ path: "failing/", type: "failing" }],
  });
  const { errors } = await core.get("failing/item");
  assert.deepEqual({ errors, runs }, { errors: ["the handler failed"], runs: 1 });
});

test("a read that has started does not wait for an audit device that was just enabled", async () => {
  const audit = { isEnabled: false, request: () => setImmediate(), response() {} };
  const read = reads(() => {
    audit.isEnabled = true;
    return Promise.resolve().then(() => throwInvalid("the handler failed"));
  });
  const path = definePath()({}, { pattern: "item", summary: "Fails.", operations: { read } });
  const core = await aCore({
    engines: [{ type: "failing", kind: "secret", paths: [path], open: () => undefined }],
    mounts: [{ path: "failing/", type: "failing" }],
    audit,
  });
  assert.deepEqual((await core.get("failing/item")).errors, ["the handler failed"]);
});
