import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { HUGE_BYTES, LARGE_BYTES, type ResponseRoom } from "#lib/base/response-room.ts";
import { awaitRoom } from "#sdk/framework/await-room.ts";
import { asRequest } from "#test/core-harness/test-request.ts";
import { ManualAdmission } from "#test/http/manual-admission.ts";

function aThread() {
  const host = new ManualAdmission();
  const state = { started: [] as string[], building: [] as string[], errors: [] as string[] };
  const finishers = new Map<string, () => void>();
  /** The response grows to each of `sizes` in turn, and is then built until `finish`. */
  function send(name: string, sizes: readonly number[], target = name): void {
    const request: { responseRoom?: ResponseRoom } = {};
    const respond = async () => {
      state.started.push(name);
      for (const bytes of sizes) await request.responseRoom?.grow(bytes);
      state.building.push(name);
      await new Promise<void>((resolve) => finishers.set(name, resolve));
      return { status: 200, contentType: undefined, body: new Uint8Array(sizes.at(-1) ?? 0) };
    };
    Promise.resolve(host.largeResponses.build(request, target, respond)).catch(({ code }) =>
      state.errors.push(code),
    );
  }
  async function settle(): Promise<void> {
    for (let turn = 0; turn < 10; turn++) {
      await setImmediate();
      host.turns(1);
    }
  }
  function finish(name: string): Promise<void> {
    finishers.get(name)?.();
    return settle();
  }
  const fillUnsent = () => [1, 2].map(() => host.budget.take("unsent", 2 ** 30));
  return { host, state, send, settle, finish, fillUnsent };
}

test("huge responses are built one at a time", async () => {
  const { state, send, settle, finish } = aThread();
  for (const name of ["a", "b", "c"]) send(name, [HUGE_BYTES]);
  await settle();
  assert.deepEqual(state.building, ["a"]);
  await finish("a");
  assert.deepEqual(state.building, ["a", "b"]);
});

test("lists that wait to become huge delay no smaller response", async () => {
  const { state, send, settle } = aThread();
  for (let list = 0; list < 20; list++) send(`list ${list}`, [LARGE_BYTES, HUGE_BYTES]);
  await settle();
  send("secret", [LARGE_BYTES]);
  await settle();
  assert.deepEqual(state.building, ["list 0", "secret"]);
});

test("while unsent responses exceed their share, large ones wait and small ones do not", async () => {
  const { host, state, send, settle, fillUnsent } = aThread();
  const unsent = fillUnsent();
  send("large", [LARGE_BYTES]);
  send("small", [LARGE_BYTES - 1]);
  await settle();
  assert.deepEqual([state.building, host.budget.shortage("waiting")], [["small"], undefined]);
  for (const kib of unsent) host.budget.release("unsent", kib);
  host.advanceMs(250);
  await settle();
  assert.deepEqual(state.building, ["small", "large"]);
});

test("slow downloads that fill the share delay only huge responses", async () => {
  const { host, state, send, settle } = aThread();
  for (const bytes of [2 ** 30, HUGE_BYTES]) host.budget.take("unsent", bytes);
  host.largeResponses.expect("/unwrap");
  send("huge", [HUGE_BYTES]);
  send("large", [LARGE_BYTES]);
  send("small", [1], "/unwrap");
  await settle();
  assert.deepEqual(state.building.sort(), ["large", "small"]);
});

for (const [what, method, sends] of [
  ["sends the result of a write", "POST", true],
  ["still holds a read that has consumed a use of its token", "GET", false],
] as const)
  test(`after 2 s without room, a node ${what}`, async () => {
    const { host, settle, fillUnsent } = aThread();
    fillUnsent();
    const request = asRequest({ method, path: "kv/large" }, "token");
    let isSent = false;
    void host.largeResponses.build(request, "/large", async () => {
      await awaitRoom(request, { hasEffect: true, response: { data: { value: "x".repeat(LARGE_BYTES) } } });
      isSent = true;
      return { status: 200, contentType: undefined, body: undefined };
    });
    await settle();
    assert.equal(isSent, false);
    host.advanceMs(2000);
    await settle();
    assert.equal(isSent, sends);
  });

test("a response that finds no room within 50 s gets 429", async () => {
  const { host, state, send, settle, fillUnsent } = aThread();
  fillUnsent();
  send("large", [LARGE_BYTES]);
  host.advanceMs(50_000);
  await settle();
  assert.deepEqual(state.errors, ["too_many_requests"]);
});

test("a target whose response was large waits before it reads its data, until a response is small", async () => {
  const { host, state, send, settle, finish, fillUnsent } = aThread();
  send("large", [LARGE_BYTES], "/secret");
  await settle();
  await finish("large");
  const unsent = fillUnsent();
  send("shrunk", [1], "/secret");
  await settle();
  assert.deepEqual(state.started, ["large"]);
  for (const kib of unsent) host.budget.release("unsent", kib);
  host.advanceMs(250);
  await settle();
  await finish("shrunk");
  send("next", [1], "/secret");
  assert.deepEqual(state.started, ["large", "shrunk", "next"]);
});

test("huge responses that were dropped are built again one at a time", async () => {
  const { host, settle } = aThread();
  let building = 0;
  for (const target of ["a", "b"]) {
    const request: { responseRoom?: ResponseRoom } = {};
    void host.largeResponses.build(request, target, async () => {
      await request.responseRoom?.turnFor(HUGE_BYTES)?.();
      building++;
      return new Promise<never>(() => {});
    });
  }
  await settle();
  assert.equal(building, 1);
});
