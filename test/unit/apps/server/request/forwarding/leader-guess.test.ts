import assert from "node:assert/strict";
import { test } from "node:test";
import { Forwarder } from "#apps/server/request/forwarding/forwarder.ts";
import { LeaderGuess } from "#cluster/forwarding/leader-guess.ts";
import { ForwardError, type Leader, RelayedResponse } from "#cluster/forwarding/outcome.ts";
import { aForwardingNode } from "#test/forwarding/a-forwarding-node.ts";
import { aRequest } from "#test/forwarding/a-request.ts";

const response = new RelayedResponse({ status: 204, contentType: undefined, headers: {}, body: undefined });

/** A node that hears no leader, while member `leader` leads. */
function aLostNode(leader: number | undefined) {
  let nowMs = 0;
  const offers: [member: number, atMs: number][] = [];
  const candidates = () => [2, 3].map((id) => ({ id, apiAddress: "https://other:8200" }));
  const guess = new LeaderGuess({ isLost: () => true, candidates, nowMs: () => nowMs });
  const forward = async ({ id, isGuess }: Leader) => {
    assert.equal(isGuess, true, "the sender must know that this member may not lead");
    offers.push([id, nowMs]);
    if (id === leader) return response;
    throw new ForwardError("not-executed", "not the leader");
  };
  const thread = { clock: { monotonicMs: () => nowMs }, pause: async (ms: number) => (nowMs += ms) };
  const node = new Forwarder(aForwardingNode({ thread, links: { leader: undefined, guess, forward } }));
  return { offers, handle: async () => node.handle(aRequest()) };
}

test("a node that hears no leader finds it after the time of an election, and stays with it", async () => {
  const { offers, handle } = aLostNode(3);
  assert.deepEqual([await handle(), await handle()], [response, response]);
  assert.deepEqual(offers, [
    [2, 1500],
    [3, 1600],
    [3, 1600],
  ]);
});

test("without any leader, a request fails after a few offers and is not redirected", async () => {
  const { offers, handle } = aLostNode(undefined);
  await assert.rejects(handle(), { code: "no_leader" });
  assert.deepEqual(
    offers.map(([member]) => member),
    [2, 3, 2, 3, 2, 3],
  );
});
