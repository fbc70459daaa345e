// Rules that hold for every engine that makes accounts on other servers, whatever these do: no account outlives its lease, nobody asks again
// and again without longer pauses, nothing waits forever without a way out, and each state is shown.
import assert from "node:assert/strict";
import { AccountsWorld } from "#test/accounts/accounts-world.ts";
import {
  ACCOUNTS_ROWS,
  type AccountsRow,
  type EngineRow,
  PASSWORDS_ROWS,
  type PasswordsRow,
} from "#test/accounts/counterparts-of-engines.ts";
import { seededRandom } from "#test/seeded-random.ts";

type Random = ReturnType<typeof seededRandom>;

export interface Case<R> {
  readonly name: string;
  /** Other seeds make other cases. */
  readonly isRandom?: true;
  check(row: R, random: Random): Promise<void>;
}

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 3_600_000;
/** Servers with one address hear of new accounts within this time. */
const LAG_MS = MINUTE_MS;

/** Leases have ended by then, and all that is asked once more to be certain. */
async function nothingIsLeft(world: AccountsWorld): Promise<void> {
  const isOver = await world.pass(3 * DAY_MS, () => world.leases().length === 0);
  assert.ok(isOver, `leases stay: ${world.leases()}`);
  await world.pass(10 * MINUTE_MS);
  assert.deepEqual(world.server.accounts, [], "accounts outlive their leases");
}

function revoke({ core }: AccountsWorld, lease_id: string) {
  return core.post("sys/leases/revoke", { lease_id, sync: true });
}

function account(world: AccountsWorld, { creds, method = "GET" }: AccountsRow, at = "m/") {
  return world.during(world.core.request({ method, path: at + creds }));
}

async function newLease(world: AccountsWorld, row: AccountsRow, at?: string): Promise<string> {
  const { status, errors, body } = await account(world, row, at);
  assert.equal(status, 200, errors.join());
  assert.equal(world.server.accounts.length, 1, "an account is made");
  return body.lease_id;
}

export const ACCOUNTS_CASES: readonly Case<AccountsRow>[] = [
  {
    name: "an account is revoked at a server that does not know it yet",
    async check(row) {
      await using world = await AccountsWorld.with(row);
      world.faults = { lagMs: LAG_MS };
      const lease = await newLease(world, row);
      world.faults = { lagMs: LAG_MS, route: () => 1 };
      await world.during(revoke(world, lease));
      await nothingIsLeft(world);
    },
  },
  {
    name: "the server that is asked whether the account exists is not the one that deletes it",
    async check(row) {
      await using world = await AccountsWorld.with(row);
      world.faults = { lagMs: LAG_MS };
      const lease = await newLease(world, row);
      world.faults = { lagMs: LAG_MS, deletesAt: 1 };
      await world.during(revoke(world, lease));
      await nothingIsLeft(world);
    },
  },
  {
    name: "the answer to a creation is lost, and other servers do not know the account yet",
    async check(row, random) {
      if (row.isNamedByResponse) return;
      for (const lostAt of [1, 2]) {
        await using world = await AccountsWorld.with(row);
        let changes = 0;
        let route = 0;
        const losesResponse = () => {
          if (++changes !== lostAt) return false;
          route = 1;
          return true;
        };
        world.faults = { lagMs: LAG_MS, route: () => route, losesResponse };
        await account(world, row);
        await nothingIsLeft(world);
        random.below(1);
      }
    },
  },
  {
    name: "a creation arrives long after everybody has given up",
    async check(row) {
      if (row.isNamedByResponse) return;
      await using world = await AccountsWorld.with(row);
      world.faults = { lagMs: LAG_MS, delaysMs: () => [50_000, 0] };
      const { status } = await account(world, row);
      assert.notEqual(status, 200);
      world.faults = { lagMs: LAG_MS, route: () => 1 };
      await nothingIsLeft(world);
    },
  },
  {
    name: "a server that refuses the second step of a creation, and another one that is asked to take back the first",
    async check(row) {
      if (row.isNamedByResponse) return;
      await using world = await AccountsWorld.with(row);
      let calls = 0;
      world.faults = {
        lagMs: LAG_MS,
        rejects: () => world.server.accounts.length > 0 && calls++ === 0,
        route: () => (calls > 0 ? 1 : 0),
      };
      await account(world, row);
      await nothingIsLeft(world);
    },
  },
  {
    name: "a server that answers late, loses answers, lags, and is another one at each call",
    isRandom: true,
    async check(row, random) {
      await using world = await AccountsWorld.with(row);
      const wild = {
        lagMs: LAG_MS,
        route: () => random.below(2),
        delaysMs: () =>
          [random.below(10) === 0 ? 20_000 : 100, random.below(10) === 0 ? 20_000 : 100] as const,
        losesResponse: () => random.below(5) === 0,
      };
      if (!row.isNamedByResponse) world.faults = wild;
      for (let made = 0; made < 6; made++) {
        const { status, body } = await account(world, row);
        world.faults = wild;
        if (status === 200 && random.below(2) === 0) await world.during(revoke(world, body.lease_id));
        if (row.isNamedByResponse) break;
      }
      await nothingIsLeft(world);
    },
  },
  {
    name: "a snapshot is restored that is older than the last renewal",
    async check(row) {
      await using world = await AccountsWorld.with(row);
      const lease_id = await newLease(world, row);
      const renewal = () => world.during(world.core.post("sys/leases/renew", { lease_id }));
      const snapshot = world.snapshot();
      await world.pass(50 * MINUTE_MS);
      const isRenewed = (await renewal()).status === 200;
      await world.pass(30 * MINUTE_MS);
      await world.restore(snapshot);
      await world.pass(10 * MINUTE_MS);
      assert.equal(world.server.accounts.length, isRenewed ? 1 : 0, "accounts in use stay, and no others");
      if (isRenewed) assert.equal((await renewal()).status, 200, "it can be renewed as before");
      await nothingIsLeft(world);
    },
  },
  {
    name: "somebody deletes an account by hand, and the comparison with its lease tells",
    async check(row) {
      await using world = await AccountsWorld.with(row);
      await world.must(
        world.core.post("sys/mounts/m/tune", { default_lease_ttl: "9h", max_lease_ttl: "9h" }),
      );
      const lease = await newLease(world, row);
      const before = await world.compared();
      assert.deepEqual([before?.leases, before?.compared, before?.lost.count], [1, 1, 0]);
      world.server.loseAccounts();
      // Directories need hours to tell each other of new accounts.
      await world.pass(300 * MINUTE_MS);
      assert.deepEqual((await world.compared())?.lost, { count: 1, first: [lease] });
    },
  },
  {
    name: "a snapshot is restored that is older than an account, and the comparison names it",
    async check(row) {
      await using world = await AccountsWorld.with(row);
      const snapshot = world.snapshot();
      await newLease(world, row);
      assert.deepEqual(
        (await world.compared())?.unleased,
        row.isUnlisted ? undefined : { count: 0, first: [] },
      );
      await world.restore(snapshot);
      if (row.isUnlisted) return;
      const [name = ""] = (await world.compared())?.unleased?.first ?? [];
      assert.ok(name !== "" && world.server.accounts[0]?.includes(name.split("/").at(-1) ?? ""));
    },
  },
  {
    name: "a server that never deletes the account",
    async check(row) {
      await using world = await AccountsWorld.with(row, "shop/");
      const { core, server } = world;
      const inShop = (method: "GET" | "POST", path: string, body = {}) =>
        world.during(core.request({ method, path, body, namespace: "shop" }));
      const lease = await newLease(world, row, "shop/m/");
      world.faults = { keepsAccounts: true };
      const rejected = await inShop("POST", "sys/leases/revoke", { lease_id: lease, sync: true });
      assert.match(rejected.errors.join(), /^failed to revoke the lease; will retry: .*permission denied/s);
      await world.pass(3 * DAY_MS);
      requireLongerPauses(server.rejectedAtMs);
      const { leases } = (await inShop("GET", "sys/leases", { type: "irrevocable" })).data;
      assert.deepEqual([leases.length, leases[0].lease_id], [1, lease]);
      assert.match(leases[0].error, /permission denied/);

      const { data } = await inShop("POST", "sys/remount", { from: "m", to: "n" });
      await world.pass(10 * MINUTE_MS);
      const { migration_info: move } = (await inShop("GET", `sys/remount/status/${data.migration_id}`)).data;
      assert.equal(move.status, "failure");
      assert.match(move.error, /permission denied.*revoke-force/s);

      const before = server.rejectedAtMs.length;
      const warned = await world.during(core.delete("sys/namespaces/shop"));
      await world.pass(30 * MINUTE_MS);
      assert.ok(server.rejectedAtMs.length - before <= 3, "a namespace that waits asks no more than before");
      const shown = await world.during(core.get("sys/namespaces/shop"));
      assert.match([...warned.warnings, ...shown.warnings].join(), /permission denied.*force=true/s);
      await world.during(
        core.request({ method: "DELETE", path: "sys/namespaces/shop", body: { force: true } }),
      );
      const isGone = await world.pass(10 * MINUTE_MS, () => core.store.allKeys("namespace/").length === 0);
      assert.ok(isGone, "a namespace can be removed by force");
    },
  },
];

/** Up to once a day. */
function requireLongerPauses(atMs: readonly number[]): void {
  const pauses = atMs.slice(1).map((at, index) => at - (atMs[index] ?? 0));
  const shorter = pauses.findIndex((pause, at) => pause < 0.9 * Math.min(pauses[at - 1] ?? 0, DAY_MS));
  assert.equal(shorter, -1, `pauses of ${pauses.map((pause) => `${Math.round(pause / 1000)} s`)}`);
  assert.ok((pauses.at(-1) ?? 0) > DAY_MS / 2, `asked ${atMs.length} times in three days`);
}

async function requireCurrent(world: AccountsWorld, { shown }: PasswordsRow): Promise<void> {
  const { password } = (await world.must(world.core.get(`m/${shown}`))).data;
  assert.ok(world.server.knows(password), "the password that is shown is the one that is valid");
}

export const PASSWORDS_CASES: readonly Case<PasswordsRow>[] = [
  {
    name: "two want a new password at once, and a third one right after them",
    async check(row) {
      await using world = await AccountsWorld.with(row);
      world.faults = { delaysMs: () => [100, 100] };
      const change = () => world.must(world.core.post(`m/${row.change}`));
      await Promise.all([change(), change()]);
      await change();
      await requireCurrent(world, row);
    },
  },
  {
    name: "a snapshot is restored that is older than the password",
    async check(row) {
      await using world = await AccountsWorld.with(row);
      const snapshot = world.snapshot();
      await world.must(world.core.post(`m/${row.change}`));
      await world.restore(snapshot);
      await world.pass(20 * MINUTE_MS);
      await requireCurrent(world, row);
    },
  },
  {
    name: "changes come late or get no answer",
    isRandom: true,
    async check(row, random) {
      await using world = await AccountsWorld.with(row);
      for (let changes = 0; changes < 5; changes++) {
        const lateMs = random.below(2) * 50_000;
        world.faults = { delaysMs: () => [lateMs, 0], losesResponse: () => random.below(2) === 0 };
        await world.during(world.core.post(`m/${row.change}`));
        await world.pass(random.below(MINUTE_MS));
      }
      world.faults = {};
      await world.pass(20 * MINUTE_MS);
      await requireCurrent(world, row);
      await world.must(world.core.post(`m/${row.change}`));
      await requireCurrent(world, row);
    },
  },
];

export const LOANS_CASES: readonly Case<EngineRow>[] = [
  {
    name: "two ask for the only account that is lent, and whoever gets it returns it at once",
    async check(row) {
      await using world = await AccountsWorld.with(row);
      world.faults = { delaysMs: () => [100, 100] };
      const ask = () => world.core.post("m/library/team/check-out");
      const responses = await world.during(Promise.all([ask(), ask()]));
      const [lent, ...others] = responses.filter(({ status }) => status === 200);
      assert.ok(lent && others.length === 0, "one gets it");
      assert.ok(world.server.knows(lent.data.password), "with the password that is valid");
      await world.must(world.core.post("m/library/team/check-in"));
      assert.ok(!world.server.knows(lent.data.password), "which ends with the loan");
      const { data } = await world.must(ask());
      assert.ok(world.server.knows(data.password), "the next one has another");
    },
  },
  {
    name: "a loan is revoked while servers lag and lose answers",
    async check(row) {
      await using world = await AccountsWorld.with(row);
      const { data, body } = await world.must(world.core.post("m/library/team/check-out"));
      let changes = 0;
      world.faults = { lagMs: LAG_MS, route: () => 1, losesResponse: () => ++changes === 1 };
      await world.during(revoke(world, body.lease_id));
      await world.pass(10 * MINUTE_MS);
      assert.ok(!world.server.knows(data.password), "the borrower's password ends");
      assert.equal((await world.during(world.core.post("m/library/team/check-out"))).status, 200);
    },
  },
];

/** Random cases with one seed after the other, on all engines. @returns how many */
export async function playAccounts(
  seed: number,
  { goesOn, report }: { goesOn(played: number): boolean; report(difference: string): void },
): Promise<number> {
  let played = 0;
  const play = async <R extends AccountsRow | PasswordsRow>(
    row: R,
    cases: readonly Case<R>[],
    at: number,
  ) => {
    for (const { name, check } of cases.filter(({ isRandom }) => isRandom)) {
      if (!goesOn(played)) return;
      played++;
      const failed = (error: Error) => report(`${row.engine.type}, seed ${at}: ${name}\n${error.message}`);
      await check(row, seededRandom(at)).catch(failed);
    }
  };
  for (let at = seed; goesOn(played); at++) {
    for (const row of ACCOUNTS_ROWS) await play(row, ACCOUNTS_CASES, at);
    for (const row of PASSWORDS_ROWS) await play(row, PASSWORDS_CASES, at);
  }
  return played;
}
