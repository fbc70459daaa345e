import assert from "node:assert/strict";
import { test } from "node:test";
import { Forwarder } from "#apps/server/request/forwarding/forwarder.ts";
import { RelayedResponse } from "#cluster/forwarding/outcome.ts";
import type { Request } from "#sdk/logical/request.ts";
import { aForwardingNode } from "#test/forwarding/a-forwarding-node.ts";
import { aRequest } from "#test/forwarding/a-request.ts";

const { wrapTtlSeconds: _, ...request } = aRequest({ operation: "read", path: "sys/storage/raft/snapshot" });
const ARCHIVE = new ReadableStream<Uint8Array>();
const relayed = (status: number, body: object) =>
  new RelayedResponse({
    status,
    contentType: "application/json",
    headers: {},
    body: new TextEncoder().encode(JSON.stringify(body)),
  });

/** A standby whose leader always gives `response`. */
async function ask(more: Partial<Request>, response = relayed(200, { data: { ticket: 7 } })) {
  const seen = { onlyTicket: undefined as unknown, tickets: [] as number[] };
  const forward = async (_: unknown, { parameters }: Request) => {
    seen.onlyTicket = parameters.get("only_ticket");
    return response;
  };
  const save = async (ticket: number) => seen.tickets.push(ticket) && ARCHIVE;
  const node = aForwardingNode({ links: { forward }, snapshots: { save } });
  return { result: await new Forwarder(node).handle({ ...request, ...more }), seen };
}

test("only a snapshot that is read unwrapped is made here", async () => {
  for (const more of [
    { operation: "update" },
    { path: "sys/storage/raft/configuration" },
    { wrapTtlSeconds: 60 },
  ] as const)
    assert.deepEqual((await ask(more)).seen, { onlyTicket: undefined, tickets: [] });
});

test("the leader is asked for the ticket under which this node's data are saved", async () => {
  const { result, seen } = await ask({});
  assert.deepEqual(seen, { onlyTicket: "true", tickets: [7] });
  assert.ok("response" in result && result.response?.raw?.body === ARCHIVE);
});

test("the leader's rejection is passed on, and nothing is saved", async () => {
  const rejection = relayed(403, { errors: ["permission denied"] });
  const { result, seen } = await ask({}, rejection);
  assert.deepEqual([result, seen.tickets], [rejection, []]);
});
