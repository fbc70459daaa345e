// The rules of the accounts contract for rotations: one is complete only when the new password has logged in,
// the only password that works is never discarded, and a restored password is reported and left.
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

async function write(
  world: AccountsWorld,
  { settings }: RootRow,
  password: string,
  more = {},
): Promise<void> {
  await world.must(world.core.post(settings.path, { ...settings.withPassword(password), ...more }));
}

/** What the metric counts and `verify` lists. */
async function fallbacks(world: AccountsWorld): Promise<number> {
  const { transactor, effectServices } = world.core.thread;
  return (await world.during(transactor.run((now) => effectServices.fallbacks.list(now)))).result.length;
}

/** An administrator has restored the typed password after a rotation. */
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
    name: "a restored password is reported and left, until it is written to the mount",
    async check(row) {
      await using world = await withPreviousPassword(row);
      await use(world, row);
      await world.pass(RETRIED_MS);
      assert.match(world.core.logger.messages("warn").join(), /logs in with its previous password/);
      assert.deepEqual([inForce(world, row), await fallbacks(world)], [TYPED, 1]);
      await write(world, row, TYPED);
      await use(world, row);
      await world.pass(RETRIED_MS);
      assert.deepEqual([inForce(world, row), await fallbacks(world)], [TYPED, 0]);
    },
  },
  {
    name: "an idle mount reports a restored password, and can rotate at once",
    async check(row) {
      await using world = await withPreviousPassword(row);
      await world.during(world.core.thread.effectServices.fallbacks.probe(new AbortController().signal));
      await world.pass(5 * MINUTE_MS);
      assert.deepEqual([inForce(world, row), await fallbacks(world)], [TYPED, 1]);
      assert.deepEqual([await rotate(world, row), await fallbacks(world)], [204, 0]);
      assert.notEqual(inForce(world, row), TYPED);
    },
  },
  {
    name: "the report of a previous password ends when the current one works again",
    async check(row) {
      await using world = await AccountsWorld.with(row);
      await rotate(world, row);
      const rotated = inForce(world, row);
      world.server.set(passwordOf(row.account), TYPED);
      await use(world, row);
      await world.pass(5 * MINUTE_MS);
      assert.equal(await fallbacks(world), 1);
      world.server.set(passwordOf(row.account), String(rotated));
      await world.pass(RETRIED_MS);
      assert.equal(await fallbacks(world), 0);
    },
  },
  {
    name: "a rotation that was never confirmed completes by itself",
    async check(row) {
      await using world = await AccountsWorld.with(row);
      world.server.set(IGNORES_CHANGES, true);
      assert.equal(await rotate(world, row), 409);
      await world.pass(5 * MINUTE_MS);
      world.server.set(IGNORES_CHANGES, undefined);
      await world.pass(RETRIED_MS);
      assert.notEqual(inForce(world, row), TYPED);
      assert.equal(await fallbacks(world), 0);
    },
  },
  {
    name: "a rotated password survives writes of wrong ones, and is not overwritten by them",
    async check(row) {
      await using world = await AccountsWorld.with(row);
      await rotate(world, row);
      const rotated = inForce(world, row);
      for (const password of [TYPED, "typo", TYPED]) {
        await write(world, row, password);
        await use(world, row);
        await world.pass(5 * MINUTE_MS);
        assert.deepEqual([inForce(world, row), await fallbacks(world)], [rotated, 1]);
      }
      assert.deepEqual([await rotate(world, row), await fallbacks(world)], [204, 0]);
    },
  },
  {
    name: "a pending password that is in force survives a write",
    async check(row) {
      await using world = await AccountsWorld.with(row);
      world.faults = { isUnreachable: () => inForce(world, row) !== TYPED };
      assert.equal(await rotate(world, row), 409);
      await write(world, row, TYPED);
      world.faults = {};
      await use(world, row);
    },
  },
  {
    name: "a rotated password is sent to no new address, and works again at the old one",
    async check(row) {
      await using world = await AccountsWorld.with(row);
      await rotate(world, row);
      const { url } = row.settings;
      // Every address leads to the same server, which accepts only the rotated password.
      await write(world, row, "typo", { url: url.replace("//", "//other.") });
      assert.notDeepEqual((await world.during(world.core.post(...row.use))).errors, []);
      await write(world, row, "typo", { url });
      await world.pass(5 * MINUTE_MS);
      await use(world, row);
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
