import assert from "node:assert/strict";
import { test } from "node:test";
import type { LoginName } from "#core/lockout/failure-counters.ts";
import { LoginFailures } from "#core/lockout/login-failures.ts";
import { seededRandom } from "#test/seeded-random.ts";

const rule = { threshold: 5, durationMs: 900_000, counterResetMs: 900_000 };
const MINUTE = 60_000;

function userOf(name: string, mount = "m"): LoginName {
  return { mount, name };
}

/** Counters whose clock the test sets. */
class ClockedFailures extends LoginFailures {
  readonly #clock: { nowMs: number };

  constructor(maxNames?: number) {
    const clock = { nowMs: 0 };
    super(() => clock.nowMs, maxNames);
    this.#clock = clock;
  }

  at(nowMs: number): this {
    this.#clock.nowMs = nowMs;
    return this;
  }

  /** @returns whether the name is locked then */
  fail(name: string, times = 1): boolean {
    for (let time = 0; time < times; time++) this.failed({ ...userOf(name), rule });
    return this.isLocked(userOf(name));
  }
}

test("the fifth failure locks, and gets the same response as the others", () => {
  const failures = new ClockedFailures();
  assert.equal(failures.fail("bob", 4), false);
  assert.equal(failures.failed({ ...userOf("bob"), rule }), "locks");
  assert.equal(failures.isLocked(userOf("bob")), true);
  assert.equal(failures.failed({ ...userOf("bob"), rule }), "locked");
});

test("names and mounts are counted apart", () => {
  const failures = new ClockedFailures();
  failures.fail("bob", 5);
  assert.equal(failures.isLocked(userOf("ada")), false);
  assert.equal(failures.isLocked(userOf("bob", "other")), false);
  assert.equal(failures.isLocked(userOf("", "m\nbob")), false);
});

test("a lock holds for its time, is not made longer by more failures, and leaves nothing behind", () => {
  const failures = new ClockedFailures();
  failures.fail("bob", 5);
  assert.equal(failures.at(14 * MINUTE).fail("bob"), true);
  assert.equal(failures.at(15 * MINUTE - 1).isLocked(userOf("bob")), true);
  assert.equal(failures.at(15 * MINUTE).isLocked(userOf("bob")), false);
  assert.equal(failures.fail("bob", 4), false);
});

test("the count begins again after the time without a failure, and each failure starts that time again", () => {
  const failures = new ClockedFailures();
  failures.fail("bob", 3);
  failures.at(15 * MINUTE - 1).fail("bob");
  assert.equal(failures.at(30 * MINUTE - 2).fail("bob"), true);
  const others = new ClockedFailures();
  others.fail("bob", 4);
  assert.equal(others.at(15 * MINUTE).fail("bob"), false);
});

test("a right password forgets the failures, unless the name is locked already", () => {
  const failures = new ClockedFailures();
  failures.fail("bob", 4);
  assert.equal(failures.succeeded(userOf("bob")), true);
  assert.equal(failures.fail("bob", 4), false);
  failures.fail("bob");
  assert.equal(failures.succeeded(userOf("bob")), false);
  assert.equal(failures.isLocked(userOf("bob")), true);
  assert.equal(failures.at(15 * MINUTE).succeeded(userOf("bob")), true);
});

test("locked names are told by mount; an unlocked one starts from nothing", () => {
  const failures = new ClockedFailures();
  failures.fail("bob", 5);
  failures.fail("ada", 6);
  failures.fail("eve", 4);
  for (let time = 0; time < 5; time++) failures.failed({ ...userOf("bob", "n"), rule });
  assert.deepEqual(failures.locked(), [
    { mount: "m", names: ["ada", "bob"] },
    { mount: "n", names: ["bob"] },
  ]);
  failures.unlock(userOf("bob"));
  failures.unlock(userOf("nobody"));
  assert.deepEqual(failures.locked()[0], { mount: "m", names: ["ada"] });
  assert.equal(failures.fail("bob", 4), false);
  assert.deepEqual(failures.at(15 * MINUTE).locked(), []);
});

test("a threshold of one locks at once", () => {
  const failures = new ClockedFailures();
  failures.failed({ ...userOf("bob"), rule: { ...rule, threshold: 1 } });
  assert.equal(failures.isLocked(userOf("bob")), true);
});

test("very long names are counted like others and take little memory", () => {
  const failures = new ClockedFailures();
  const long = "x".repeat(100_000);
  assert.equal(failures.fail(`${long}a`, 5), true);
  assert.equal(failures.isLocked(userOf(`${long}b`)), false);
  assert.ok((failures.locked()[0]?.names[0]?.length ?? 0) < 200);
});

test("memory is bounded, and expired failures are evicted first", () => {
  const failures = new ClockedFailures(100);
  for (let name = 0; name < 1000; name++) failures.at(name).fail(`n${name}`);
  assert.equal(failures.size, 100);
  failures.at(60 * MINUTE).fail("late");
  assert.equal(failures.size, 1);
});

test("filling the table with other names does not reset a name's failures", () => {
  for (let guesses = 1; guesses <= 4; guesses++) {
    const failures = new ClockedFailures(100);
    failures.fail("victim", guesses);
    for (let name = 0; name < 5000; name++) failures.fail(`flood${name}`);
    assert.equal(failures.fail("victim", 5 - guesses), true, `${guesses}`);
  }
});

test("a lock outlives a flood of names that fail less often", () => {
  const failures = new ClockedFailures(100);
  failures.fail("victim", 5);
  for (let name = 0; name < 300; name++) failures.fail(`flood${name}`);
  assert.equal(failures.isLocked(userOf("victim")), true);
});

test("no name that failed five times in its window ever has a sixth try (random floods)", () => {
  for (let seed = 1; seed <= 50; seed++) {
    const random = seededRandom(seed);
    const failures = new ClockedFailures(8);
    const since = new Map<string, number>();
    for (let step = 0; step < 2000; step++) {
      const name = `n${random.below(30)}`;
      if (random.below(40) === 0) {
        if (failures.succeeded(userOf(name))) since.delete(name);
        continue;
      }
      const count = (since.get(name) ?? 0) + 1;
      since.set(name, count);
      const isLocked = failures.fail(name);
      if (count >= 5) assert.equal(isLocked, true, `seed ${seed}, step ${step}`);
    }
  }
});
