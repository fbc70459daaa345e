// Leases that cannot be revoked: they are shown with their reason, and tried again automatically.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { accountsCore, leaseKeys } from "#test/effects/accounts-core.ts";

const DAY_SECONDS = 24 * 3600;
const irrevocableKeys = ({ store }: TestCore) =>
  store.allKeys("lease-index/").filter((key) => key.includes("/irrevocable/"));
const irrevocable = async (core: TestCore) => {
  const body = { type: "irrevocable" };
  return (await core.request({ method: "GET", path: "sys/leases", body })).data;
};

for (const [occasion, path, status] of [
  ["its settings change", "app/config", 204],
  ["an operator asks for it", "sys/leases/tidy", 202],
] as const) {
  test(`a rejected revocation is retried immediately when ${occasion}`, () => triedAgain(path, status));
}

async function triedAgain(path: string, status: number): Promise<void> {
  const { core, server } = await accountsCore();
  const ids: string[] = [];
  for (let at = 0; at < 3; at++) ids.push((await core.get("app/creds/any")).body.lease_id);
  core.startLeaderTasks();
  server.mood = "refuses";
  for (const lease_id of ids) await core.post("sys/leases/revoke", { lease_id, sync: false });
  await core.until(() => {
    core.clock.advanceSeconds(400);
    return irrevocableKeys(core).length === 3;
  }, "all are irrevocable");
  const [{ error }] = (await irrevocable(core)).leases;
  assert.equal(error, "permission denied to change accounts");
  server.mood = "well";
  assert.equal((await core.post(path)).status, status);
  await core.until(() => leaseKeys(core).length === 0, "they are revoked");
  assert.equal(server.accounts.size, 0);
  await core.node.turns.during(core.stopLeaderTasks());
}

test("a whole id is a prefix too, so one lease alone can be forced", async () => {
  const { core, server } = await accountsCore();
  const idOf = async (): Promise<string> => (await core.get("app/creds/any")).body.lease_id;
  const [revoked, forced, kept] = [await idOf(), await idOf(), await idOf()];
  core.startLeaderTasks();
  assert.equal((await core.post(`sys/leases/revoke-prefix/${revoked}`)).status, 204);
  assert.equal(server.accounts.size, 2);
  server.mood = "refuses";
  assert.equal((await core.post(`sys/leases/revoke-force/${forced}`)).status, 204);
  const { keys } = (await core.list("sys/leases/lookup/app/creds/any")).data;
  assert.deepEqual(keys, [kept.split("/").at(-1)]);
  await core.node.turns.during(core.stopLeaderTasks());
});

test("a secret of the store that cannot be revoked is tried again once a day", async () => {
  let isStuck = true;
  const { core } = await accountsCore({ keepsNotes: () => isStuck });
  const { lease_id } = (await core.get("app/notes/any")).body;
  core.startLeaderTasks();
  core.clock.advanceSeconds(601);
  await core.until(() => irrevocableKeys(core).length === 1, "it is irrevocable");
  const { data } = await core.post("sys/leases/lookup", { lease_id });
  assert.equal(data.revoke_error, "TypeError");
  isStuck = false;
  core.clock.advanceSeconds(DAY_SECONDS);
  await core.until(() => leaseKeys(core).length === 0, "it is revoked");
  await core.node.turns.during(core.stopLeaderTasks());
});

for (const [kind, path, stuck] of [
  ["an account", "app/creds/any", "permission denied to change accounts"],
  ["a secret of the store", "app/notes/any", "TypeError"],
] as const) {
  test(`${kind} that cannot be removed with its mount is listed from the first rejection, and tried ever more rarely`, async () => {
    let tries = 0;
    const { core, server } = await accountsCore({ keepsNotes: () => ++tries > 0 });
    const { lease_id } = (await core.get(path)).body;
    server.mood = "refuses";
    server.statements.length = 0;
    core.startLeaderTasks();
    const disabled = core.delete("sys/mounts/app");
    await core.until(() => irrevocableKeys(core).length === 1, "it was refused");
    const { leases } = await irrevocable(core);
    assert.deepEqual([leases[0].lease_id, leases[0].error], [lease_id, stuck]);
    for (let hour = 0; hour < 48; hour++) {
      core.clock.advanceSeconds(3600);
      await core.node.turns.during(core.clock.pause(100));
    }
    assert.equal((await disabled).warnings.length, 1);
    const asked = tries + server.statements.length;
    assert.ok(asked <= 16, `asked ${asked} times in two days`);
    await core.node.turns.during(core.stopLeaderTasks());
  });
}
