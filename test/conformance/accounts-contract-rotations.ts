// The rules of the accounts contract for rotations: one is complete only when the new password has logged in,
// the only password that works is never discarded, and a fallback is visible and ends.
import assert from "node:assert/strict";
import { AccountsWorld } from "#test/accounts/accounts-world.ts";
import {
  DENIED,
  FAILED_LOGINS,
  HAS_HISTORY,
  IGNORES_CHANGES,
  passwordOf,
  type RootRow,
  type RotationRow,
  type StaticRow,
  TYPED,
} from "#test/accounts/counterparts-with-logins.ts";
import type { Case } from "./accounts-contract.ts";

const MINUTE_MS = 60_000;
/** Longer than the longest pause between retries. */
const RETRIED_MS = 70 * MINUTE_MS;

async function rotate(world: AccountsWorld, row: RotationRow): Promise<number> {
  return (await world.during(world.core.post(row.rotate))).status;
}

function inForce({ server }: AccountsWorld, { account }: RotationRow): unknown {
  return server.get(passwordOf(account));
}

async function use(world: AccountsWorld, { use: [path, body] }: RootRow): Promise<void> {
  await world.must(world.core.post(path, body));
}

/** What the metric counts and `verify` lists. */
async function fallbacks(world: AccountsWorld): Promise<number> {
  const { transactor, effectServices } = world.core.thread;
  return (await world.during(transactor.run((now) => effectServices.fallbacks.list(now)))).result.length;
}

/** The state that 0.5.0 leaves after a rotation without effect: only `previous` works. */
async function withPreviousPassword(row: RootRow): Promise<AccountsWorld> {
  const world = await AccountsWorld.with(row);
  assert.equal(await rotate(world, row), 204);
  world.server.set(passwordOf(row.account), TYPED);
  return world;
}

export const ROOT_CASES: readonly Case<RootRow>[] = [
  {
    name: "a root rotation without effect fails, however often, and the mount keeps working",
    async check(row) {
      await using world = await AccountsWorld.with(row);
      world.server.set(IGNORES_CHANGES, true);
      for (let round = 0; round < 3; round++) {
        assert.equal(await rotate(world, row), 409, "the typed password still works");
        await world.pass(5 * MINUTE_MS);
      }
      assert.equal(await fallbacks(world), 1);
      world.server.set(IGNORES_CHANGES, undefined);
      await use(world, row);
      assert.deepEqual([await rotate(world, row), await rotate(world, row)], [204, 204]);
      assert.notEqual(inForce(world, row), TYPED);
      assert.equal(await fallbacks(world), 0);
    },
  },
  {
    name: "a mount that logs in with its previous password says so, and recovers",
    async check(row) {
      await using world = await withPreviousPassword(row);
      world.server.set(IGNORES_CHANGES, true);
      await world.during(world.core.post(...row.use));
      await world.pass(5 * MINUTE_MS);
      assert.match(world.core.logger.messages("warn").join(), /logs in with its previous password/);
      assert.notEqual(await fallbacks(world), 0);
      world.server.set(IGNORES_CHANGES, undefined);
      await world.pass(RETRIED_MS);
      assert.notEqual(inForce(world, row), TYPED);
      assert.equal(await fallbacks(world), 0);
      await use(world, row);
    },
  },
  {
    name: "an idle mount on its previous password recovers, and can rotate at once",
    async check(row) {
      await using world = await withPreviousPassword(row);
      await world.during(world.core.thread.effectServices.fallbacks.probe(new AbortController().signal));
      assert.ok(await world.pass(MINUTE_MS, () => inForce(world, row) !== TYPED));
      assert.equal(await rotate(world, row), 204);
    },
  },
  {
    name: "a previous password that is the only one to work survives further rotations",
    async check(row) {
      await using world = await withPreviousPassword(row);
      world.server.set(IGNORES_CHANGES, true);
      for (let round = 0; round < 3; round++) await rotate(world, row);
      world.server.set(IGNORES_CHANGES, undefined);
      await use(world, row);
    },
  },
  {
    name: "a root rotation waits for a replica that lags by seconds",
    async check(row) {
      await using world = await AccountsWorld.with(row);
      world.faults = { lagMs: 5000, route: () => 1 };
      assert.equal(await rotate(world, row), 204);
      await use(world, row);
    },
  },
  {
    name: "a root rotation completes behind a replica that lags by minutes, despite a password history",
    async check(row) {
      await using world = await AccountsWorld.with(row);
      world.server.set(HAS_HISTORY, true);
      world.faults = { lagMs: 3 * MINUTE_MS, route: () => 1 };
      await rotate(world, row);
      await world.pass(RETRIED_MS);
      assert.notEqual(inForce(world, row), TYPED);
      assert.equal(await fallbacks(world), 0);
      world.faults = {};
      assert.equal(await rotate(world, row), 204);
    },
  },
  {
    name: "a mount logs in although its rotation takes effect between two tries",
    async check(row) {
      await using world = await AccountsWorld.with(row);
      const lagMs = 3 * MINUTE_MS;
      world.faults = { lagMs, route: () => 1 };
      await rotate(world, row);
      let logins = 0;
      world.faults = { lagMs, route: () => (logins++ === 0 ? 1 : 0) };
      await use(world, row);
    },
  },
  {
    name: "a root password is kept if the server is unreachable after the change",
    async check(row) {
      await using world = await AccountsWorld.with(row);
      world.faults = { isUnreachable: () => inForce(world, row) !== TYPED };
      assert.equal(await rotate(world, row), 409);
      world.faults = {};
      await use(world, row);
    },
  },
];

async function shown(world: AccountsWorld, row: StaticRow): Promise<string> {
  return (await world.must(world.core.get(row.shown))).data.password;
}

async function rotated(row: StaticRow): Promise<AccountsWorld> {
  const world = await AccountsWorld.with(row);
  assert.equal(await rotate(world, row), 204);
  return world;
}

export const STATIC_CASES: readonly Case<StaticRow>[] = [
  {
    name: "a static role keeps the password that works while its rotation has no effect",
    async check(row) {
      await using world = await rotated(row);
      const before = inForce(world, row);
      world.server.set(IGNORES_CHANGES, true);
      assert.equal(await rotate(world, row), 409);
      await world.pass(5 * MINUTE_MS);
      assert.deepEqual([await shown(world, row), await fallbacks(world)], [before, 1]);
      world.server.set(IGNORES_CHANGES, undefined);
      await world.pass(RETRIED_MS);
      assert.notEqual(inForce(world, row), before);
      assert.deepEqual([await shown(world, row), await fallbacks(world)], [inForce(world, row), 0]);
    },
  },
  {
    name: "a static role rotates although Coffer's host may not use the account, with few failed logins",
    async check(row) {
      await using world = await rotated(row);
      world.server.set(DENIED, row.account);
      assert.equal(await rotate(world, row), 204);
      assert.equal(await shown(world, row), inForce(world, row));
      assert.ok(Number(world.server.get(FAILED_LOGINS) ?? 0) <= 2);
    },
  },
  {
    name: "a static role rotates behind a replica that lags by minutes, despite a password history",
    async check(row) {
      await using world = await rotated(row);
      const before = inForce(world, row);
      world.server.set(HAS_HISTORY, true);
      world.faults = { lagMs: 3 * MINUTE_MS, route: () => 1 };
      await rotate(world, row);
      await world.pass(RETRIED_MS);
      assert.notEqual(inForce(world, row), before);
      assert.deepEqual([await shown(world, row), await fallbacks(world)], [inForce(world, row), 0]);
    },
  },
  {
    name: "a login check sends a static role's password to no new address",
    async check(row) {
      await using world = await rotated(row);
      await world.must(world.core.post(...row.move));
      // Only a login with the old password could show that the rotation has no effect.
      world.server.set(IGNORES_CHANGES, true);
      assert.equal(await rotate(world, row), 204);
    },
  },
];
