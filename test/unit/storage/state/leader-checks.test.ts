// Proposals that the leader accepts are right when they are applied, and everybody comes to their turn.
import assert from "node:assert/strict";
import { test } from "node:test";
import { MAX_PARKED_MS, RESERVATION_MS } from "#storage/state/hot-keys.ts";
import { type Candidate, LeaderChecks } from "#storage/state/leader-checks.ts";
import { LeaderSimulation, type Plan } from "./stage/leader-simulation.ts";

type Random = { below(limit: number): number };
const oneKey = (): Plan => ({ keys: ["a"], blind: [] });

/** Up to three keys of `count`, and now and then one written blindly. */
const someKeys =
  (count: number) =>
  (random: Random): Plan => {
    const keys = [...new Set(Array.from({ length: random.below(4) }, () => `k${random.below(count)}`))];
    const blind = random.below(3) === 0 ? [`k${random.below(count)}`] : [];
    const reads = Array.from({ length: random.below(3) }, () => `k${random.below(count)}`);
    return {
      keys,
      blind: blind.filter((key) => !keys.includes(key)),
      reads: [...new Set(reads)].filter((key) => !keys.includes(key) && !blind.includes(key)),
    };
  };

const readsOnly: Plan = { keys: [], blind: [], reads: ["a"] };

test("the conditions of whatever was accepted hold when it is applied, in any interleaving", () => {
  for (let seed = 1; seed <= 60; seed++) {
    const clients = 2 + (seed % 24);
    const figures = new LeaderSimulation({
      seed,
      clients,
      successes: 12,
      plan: someKeys(1 + (seed % 9)),
      thinkMs: seed % 7,
      commitMs: 1 + (seed % 11),
    }).run();
    assert.equal(figures.successes, clients * 12);
  }
});

test("the same with clients that do not come back", () => {
  for (let seed = 1; seed <= 30; seed++) {
    new LeaderSimulation({
      seed,
      clients: 20,
      successes: 10,
      plan: someKeys(1 + (seed % 5)),
      desertersOneIn: 2 + (seed % 4),
    }).run();
  }
});

test("64 writers of one key: at most 3 tries for a success, nobody waits 2 seconds", () => {
  for (const [seed, thinkMs] of [0, 1, 3, 10, 30].entries()) {
    const figures = new LeaderSimulation({ seed, clients: 64, successes: 20, plan: oneKey, thinkMs }).run();
    assert.equal(figures.successes, 64 * 20);
    assert.ok(figures.mostTries <= 3, `${figures.mostTries} tries with ${thinkMs} ms to think`);
    assert.ok(figures.longestMs < 2000, `${figures.longestMs} ms with ${thinkMs} ms to think`);
  }
});

test("200 writers with slow retries keep their turns", () => {
  const slow = { seed: 1, clients: 200, successes: 1, thinkMs: 400, commitMs: 50 };
  const { meanTries, mostTries } = new LeaderSimulation({ ...slow, plan: oneKey }).run();
  assert.ok(meanTries < 2.5 && mostTries <= 5, `${meanTries} tries, at most ${mostTries}`);
});

test("writers queue at the key that they share, although their other keys change with each write", () => {
  const { meanTries } = new LeaderSimulation({
    seed: 1,
    clients: 200,
    successes: 1,
    thinkMs: 30,
    commitMs: 30,
    plan: () => ({ keys: ["group"], blind: [] }),
    movingKeys: (index) => [`entity${index}`, `entity${index + 1}`],
  }).run();
  assert.ok(meanTries < 5, `${meanTries} tries`);
});

test("those who only read a key pass side by side, also after its writers have collided", () => {
  const clients = 64;
  const successes = 100;
  // Four clients change the key now and then, and everything else reads it.
  const plan = (random: Random, client: number): Plan =>
    client < 4 && random.below(25) === 0 ? oneKey() : readsOnly;
  for (let seed = 1; seed <= 5; seed++) {
    const figures = new LeaderSimulation({ seed, clients, successes, plan }).run();
    const perSecond = (clients * successes * 1000) / figures.endedMs;
    assert.ok(perSecond > 5000, `${perSecond} requests a second`);
  }
});

test("a writer that is back before the readers needs no further try", () => {
  let version = 5;
  const checks = new LeaderChecks(() => version);
  const reads = (name: string): Candidate => ({ ...candidate(name, version), keys: [name] });
  checks.offer(candidate("first", version), 0);
  for (const waiting of [reads("reader"), candidate("second", version)]) checks.offer(waiting, 0);
  version++;
  assert.equal(checks.settle(["a"], 1).length, 2);
  assert.equal(checks.offer(candidate("second", version), 2).kind, "parked");
  assert.equal(checks.offer(reads("reader"), 3).kind, "accept");
  const [second] = checks.takeReady(3);
  assert.ok(second);
  assert.equal(second.name, "second");
  assert.equal(checks.offer(second, 3).kind, "accept");
});

test("readers and writers of one key both come to their turn, however many the others are", () => {
  for (const writers of [1, 8, 32, 56, 63]) {
    const plan = (_: Random, client: number): Plan => (client < writers ? oneKey() : readsOnly);
    for (let seed = 1; seed <= 4; seed++) {
      const figures = new LeaderSimulation({
        seed,
        clients: 64,
        successes: 20,
        plan,
        thinkMs: seed * 2,
      }).run();
      assert.ok(figures.mostTries <= 5, `${figures.mostTries} tries beside ${writers} writers`);
      assert.ok(figures.longestMs < 2000, `${figures.longestMs} ms beside ${writers} writers`);
    }
  }
});

test("writers of the same two keys do not take turns for ever", () => {
  const either = (random: Random): Plan => ({ keys: random.below(2) ? ["a", "b"] : ["b", "a"], blind: [] });
  for (let seed = 1; seed <= 10; seed++) {
    const figures = new LeaderSimulation({
      seed,
      clients: 64,
      successes: 10,
      plan: either,
      thinkMs: seed,
    }).run();
    assert.ok(figures.mostTries <= 6, `${figures.mostTries} tries`);
    assert.ok(figures.longestMs < 2000, `${figures.longestMs} ms`);
  }
});

test("writers of overlapping keys all come to their turn", () => {
  const pair = (random: Random): Plan => {
    const first = random.below(5);
    return { keys: [`k${first}`, `k${(first + 1 + random.below(4)) % 5}`], blind: [] };
  };
  for (let seed = 1; seed <= 10; seed++) {
    const figures = new LeaderSimulation({ seed, clients: 40, successes: 10, plan: pair }).run();
    assert.ok(figures.longestMs < 2000, `${figures.longestMs} ms`);
  }
});

test("who parks first is woken first", () => {
  const figures = new LeaderSimulation({ seed: 5, clients: 30, successes: 10, plan: oneKey }).run();
  assert.deepEqual(figures.wokenOrder.get("all"), figures.parkedOrder.get("all"));
});

test("a line of those who have lost is told in a few turns", () => {
  // As with check-and-set: one wins, and whoever looks again gives up.
  const figures = new LeaderSimulation({
    seed: 9,
    clients: 65,
    successes: 1,
    plan: oneKey,
    desertersOneIn: 1,
  }).run();
  assert.equal(figures.successes, 1);
  assert.ok(figures.endedMs <= 7 * (RESERVATION_MS + 20), `${figures.endedMs} ms`);
});

const candidate = (name: string, version: number): Candidate => ({
  name,
  checks: [{ key: "a", version }],
  keys: ["a"],
});

test("a conflict with what is applied is told at once, one with what is pending waits", () => {
  const checks = new LeaderChecks(() => 5);
  assert.deepEqual(checks.offer(candidate("old", 4), 0), { kind: "conflict", key: "a" });
  assert.deepEqual(checks.offer(candidate("first", 5), 0), { kind: "accept" });
  assert.deepEqual(checks.offer(candidate("second", 5), 0), { kind: "parked" });
  const woken = checks.settle(["a"], 1);
  assert.deepEqual(
    woken.map(({ candidate: { name }, key }) => [name, key]),
    [["second", "a"]],
  );
});

test("a key stays reserved for the one who was woken, but not for long", () => {
  const checks = new LeaderChecks(() => 5);
  for (const name of ["first", "second", "third"]) checks.offer(candidate(name, 5), 0);
  checks.settle(["a"], 1);
  assert.equal(checks.offer(candidate("newcomer", 5), 2).kind, "parked");
  const freedAt = (nowMs: number): string[] => {
    assert.deepEqual(checks.expire(nowMs), []);
    return checks.takeReady(nowMs).map(({ name }) => name);
  };
  assert.deepEqual(freedAt(RESERVATION_MS), []);
  const woken = freedAt(1 + RESERVATION_MS);
  assert.deepEqual(woken, ["third", "newcomer"], "second did not come back: two at once");
  assert.equal(checks.offer(candidate("newcomer", 5), 2 + RESERVATION_MS).kind, "accept");
});

test("nobody is parked for longer than the limit", () => {
  const checks = new LeaderChecks(() => 5);
  checks.offer(candidate("stuck", 5), 0);
  checks.offer(candidate("waiting", 5), 10);
  assert.deepEqual(checks.expire(9 + MAX_PARKED_MS), []);
  assert.equal(checks.expire(10 + MAX_PARKED_MS).length, 1);
  assert.equal(checks.parked, 0);
});

test("a line has an end", () => {
  const checks = new LeaderChecks(() => 5);
  checks.offer(candidate("first", 5), 0);
  const verdicts = Array.from({ length: 1500 }, (_, at) => checks.offer(candidate(`n${at}`, 5), 0).kind);
  assert.equal(verdicts.filter((kind) => kind === "parked").length, 1024);
  assert.equal(verdicts.filter((kind) => kind === "conflict").length, 1500 - 1024);
});

test("when leadership is lost all who wait are named and nothing is left", () => {
  const checks = new LeaderChecks(() => 5);
  for (let at = 0; at < 10; at++) checks.offer(candidate(`n${at}`, 5), 0);
  assert.equal(checks.clear().length, 9);
  assert.deepEqual([checks.parked, checks.pendingKeys], [0, 0]);
  assert.deepEqual(checks.offer(candidate("later", 5), 1), { kind: "accept" });
});

test("writers of a contended key wait for a reader that they have overtaken twice", () => {
  for (const [conflicts, kind] of [
    [1, "accept"],
    [2, "parked"],
  ] as const) {
    const checks = new LeaderChecks(() => 5);
    for (const name of ["first", "second"]) checks.offer(candidate(name, 5), 0);
    checks.settle(["a"], 1);
    for (let count = 0; count < conflicts; count++)
      checks.offer({ ...candidate("reader", 4), keys: ["b"] }, 2);
    assert.equal(checks.offer(candidate("second", 5), 3).kind, kind);
  }
});
