// A mount whose accounts lie on another server is gone only when they are.
import assert from "node:assert/strict";
import { test } from "node:test";
import { MOUNTS_GENERATION_KEY, mountKey, mountRecord } from "#core/state/mount-entry.ts";
import { accountsCore, leaseKeys } from "#test/effects/accounts-core.ts";

test("a disabled mount serves nobody, keeps its path, and goes when its server has dropped the accounts", async () => {
  const { core, server } = await accountsCore();
  for (let count = 0; count < 3; count++) await core.get("app/creds/any");
  server.mood = "unreachable";
  core.startLeaderTasks();
  const { uuid, accessor } = (await core.get("sys/mounts/app")).data;
  const disabled = core.delete("sys/mounts/app");
  await core.node.turns.during(core.clock.pause(100));
  core.clock.advanceSeconds(20);
  assert.match((await disabled).warnings[0] ?? "", /keeps its path until its leases are revoked/);
  assert.equal((await core.get("app/creds/any")).status, 404);
  assert.equal(server.accounts.size, 3);
  const isTaken = () => core.store.allKeys("mount/root/app/").length === 1;
  assert.equal(isTaken(), true);
  server.mood = "well";
  await core.until(() => !isTaken(), "the mount is gone");
  assert.deepEqual([server.accounts.size, leaseKeys(core)], [0, []]);
  await core.until(() => core.store.allKeys("job/").length === 0, "its data are deleted");
  const rest = core.store.allKeys().filter((key) => key.includes(uuid) || key.includes(accessor));
  assert.deepEqual(rest, []);
  assert.equal(core.store.allKeys(MOUNTS_GENERATION_KEY).length, 1);
  await core.node.turns.during(core.stopLeaderTasks());
});

test("a disabled mount that waits for its leases rotates no password", async () => {
  const { core, server } = await accountsCore({ periodMs: 60_000 });
  server.accounts.set("app", "first");
  await core.post("app/static/app");
  await core.get("app/creds/any");
  const password = server.accounts.get("app");
  const { thread, node } = core;
  const entry = thread.mounts.at("root", "app/");
  assert.ok(entry);
  await node.turns.during(
    thread.transactor.run((now) =>
      now.write(mountRecord, mountKey("root", "app/"), { ...entry, isClosing: true }),
    ),
  );
  core.startLeaderTasks();
  core.clock.advanceSeconds(700);
  await core.until(() => leaseKeys(core).every((key) => !key.startsWith("lease/")), "the lease is revoked");
  assert.equal(server.accounts.get("app"), password);
  await node.turns.during(core.stopLeaderTasks());
});
