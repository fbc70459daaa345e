import assert from "node:assert/strict";
import { test } from "node:test";
import { CrashReports } from "#cluster/forwarding/crash-reports.ts";
import { ForwardError } from "#cluster/forwarding/outcome.ts";
import type { Request } from "#sdk/logical/request.ts";
import { InterruptedAfterUse } from "#sdk/logical/request-progress.ts";
import { response, SELF, World } from "./node-world.ts";

const LOSSES: Record<string, [Partial<Request>, Error]> = {
  "a read": [{ operation: "read" }, new ForwardError("unknown", "broke")],
  "an uncommitted write": [{ operation: "update" }, new ForwardError("not-committed", "broke")],
  "a write that has used its token": [
    { operation: "update" },
    new InterruptedAfterUse(Uint8Array.of(1), "broke"),
  ],
  "an ACME request": [
    { operation: "update", path: "pki/acme/new-order" },
    new ForwardError("unknown", "broke"),
  ],
};

/** The first `losses` leaders, from node 2 on, fail the request and are replaced. */
function failing(losses: number, error: Error, before: (world: World, id: number) => void = () => {}): World {
  const world = new World();
  world.leader = { id: 2, apiAddress: "" };
  world.forward = () => {
    if (world.forwarded.length > losses) return response;
    const id = world.leader?.id ?? 0;
    before(world, id);
    world.leader = { id: id + 1, apiAddress: "" };
    throw error;
  };
  return world;
}

const REFUSED = { code: "outcome_unknown", message: /was not resent/ };

for (const [name, [request, error]] of Object.entries(LOSSES)) {
  test(`${name} survives one lost leader`, async () => {
    assert.equal(await failing(1, error).handle(request), response);
  });

  test(`${name} reaches no third leader`, async () => {
    const world = failing(9, error);
    await assert.rejects(async () => world.handle(request), REFUSED);
    assert.deepEqual(world.forwarded, [2, 3]);
  });

  test(`${name} is not resent after its leader has reported a crash`, async () => {
    const world = failing(1, error, ({ crashes }, id) => crashes.add(id));
    await assert.rejects(async () => world.handle(request), REFUSED);
    assert.deepEqual(world.forwarded, [2]);
  });
}

const BROKE = new ForwardError("not-committed", "broke");

test("a crash of another node, or an earlier one of the leader, prevents no resend", async () => {
  const world = failing(1, BROKE, ({ crashes }) => crashes.add(7));
  world.crashes.add(2);
  assert.equal(await world.handle(), response);
});

test("a leader that declines a request and crashes may have crashed on it", async () => {
  const declined = new ForwardError("not-executed", "declined", response);
  await assert.rejects(
    async () => failing(1, declined, ({ crashes }, id) => crashes.add(id)).handle(),
    REFUSED,
  );
});

test("a request that never reached the crashed leader is sent to the next", async () => {
  const unsent = new ForwardError("not-executed", "refused");
  assert.equal(await failing(1, unsent, ({ crashes }, id) => crashes.add(id)).handle(), response);
});

test("leaders that respond while they are deposed do not count as lost", async () => {
  assert.equal(await failing(2, new ForwardError("not-committed", "deposed", response)).handle(), response);
});

test("a node that is exiting passes no request on", async () => {
  const world = failing(0, BROKE);
  world.crashes.add(SELF);
  await assert.rejects(async () => world.handle(), REFUSED);
  assert.deepEqual(world.forwarded, []);
});

test("a watch sees a report after the ring has wrapped", () => {
  const crashes = new CrashReports(CrashReports.memory());
  for (let report = 0; report < 100; report++) crashes.add(2);
  const hasCrashed = crashes.watch(2);
  assert.equal(hasCrashed(), false);
  crashes.add(2);
  assert.equal(hasCrashed(), true);
});
