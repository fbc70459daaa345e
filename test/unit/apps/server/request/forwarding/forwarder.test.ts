import assert from "node:assert/strict";
import { test } from "node:test";
import { LEADER_WAIT_MS } from "#apps/server/request/forwarding/resend-limits.ts";
import { ForwardError, Redirection, UploadDeclined } from "#cluster/forwarding/outcome.ts";
import { statusOf } from "#http-api/write-response.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Request } from "#sdk/logical/request.ts";
import { response, THERE, World } from "./node-world.ts";

test("the leader serves at once, without a promise", () => {
  const world = new World();
  world.leading = true;
  assert.equal(world.handle(), "here");
});

test("a request that sealing interrupts reports the seal, not a missing leader", async () => {
  const world = new World();
  world.leading = true;
  world.serve = () => {
    Object.assign(world, { leading: false, sealed: true });
    throw new VaultError("not_executed", "not executed: the barrier was sealed");
  };
  await assert.rejects(async () => world.handle(), { code: "sealed", message: "Vault is sealed" });
  assert.equal(world.nowMs, 0);
});

test("a standby forwards to the leader", async () => {
  const world = new World();
  world.leader = THERE;
  assert.equal(await world.handle(), response);
  assert.deepEqual(world.forwarded, [2]);
});

test("with X-Vault-No-Request-Forwarding the client is sent to the leader", async () => {
  const headers = {
    get: (name: string) => (name === "x-vault-no-request-forwarding" ? "1" : undefined),
    names: () => [],
  };
  const world = new World();
  world.leader = THERE;
  assert.deepEqual(await world.handle({ headers }), new Redirection("https://b:8200"));
  assert.deepEqual(world.forwarded, []);
});

const upload = (...given: string[]) => ({
  path: "sys/storage/raft/snapshot",
  rawBody: (async function* () {})(),
  headers: { get: (name: string) => (given.includes(name) ? "given" : undefined), names: () => given },
});

test("an upload is forwarded only if its path allows that", async () => {
  const world = new World();
  world.leader = THERE;
  assert.equal(await world.handle(upload()), response);
  const other = { ...upload("content-length"), path: "sys/import" };
  assert.deepEqual(await world.handle(other), new Redirection("https://b:8200"));
});

test("an upload that a former leader has begun is not forwarded", async () => {
  const world = new World();
  world.leading = true;
  world.serve = () => {
    [world.leading, world.leader] = [false, THERE];
    throw new VaultError("not_executed", "no longer the leader");
  };
  await assert.rejects(async () => world.handle(upload()), { code: "not_executed" });
});

test("an upload that the leader's version declines is redirected only if its client can send it again", async () => {
  const world = new World();
  world.leader = THERE;
  world.forward = () => {
    throw new UploadDeclined();
  };
  for (const header of ["content-length", "expect"]) {
    assert.deepEqual(await world.handle(upload(header)), new Redirection("https://b:8200"));
  }
  await assert.rejects(async () => world.handle(upload()), {
    code: "invalid_request",
    message: "nothing was restored: send the snapshot to the leader, https://b:8200",
  });
});

test("during an election a request waits, and goes to whoever is elected", async () => {
  const world = new World();
  world.changes = [[700, { leader: THERE }]];
  assert.equal(await world.handle(), response);
  assert.ok(world.nowMs >= 700 && world.nowMs < 800);
});

test("it is served here when this node is elected meanwhile", async () => {
  const world = new World();
  world.changes = [[300, { leading: true }]];
  assert.equal(await world.handle(), "here");
});

test("a request outlasts a slow election, and the new leader's first connection", async () => {
  const world = new World();
  world.changes = [[11_500, { leader: THERE }]];
  world.forward = () => {
    if (world.nowMs < 11_900) throw new ForwardError("not-executed", "refused");
    return response;
  };
  assert.equal(await world.handle(), response);
});

async function waitInVain(world: World, more: Partial<Request> = {}): Promise<number> {
  const startMs = world.nowMs;
  await assert.rejects(async () => world.handle(more), { code: "no_leader" });
  return world.nowMs - startMs;
}

test("once a request has waited for an election in vain, the next ones fail sooner until there is a leader", async () => {
  const world = new World();
  const waits = [await waitInVain(world), await waitInVain(world)];
  world.leader = THERE;
  await world.handle();
  world.leader = undefined;
  assert.deepEqual([...waits, await waitInVain(world)], [12_000, LEADER_WAIT_MS, 12_000]);
});

test("a node's own request does not wait for a slow election", async () => {
  assert.equal(await waitInVain(new World(), { isFromNode: true }), LEADER_WAIT_MS);
});

test("a node that begins to stop responds before it closes its connections", async () => {
  const world = new World();
  world.changes = [[3000, { stopping: true }]];
  assert.ok((await waitInVain(world)) <= 3000 + LEADER_WAIT_MS);
});

test("a leader that cannot be reached for 2 s: the client is sent there", async () => {
  const world = new World();
  world.leader = THERE;
  world.forward = () => {
    throw new ForwardError("not-executed", "refused");
  };
  assert.deepEqual(await world.handle(), new Redirection("https://b:8200"));
  assert.ok(world.forwarded.length > 100);
});

test("if leaders change while none serves, the client gets 503 instead of a redirect", async () => {
  const world = new World();
  world.leader = THERE;
  world.forward = () => {
    throw new ForwardError("not-executed", "refused");
  };
  world.changes = [
    [500, { leader: undefined }],
    [1000, { leader: THERE }],
  ];
  await assert.rejects(async () => world.handle(), { code: "no_leader" });
  assert.equal(statusOf("no_leader"), 503);
});

test("a request that the old leader has not executed goes to the new one", async () => {
  const world = new World();
  world.leader = THERE;
  world.forward = () => {
    if (world.forwarded.length > 1) return response;
    world.leader = { id: 3, apiAddress: "" };
    throw new ForwardError("not-executed", "stepped down");
  };
  assert.equal(await world.handle(), response);
  assert.deepEqual(world.forwarded, [2, 3]);
});

test("a write with an unknown outcome reports that, and is never resent", async () => {
  const world = new World();
  world.leader = THERE;
  world.forward = () => {
    throw new ForwardError("unknown", "the connection broke");
  };
  await assert.rejects(
    async () => world.handle(),
    (error) =>
      error instanceof VaultError &&
      error.code === "outcome_unknown" &&
      error.message === "write outcome unknown: the connection broke",
  );
  assert.equal(world.forwarded.length, 1);
});

test("a repeatable request with an unknown outcome goes to the next leader", async () => {
  for (const leading of [false, true]) {
    const world = new World();
    world.leader = THERE;
    world.leading = leading;
    world.forward = () => {
      if (world.forwarded.at(-1) === 3) return response;
      world.leader = { id: 3, apiAddress: "" };
      throw new ForwardError("unknown", "the connection broke");
    };
    world.serve = () => {
      Object.assign(world, { leading: false });
      throw new VaultError("outcome_unknown", "leadership was lost");
    };
    assert.equal(await world.handle({ path: "pki/acme/new-order" }), response);
    assert.deepEqual(world.forwarded, [2, 3]);
  }
});

for (const [operation, outcome] of [
  ["update", "not-committed"],
  ["read", "unknown"],
] as const) {
  test(`a lost ${operation} without effect goes to the next leader, also after a long wait`, async () => {
    const world = new World();
    world.leader = THERE;
    world.forward = () => {
      if (world.forwarded.length > 1) return response;
      world.nowMs += 3 * LEADER_WAIT_MS;
      throw new ForwardError(outcome, "the connection broke");
    };
    assert.equal(await world.handle({ operation }), response);
  });
}

test("a read that is lost each time gets 503", async () => {
  const world = new World();
  world.leader = THERE;
  world.forward = () => {
    throw new ForwardError("unknown", "the connection broke");
  };
  await assert.rejects(
    async () => world.handle({ operation: "read" }),
    (error) => error instanceof VaultError && error.code === "not_executed",
  );
});

test("a leader that stops leading in the middle of a request hands it on if it surely was not executed", async () => {
  const world = new World();
  world.leading = true;
  world.serve = () => {
    world.leading = false;
    world.leader = THERE;
    throw new VaultError("not_executed", "stepped down");
  };
  assert.equal(await world.handle(), response);
});

const HANDING_OVER = new VaultError("standby", "not executed: this node is no longer the leader");

test("during a transfer of leadership, writes wait for the next leader", async () => {
  const world = new World();
  world.leading = true;
  world.serve = () => {
    throw HANDING_OVER;
  };
  world.changes = [[50, { leading: false, leader: THERE }]];
  assert.equal(await world.handle(), response);
  assert.deepEqual([world.nowMs, world.forwarded], [50, [2]]);
});

test("a leader that fails to hand over serves what has waited", async () => {
  const world = new World();
  world.leading = true;
  world.serve = () => {
    if (world.nowMs < 500) throw HANDING_OVER;
    return "here";
  };
  assert.equal(await world.handle(), "here");
});

test("an upload is read once: a leader that hands over says that it was not executed", async () => {
  const world = new World();
  world.leading = true;
  world.serve = () => {
    throw HANDING_OVER;
  };
  await assert.rejects(async () => world.handle({ rawBody: (async function* () {})() }), HANDING_OVER);
  assert.equal(world.served.length, 1);
});

test("a write that a leader may have executed before it handed over is not sent again", async () => {
  const world = new World();
  world.leading = true;
  world.serve = () => {
    Object.assign(world, { leading: false, leader: THERE });
    throw new VaultError("outcome_unknown", "leadership was lost");
  };
  await assert.rejects(async () => world.handle(), { code: "outcome_unknown" });
  assert.deepEqual([world.served.length, world.forwarded], [1, []]);
});

test("an overloaded leader's rejection is final", () => {
  const world = new World();
  world.leading = true;
  world.serve = () => {
    throw new VaultError("not_executed", "queues are full");
  };
  assert.throws(() => world.handle(), /queues are full/);
});

test("a denial is final, even if the leader has just stepped down", () => {
  const world = new World();
  world.leading = true;
  world.serve = () => {
    world.leading = false;
    throw new VaultError("permission_denied", "permission denied");
  };
  assert.throws(() => world.handle(), /permission denied/);
});

test("a request that waited in the former leader's queue is still sent to the next leader", async () => {
  const world = new World();
  world.leader = THERE;
  world.changes = [[3100, { leader: { id: 3, apiAddress: "" } }]];
  world.forward = () => {
    if (world.forwarded.length > 1) return response;
    Object.assign(world, { nowMs: 3000, leader: undefined });
    throw new ForwardError("not-executed", "stepped down");
  };
  assert.equal(await world.handle(), response);
  assert.deepEqual(world.forwarded, [2, 3]);
});

test("a request that waited in the queue of a leader that steps down still waits for the election", async () => {
  const world = new World();
  world.leader = THERE;
  world.changes = [[20_500, { leader: { id: 3, apiAddress: "" } }]];
  world.forward = () => {
    if (world.forwarded.at(-1) === 3) return response;
    world.nowMs = Math.max(world.nowMs, 20_000);
    throw new ForwardError("not-executed", "stepping down", response);
  };
  assert.equal(await world.handle(), response);
});

test("a leader that always declines slowly does not extend the wait forever", async () => {
  const world = new World();
  world.leader = THERE;
  world.forward = () => {
    world.nowMs += 3000;
    throw new ForwardError("not-executed", "busy", response);
  };
  await world.handle();
  assert.equal(world.forwarded.length, 3);
});
