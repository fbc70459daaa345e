// The size limit of one write.
import assert from "node:assert/strict";
import { test } from "node:test";
import { MessageChannel } from "node:worker_threads";
import { RequestProposals } from "#apps/server/links/proposal-channel.ts";
import { usableEntryBytes } from "#apps/server/main/thread-data.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";

const MIB = 1024 * 1024;
const ID = { origin: 1, sequence: 1, sentAtMs: 0 };

for (const [what, maxEntryBytes, extraBytes, bytes, expected] of [
  ["above max_entry_size", MIB, undefined, MIB, "too_large"],
  ["within its extra bytes", MIB, MIB, 1.5 * MIB, "sent"],
  ["above its extra bytes", MIB, MIB, 2 * MIB, "too_large"],
  ["above 4 MiB with any extra bytes", MIB, 64 * MIB, 4 * MIB, "too_large"],
  ["above 4 MiB and within max_entry_size", 6 * MIB, 1, 5 * MIB, "sent"],
] as const) {
  test(`a write ${what} is ${expected === "sent" ? "proposed" : "rejected"}`, async (t) => {
    const { port1, port2 } = new MessageChannel();
    t.after(() => port1.close());
    const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
    const proposals = new RequestProposals({ port: port1, status, maxEntryBytes });
    const writes = [{ key: "a", value: new Uint8Array(bytes) }];
    const outcome = await Promise.race([
      proposals.propose({ epoch: 1, checks: [], writes, id: ID, extraBytes }).catch(({ code }) => code),
      new Promise((resolve) => port2.once("message", () => resolve("sent"))),
    ]);
    assert.equal(outcome, expected);
  });
}

test("max_entry_size cannot exceed the largest entry of the Raft log", () => {
  assert.equal(usableEntryBytes({ maxEntryBytes: 32 * MIB }), 8 * MIB);
});
