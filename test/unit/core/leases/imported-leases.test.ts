// Until the release, the old server may renew imported tokens and leases, so their expiry is not final.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { leaseKey, leaseRecord } from "#core/leases/lease-entry.ts";
import { tokenKey, tokenRecord } from "#core/state/token-entry.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { accountsCore } from "#test/effects/accounts-core.ts";

/** A token and its lease, both imported and expired. */
async function expiredAfterImport(t: TestContext) {
  const { core, server, restart } = await accountsCore();
  const run = async <T>(work: (transaction: Transaction) => T | Promise<T>): Promise<T> =>
    (await core.node.turns.during(core.thread.transactor.run(work))).result;
  const login = { policies: ["default"], ttl: "20m" };
  const { client_token: token, accessor } = (await core.post("auth/token/create", login)).auth;
  const lease = leaseKey("root", (await core.get("app/creds/any", token)).body.lease_id);
  const key = await run(async (transaction) => {
    const keys = await transaction.keys(tokenKey(""), 100);
    const found = keys.find((one) => transaction.read(tokenRecord, one)?.accessor === accessor) ?? "";
    const [ofToken, ofLease] = [transaction.read(tokenRecord, found), transaction.read(leaseRecord, lease)];
    assert.ok(ofToken && ofLease);
    transaction.write(tokenRecord, found, { ...ofToken, isImported: true });
    transaction.write(leaseRecord, lease, { ...ofLease, isImported: true });
    core.thread.effectServices.effectsOwner.leaveTo(transaction, "old");
    return found;
  });
  core.startLeaderTasks();
  t.after(() => core.node.turns.during(core.stopLeaderTasks()));
  const pass = async (seconds: number): Promise<void> => {
    core.clock.advanceSeconds(seconds);
    await core.node.turns.during(core.clock.pause(3000));
  };
  await pass(2000);
  const stored = () => run((reading) => [reading.has(key), reading.read(leaseRecord, lease)?.state]);
  return { core, server, restart, token, pass, stored };
}

test("an expired imported token is rejected, but kept with its lease until the release", async (t) => {
  const { core, server, token, pass, stored } = await expiredAfterImport(t);
  await pass(2000);
  assert.equal((await core.get("auth/token/lookup-self", token)).status, 403);
  assert.deepEqual(await stored(), [true, "live"]);
  assert.equal((await core.post("sys/leases/release")).status, 204);
  await pass(900);
  assert.deepEqual([await stored(), server.accounts.size], [[false, undefined], 0]);
});

test("without a release, they are revoked after 32 days", async (t) => {
  const { pass, stored } = await expiredAfterImport(t);
  await pass(32 * 86_400);
  assert.deepEqual(await stored(), [false, "ending"]);
});

test("a restore does not renew what had expired before the snapshot", async (t) => {
  const { core, server, restart, token } = await expiredAfterImport(t);
  await core.post("sys/leases/release");
  core.node.disk.store = core.store.restored();
  const restored = await restart(core);
  restored.startLeaderTasks();
  await restored.node.turns.during(restored.clock.pause(3000));
  restored.clock.advanceSeconds(900);
  await restored.node.turns.during(restored.clock.pause(3000));
  assert.equal((await restored.get("auth/token/lookup-self", token)).status, 403);
  assert.equal(server.accounts.size, 0);
  await restored.node.turns.during(restored.stopLeaderTasks());
});
