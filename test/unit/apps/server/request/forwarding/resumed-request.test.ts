// The leader steps down after a request has consumed a use of its token.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ForwardError, RelayedResponse } from "#cluster/forwarding/outcome.ts";
import { InterruptedAfterUse } from "#sdk/logical/request-progress.ts";
import { response, THERE, World } from "./node-world.ts";

function interruptedOnce(world: World): void {
  world.leading = true;
  world.serve = () => {
    world.leading = false;
    throw new InterruptedAfterUse(Uint8Array.of(7), "this node is no longer the leader");
  };
}

test("a request that has consumed a token use is resumed with it", async () => {
  const world = new World();
  interruptedOnce(world);
  world.changes = [[100, { leading: true, serve: () => "here" }]];
  assert.equal(await world.handle(), "here");
  assert.deepEqual(
    world.served.map(({ consumedUse }) => consumedUse),
    [undefined, Uint8Array.of(7)],
  );
});

for (const [what, leader] of [
  ["no leader is elected", undefined],
  ["the leader is unreachable", THERE],
] as const)
  test(`a client is not invited to repeat a request that has consumed a token use if ${what}`, async () => {
    const world = new World();
    interruptedOnce(world);
    world.leader = leader;
    world.forward = () => {
      throw new ForwardError("not-executed", "refused");
    };
    await assert.rejects(async () => world.handle(), { code: "outcome_unknown" });
  });

test("a resumed request does not relay an invitation to repeat it", async () => {
  const world = new World();
  interruptedOnce(world);
  world.leader = THERE;
  world.forward = () => new RelayedResponse({ ...response, status: 429, headers: { "Retry-After": "1" } });
  await assert.rejects(async () => world.handle(), { code: "outcome_unknown" });
});
