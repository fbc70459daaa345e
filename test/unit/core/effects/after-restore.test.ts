// Whose data a restored cluster holds, and passwords that are first set right after a restore.
import assert from "node:assert/strict";
import { test } from "node:test";
import { credentialKey, credentialRecord } from "#core/effects/credential-entry.ts";
import { EffectsOwner } from "#core/effects/effects-owner.ts";
import { CLUSTER_KEY, clusterRecord } from "#core/state/cluster-record.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { accountsCore } from "#test/effects/accounts-core.ts";

test("restored data counts as original only if this cluster restored its own snapshot", async () => {
  const { thread, node } = await aCore();
  const { cache, transactor } = thread;
  const ownerIn = (cluster: string, wasRestored: boolean) =>
    new EffectsOwner({
      cache,
      clusterId: () => cluster,
      oldestVersion: () => 0,
      wasRestored: () => wasRestored,
      wasMigrated: () => false,
      isRestorePending: () => false,
      replacedDataId: () => "data",
    });
  await node.turns.during(
    transactor.run((now) => now.write(clusterRecord, CLUSTER_KEY, { name: "a", id: "data" })),
  );
  cache.refresh();
  assert.equal(ownerIn("production", false).originalDataId(), "data");
  assert.equal(ownerIn("staging", true).originalDataId(), undefined, "as restored by 0.1.0");
  await node.turns.during(transactor.run((now) => ownerIn("production", true).noteRestore(now)));
  cache.refresh();
  assert.equal(ownerIn("production", true).originalDataId(), "data");
  assert.equal(ownerIn("staging", true).originalDataId(), undefined);
});

for (const [replacedId, isHeld] of [
  ["data", false],
  ["other", true],
  [undefined, true],
] as const)
  test(`a leader that completes a restore over ${replacedId} ${isHeld ? "holds" : "does not hold"} effects`, async () => {
    const { thread, node } = await aCore();
    const { cache, transactor } = thread;
    const owner = new EffectsOwner({
      cache,
      clusterId: () => "production",
      oldestVersion: () => 0,
      wasRestored: () => true,
      wasMigrated: () => false,
      isRestorePending: () => false,
      replacedDataId: () => replacedId,
    });
    await node.turns.during(
      transactor.run((now) => {
        now.write(clusterRecord, CLUSTER_KEY, { name: "a", id: "data" });
        owner.noteRestore(now);
      }),
    );
    cache.refresh();
    assert.equal(owner.copyReason() !== undefined, isHeld);
  });

test("the original holds all effects when it restores the snapshot of a released copy", async () => {
  const { thread, node } = await aCore();
  const { cache, transactor } = thread;
  const ownerIn = (cluster: string, replacedId: string) =>
    new EffectsOwner({
      cache,
      clusterId: () => cluster,
      oldestVersion: () => 0,
      wasRestored: () => true,
      wasMigrated: () => false,
      isRestorePending: () => false,
      replacedDataId: () => replacedId,
    });
  const [original, copy] = [ownerIn("production", "data"), ownerIn("staging", "other")];
  const steps: ((now: Transaction) => void)[] = [
    (now) => now.write(clusterRecord, CLUSTER_KEY, { name: "a", id: "data" }),
    (now) => copy.noteRestore(now),
    (now) => copy.claim(now),
    (now) => original.noteRestore(now),
  ];
  for (const step of steps) {
    await node.turns.during(transactor.run(step));
    cache.refresh();
  }
  assert.notEqual(original.copyReason(), undefined);
});

test("a password that is first set right after a restore has its rotation times", async () => {
  const { core, server } = await accountsCore({ periodMs: 3_600_000 });
  for (const name of ["old", "new"]) server.accounts.set(name, "first");
  await core.post("app/static/old");
  core.consensus.stepDown();
  const restored = await core.succeeded({ ...core.node.disk, store: core.store.restored() });
  const { thread, node, clock } = restored;
  restored.startLeaderTasks();
  await restored.until(() => server.statements.length === 2, "the restored password is applied");
  const beforeMs = clock.wallMs();
  await restored.post("app/static/new");
  const accessor = thread.mounts.at("root", "app/")?.accessor ?? "";
  const key = credentialKey({ namespace: "root", accessor, kind: "static", name: "new" });
  const { result } = await node.turns.during(thread.transactor.run((now) => now.read(credentialRecord, key)));
  assert.ok(result?.repeatAtMs !== undefined && result.changedAtWallMs >= beforeMs);
  assert.equal(result.nextChangeWallMs, result.changedAtWallMs + 3_600_000);
  await node.turns.during(restored.stopLeaderTasks());
});

/** A static account with hourly rotation, whose password was just applied again after a restore. */
async function restoredAccount({ hasHistory = false, ageSeconds = 0, isResettable = false } = {}) {
  const { core, server, restart } = await accountsCore({ periodMs: 3_600_000, isResettable });
  server.accounts.set("robot", "first");
  await core.post("app/static/robot");
  const { password } = (await core.get("app/static/robot")).data;
  const setPassword = server.setPassword.bind(server);
  if (hasHistory)
    server.setPassword = async (name, next) => {
      if (next === password) throw new RejectedCallError("refused", "the password is in the history");
      await setPassword(name, next);
    };
  core.node.disk.store = core.store.restored();
  core.clock.advanceSeconds(ageSeconds);
  const restored = await restart(core);
  restored.startLeaderTasks();
  const passes = async (seconds: number): Promise<void> => {
    restored.clock.advanceSeconds(seconds);
    await restored.node.turns.during(restored.clock.pause(3000));
  };
  await passes(0);
  const requireRotated = async (): Promise<void> => {
    assert.notEqual(server.accounts.get("robot"), password);
    assert.equal((await restored.get("app/static/robot")).data.password, server.accounts.get("robot"));
    await restored.node.turns.during(restored.stopLeaderTasks());
  };
  return { core: restored, server, password, passes, requireRotated };
}

for (const hasHistory of [false, true]) {
  const server = `${hasHistory ? "with" : "without"} a password history`;

  test(`a rotation right after a restore changes the password, ${server}`, async () => {
    const { core, requireRotated } = await restoredAccount({ hasHistory });
    assert.equal((await core.post("app/static/robot")).status, 204);
    await requireRotated();
  });

  test(`a restore does not postpone an overdue rotation, ${server}`, async () => {
    const { passes, requireRotated } = await restoredAccount({ hasHistory, ageSeconds: 4000 });
    for (let minute = 0; minute < 3; minute++) await passes(61);
    await requireRotated();
  });
}

test("with a password history, rotations return to their period after a restore", async () => {
  const { core, server } = await accountsCore({ periodMs: 20_000 });
  server.accounts.set("robot", "first");
  await core.post("app/static/robot");
  const history = new Set([server.accounts.get("robot")]);
  const setPassword = server.setPassword.bind(server);
  server.setPassword = async (name, next) => {
    if (history.has(next)) throw new RejectedCallError("refused", "the password is in the history");
    history.add(next);
    await setPassword(name, next);
  };
  core.consensus.stepDown();
  const restored = await core.succeeded({ ...core.node.disk, store: core.store.restored() });
  restored.startLeaderTasks();
  const rotationsIn = async (seconds: number): Promise<number> => {
    const before = history.size;
    for (let passed = 0; passed < seconds; passed += 10) {
      restored.clock.advanceSeconds(9);
      await restored.node.turns.during(restored.clock.pause(1000));
    }
    return history.size - before;
  };
  await rotationsIn(300);
  assert.ok((await rotationsIn(240)) >= 8);
  await restored.node.turns.during(restored.stopLeaderTasks());
});

test("updating the connection retries a rejected password at once", async () => {
  const { core, server, password, passes } = await restoredAccount();
  server.mood = "refuses";
  for (let attempt = 0; attempt < 5; attempt++) await passes(100);
  server.mood = "well";
  server.accounts.set("robot", "late");
  await core.post("app/config");
  await passes(0);
  assert.equal(server.accounts.get("robot"), password);
  await core.node.turns.during(core.stopLeaderTasks());
});

test("a rejected rotation does not cancel the repetition after a restore", async () => {
  const { core, server, password, passes } = await restoredAccount();
  server.mood = "refuses";
  assert.notEqual((await core.post("app/static/robot")).status, 204);
  server.mood = "well";
  server.accounts.set("robot", "late");
  await passes(120);
  assert.equal(server.accounts.get("robot"), password);
  await core.node.turns.during(core.stopLeaderTasks());
});

test("a rotation right after a restore keeps the previous password", async () => {
  const { core, password, passes, requireRotated } = await restoredAccount();
  const { thread, node } = core;
  await core.post("app/static/robot");
  await passes(120);
  const accessor = thread.mounts.at("root", "app/")?.accessor ?? "";
  const key = credentialKey({ namespace: "root", accessor, kind: "static", name: "robot" });
  const { result } = await node.turns.during(thread.transactor.run((now) => now.read(credentialRecord, key)));
  assert.equal(result?.previous, password);
  await requireRotated();
});

for (const isOwn of [true, false])
  test(`a snapshot without an owner counts from ${isOwn ? "its restore" : "the release"}`, async () => {
    const { thread, node, clock } = await aCore();
    const { cache, transactor } = thread;
    const owner = new EffectsOwner({
      cache,
      clusterId: () => "production",
      oldestVersion: () => 0,
      wasRestored: () => true,
      wasMigrated: () => false,
      isRestorePending: () => false,
      replacedDataId: () => (isOwn ? "data" : "other"),
    });
    const timeOf = async (step: (now: Transaction) => void): Promise<number> => {
      const { result } = await node.turns.during(
        transactor.run((now) => {
          step(now);
          return now.nowMs;
        }),
      );
      cache.refresh();
      return result;
    };
    await timeOf((now) => now.write(clusterRecord, CLUSTER_KEY, { name: "a", id: "data" }));
    const restoreMs = await timeOf((now) => owner.noteRestore(now));
    const laterMs = restoreMs + 86_400_000;
    assert.equal(owner.restoredAtMs(laterMs), isOwn ? restoreMs : laterMs);
    clock.advanceSeconds(3600);
    const releaseMs = await timeOf((now) => owner.release(now));
    assert.equal(owner.restoredAtMs(laterMs), isOwn ? restoreMs : releaseMs);
  });

for (const event of ["the release of a restored copy", "a DR failover"])
  test(`${event} undoes a rotation that the data lacks`, async () => {
    const { core, server, restart } = await accountsCore({ periodMs: 3_600_000 });
    server.accounts.set("robot", "first");
    await core.post("app/static/robot");
    const { password } = (await core.get("app/static/robot")).data;
    server.accounts.set("robot", "lost");
    const isFailover = event === "a DR failover";
    if (isFailover) core.node.disk.lastFailover = { id: "old", atMs: core.clock.wallMs() };
    else Object.assign(core.node.disk, { store: core.store.restored(), clusterId: "copy" });
    const next = await restart(core);
    if (!isFailover) await next.post("sys/leases/release");
    next.startLeaderTasks();
    await next.until(() => server.accounts.get("robot") === password, "the password is applied again");
    const { effectsOwner } = next.thread.effectServices;
    assert.equal(effectsOwner.hasStalePasswords, false);
    assert.equal(effectsOwner.restoredAtMs(1) === 0, isFailover, "only a restore extends leases");
    await next.node.turns.during(next.stopLeaderTasks());
  });

test("a new leader immediately completes a rotation that began right after a restore", async () => {
  const { core, server } = await restoredAccount({ isResettable: true });
  const setPassword = server.setPassword.bind(server);
  server.setPassword = async (name, next) => {
    server.setPassword = setPassword;
    await setPassword(name, next);
    core.consensus.stepDown();
  };
  assert.equal((await core.post("app/static/robot")).status, 409);
  await core.node.turns.during(core.stopLeaderTasks());
  const successor = await core.succeeded(core.node.disk);
  successor.startLeaderTasks();
  await successor.node.turns.during(successor.clock.pause(2000));
  assert.equal((await successor.get("app/static/robot")).data.password, server.accounts.get("robot"));
  await successor.node.turns.during(successor.stopLeaderTasks());
});

test("a rotation is applied again immediately if it has overtaken the restored password", async () => {
  const { core, server, passes, requireRotated } = await restoredAccount();
  const rotated = Promise.withResolvers<void>();
  const setPassword = server.setPassword.bind(server);
  server.setPassword = async (name, next) => {
    server.setPassword = setPassword;
    await rotated.promise;
    await setPassword(name, next);
  };
  await passes(60);
  assert.equal((await core.post("app/static/robot")).status, 204);
  rotated.resolve();
  await passes(0);
  await requireRotated();
});
