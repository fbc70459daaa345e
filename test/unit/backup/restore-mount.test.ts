// A mount that is recovered from a snapshot gets back the credentials that disabling it deleted.
import assert from "node:assert/strict";
import { test } from "node:test";
import { restoreMount } from "#backup/loaded/restore-mount.ts";
import { credentialKey, credentialRecord } from "#core/effects/credential-entry.ts";
import { recoverCredentials } from "#core/effects/restored-passwords.ts";
import type { Identity } from "#core/identity/identity.ts";
import { eventOfRequest } from "#core/state/event-record.ts";
import { jobKey, recordJob } from "#core/state/job-record.ts";
import { namespaceKey, namespaceRecord } from "#core/state/namespace-record.ts";
import { Transaction } from "#core/state/transaction.ts";
import { permissionDenied } from "#lib/base/permission-denied.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { CredentialKind } from "#sdk/logical/effects/credential-kind.ts";
import { type AccountsCore, accountsCore } from "#test/effects/accounts-core.ts";

const HOUR_MS = 3_600_000;

/** Rotates after the snapshot, then disables and recovers the mount. @returns the snapshot's password */
async function recovered(
  { core, server }: AccountsCore,
  flags: Pick<CredentialKind<unknown>, "isOwnLogin" | "isLeased"> = {},
  authorizeAgain = (): void => {},
  guards = {},
): Promise<string> {
  const { thread, node, clock, consensus } = core;
  server.accounts.set("robot", "first");
  core.startLeaderTasks();
  await core.post("app/static/robot");
  const { password } = (await core.get("app/static/robot")).data;
  const snapshot = core.store.snapshot();
  const { entry, engine } = thread.router.find("root", "app/")?.mount ?? assert.fail("no mount");
  await core.post("app/static/robot");
  assert.equal((await core.delete("sys/mounts/app")).status, 204);
  await core.until(() => core.store.allKeys("job/").length === 0, "the mount's data is deleted");
  const { barrier, transactor, removal } = thread;
  const time = { pause: clock.pause, monotonicMs: () => clock.monotonicMs() };
  const options = {
    thread: { ...time, barrier, transactor, consensus, nextId: () => node.nextId() },
    removal,
    requireRoom: () => {},
    requireLoaded: () => {},
    ...guards,
    // Secrets engines have no aliases.
    identity: {} as Identity,
    snapshot,
    by: {
      accessor: undefined,
      authorizeAgain,
      event: eventOfRequest({ path: "sys/mounts/app" }, entry, { type: "mount/enable" }),
    },
    reader: new Transaction({ store: snapshot, barrier, nowMs: clock.logTimeMs() }),
  };
  const credentials = (engine.credentials ?? []).map((kind) => ({ ...kind, ...flags }));
  const mount = { entry, engine: { ...engine, credentials } };
  const warnings = await node.turns.during(restoreMount(options, "root", mount));
  assert.match(warnings.join(), /^static and root credentials are those of the snapshot/);
  return password;
}

test("a static password is recovered and applied again", async () => {
  const { core, server, restart } = await accountsCore();
  const password = await recovered({ core, server, restart });
  assert.equal((await core.get("app/static/robot")).data.password, password);
  await core.until(() => server.accounts.get("robot") === password, "the server has the password");
  await core.node.turns.during(core.stopLeaderTasks());
});

test("a mount stays disabled if the caller loses access during its recovery", async () => {
  const { core, server, restart } = await accountsCore();
  const authorizeAgain = (): never => {
    throw permissionDenied("revoked");
  };
  await assert.rejects(recovered({ core, server, restart }, {}, authorizeAgain), /permission denied/);
  await core.until(() => core.store.allKeys("job/").length === 0, "the copied data is deleted");
  assert.equal((await core.get("app/static/robot")).status, 404);
  await core.node.turns.during(core.stopLeaderTasks());
});

test("a recovery stops when the disk fills up", async () => {
  const accounts = await accountsCore();
  const { core } = accounts;
  const requireRoom = (): void => {
    if (core.store.allKeys("job/").length > 0) throw new VaultError("disk_full", "the disk is full");
  };
  await assert.rejects(recovered(accounts, {}, undefined, { requireRoom }), { code: "disk_full" });
  await core.node.turns.during(core.stopLeaderTasks());
});

test("a recovery does not begin after its snapshot was unloaded", async () => {
  const accounts = await accountsCore();
  const requireLoaded = (): never => {
    throw new VaultError("invalid_request", "unloaded");
  };
  await assert.rejects(recovered(accounts, {}, undefined, { requireLoaded }), /unloaded/);
  await accounts.core.node.turns.during(accounts.core.stopLeaderTasks());
});

test("a recovery that sealing interrupted is cleaned up in the same term", async (t) => {
  const { core, server, restart } = await accountsCore();
  const sealed = new VaultError("sealed", "Vault is sealed");
  const authorizeAgain = (): never => {
    t.mock.method(core.thread.transactor, "run", () => Promise.reject(sealed));
    throw sealed;
  };
  await assert.rejects(recovered({ core, server, restart }, {}, authorizeAgain), /sealed/);
  t.mock.restoreAll();
  // Sealing and unsealing each start an epoch.
  core.node.status.set("sealEpoch", core.node.status.get("sealEpoch") + 2);
  await core.node.turns.during(core.clock.pause(7000));
  assert.deepEqual(core.store.allKeys("job/"), []);
  await core.node.turns.during(core.stopLeaderTasks());
});

for (const flags of [{ isOwnLogin: true }, { isLeased: true }] as const)
  test(`a credential with ${Object.keys(flags)} is recovered with its schedule, and not applied`, async () => {
    const { core, server, restart } = await accountsCore({ periodMs: HOUR_MS });
    const password = await recovered({ core, server, restart }, flags);
    await core.node.turns.during(core.clock.pause(3000));
    assert.equal((await core.get("app/static/robot")).data.password, password);
    assert.equal(server.statements.length, 2);
    core.clock.advanceSeconds(HOUR_MS / 1000);
    await core.until(() => server.statements.length === 3, "the scheduled rotation runs");
    await core.node.turns.during(core.stopLeaderTasks());
  });

test("an upgrade that was running in the snapshot continues", async () => {
  const { core } = await accountsCore();
  const { thread, node, clock, consensus } = core;
  const { barrier, transactor, removal } = thread;
  const { entry, engine } = thread.router.find("root", "app/")?.mount ?? assert.fail("no mount");
  const id = `mount-upgrade-${entry.uuid}`;
  const state = { namespace: "root", uuid: entry.uuid, kind: entry.kind, type: entry.type };
  await node.turns.during(transactor.run((now) => recordJob(now, { id, kind: "mount-upgrade", state })));
  const snapshot = core.store.snapshot();
  await node.turns.during(
    transactor.run((now) => {
      now.delete(jobKey(id));
      thread.mounts.remove(now, "root", entry);
    }),
  );
  const time = { pause: clock.pause, monotonicMs: () => clock.monotonicMs() };
  const event = eventOfRequest({ path: "sys/mounts/app" }, entry, { type: "mount/enable" });
  const options = {
    thread: { ...time, barrier, transactor, consensus, nextId: () => node.nextId() },
    removal,
    requireRoom: () => {},
    requireLoaded: () => {},
    identity: {} as Identity,
    snapshot,
    by: { accessor: undefined, authorizeAgain: () => {}, event },
    reader: new Transaction({ store: snapshot, barrier, nowMs: clock.logTimeMs() }),
  };
  await node.turns.during(restoreMount(options, "root", { entry, engine }));
  assert.deepEqual(core.store.allKeys("job/"), [jobKey(id)]);
});

for (const pending of [{ next: "known", repeatAtMs: 1 }, { next: "borrowed" }])
  test(`a leased password that was pending in the snapshot is not applied: ${pending.next}`, async () => {
    const { core } = await accountsCore();
    const place = { namespace: "root", accessor: "old", kind: "lent", name: "robot" };
    const kind = { name: "lent", isLeased: true, apply: async () => {} } as const;
    const entry = { connection: "main", changedAtWallMs: 1, current: "known" };
    const { transactor } = core.thread;
    const repeated = { ...entry, ...pending };
    await core.node.turns.during(
      transactor.run((now) => now.write(credentialRecord, credentialKey(place), repeated)),
    );
    const { result } = await core.node.turns.during(
      transactor.run(async (now) => {
        for await (const step of recoverCredentials(now, { ...place, engine: { credentials: [kind] } }))
          step(now);
        return now.read(credentialRecord, credentialKey(place));
      }),
    );
    assert.deepEqual(result, entry);
  });

/** Recovers a mount into a namespace whose record gets `change` while the records are copied. */
async function recoverDuring(change: object): Promise<string[]> {
  const { core } = await accountsCore();
  const { thread, node, clock, consensus, store } = core;
  const { barrier, transactor, removal } = thread;
  const mount = thread.router.find("root", "app/")?.mount ?? assert.fail("no mount");
  const team = { id: "team", uuid: "team", path: "team/", customMetadata: {} };
  const entry = { ...mount.entry, namespace: team.id, namespacePath: team.path };
  const key = namespaceKey(team.path);
  await node.turns.during(transactor.run((now) => now.write(namespaceRecord, key, team)));
  async function* rawPages(prefix: string) {
    await transactor.run((now) => now.write(namespaceRecord, key, { ...team, ...change }));
    yield* store.rawPages(prefix);
  }
  const time = { pause: clock.pause, monotonicMs: () => clock.monotonicMs() };
  const event = eventOfRequest({ path: "sys/mounts/app" }, entry, { type: "mount/enable" });
  const options = {
    thread: { ...time, barrier, transactor, consensus, nextId: () => node.nextId() },
    removal,
    requireRoom: () => {},
    requireLoaded: () => {},
    identity: {} as Identity,
    snapshot: { rawPages },
    by: { accessor: undefined, authorizeAgain: () => {}, event },
    reader: new Transaction({ store, barrier, nowMs: clock.logTimeMs() }),
  };
  return await node.turns.during(restoreMount(options, team.id, { entry, engine: mount.engine }));
}

test("a mount is not recovered into a namespace that is deleted meanwhile", async () => {
  await assert.rejects(recoverDuring({ isClosing: true }), /the namespace team\/ was deleted/);
});

test("a mount is not recovered into a namespace that is locked meanwhile", async () => {
  await assert.rejects(recoverDuring({ unlockKeyHash: "hash" }), { code: "namespace_locked" });
});
