import assert from "node:assert/strict";
import { test } from "node:test";
import { isSnapshotRequest, saveLocalSnapshot } from "#apps/server/request/request-handler.ts";
import { RelayedResponse } from "#cluster/forwarding/outcome.ts";
import type { Request } from "#sdk/logical/request.ts";
import { aRequest } from "#test/forwarding/a-request.ts";

const { wrapTtlSeconds: _, ...request } = aRequest({ operation: "read", path: "sys/storage/raft/snapshot" });
const relayed = (status: number, body: object) =>
  new RelayedResponse({
    status,
    contentType: "application/json",
    headers: {},
    body: new TextEncoder().encode(JSON.stringify(body)),
  });

test("only a snapshot that is read unwrapped is made here", () => {
  assert.equal(isSnapshotRequest(request), true);
  assert.equal(isSnapshotRequest({ ...request, operation: "update" }), false);
  assert.equal(isSnapshotRequest({ ...request, path: "sys/storage/raft/configuration" }), false);
  assert.equal(isSnapshotRequest({ ...request, wrapTtlSeconds: 60 }), false);
});

test("the leader is asked for the ticket under which this node's data are saved", async () => {
  const archive = new ReadableStream<Uint8Array>();
  const asked: Request[] = [];
  const tickets: number[] = [];
  const result = await saveLocalSnapshot(request, {
    forward: async (one) => {
      asked.push(one);
      return relayed(200, { data: { ticket: 7 } });
    },
    save: async (ticket) => {
      tickets.push(ticket);
      return archive;
    },
  });
  assert.deepEqual([asked.length, asked[0]?.parameters.get("only_ticket"), tickets], [1, "true", [7]]);
  assert.ok(!(result instanceof RelayedResponse) && result.response?.raw?.body === archive);
});

test("the leader's rejection is passed on, and nothing is saved", async () => {
  const rejection = relayed(403, { errors: ["permission denied"] });
  const save = () => Promise.reject(new Error("nobody may save"));
  assert.equal(await saveLocalSnapshot(request, { forward: async () => rejection, save }), rejection);
});
