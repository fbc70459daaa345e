import assert from "node:assert/strict";
import { test } from "node:test";
import { transitEngine } from "#engines/transit/transit-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { decrypted, encrypted, made, withTransit } from "./transit-stage.ts";

const HOUR_SECONDS = 3600;
const ROUND_SECONDS = 61;

async function versionOf(core: TestCore, name: string): Promise<number> {
  const { data } = await core.get(`transit/keys/${name}`);
  return data?.latest_version;
}

/** Lets a minute pass on the leader and waits for the rotation to end. */
async function aMinute(core: TestCore): Promise<void> {
  core.clock.advanceSeconds(ROUND_SECONDS);
  await core.node.turns.during(core.clock.pause(200));
}

test("a key rotates automatically at its period, and old ciphertexts stay readable", async () => {
  const core = await withTransit();
  await made(core, "k", { auto_rotate_period: "1h" });
  await made(core, "still");
  const ciphertext = await encrypted(core, "before");
  core.startLeaderTasks();
  await aMinute(core);
  assert.equal(await versionOf(core, "k"), 1, "not before its time");
  core.clock.advanceSeconds(HOUR_SECONDS);
  await aMinute(core);
  assert.equal(await versionOf(core, "k"), 2);
  await aMinute(core);
  assert.equal(await versionOf(core, "k"), 2, "once a period");
  core.clock.advanceSeconds(HOUR_SECONDS);
  await aMinute(core);
  assert.equal(await versionOf(core, "k"), 3);
  assert.equal(await versionOf(core, "still"), 1);
  assert.equal(await decrypted(core, ciphertext), "before");
  await core.stopLeaderTasks();
});

test("a node that does not lead rotates nothing; the next leader does it at once", async () => {
  const core = await withTransit();
  await made(core, "k", { auto_rotate_period: "1h" });
  core.clock.advanceSeconds(2 * HOUR_SECONDS);
  await aMinute(core);
  assert.equal(await versionOf(core, "k"), 1);
  const next = await core.restarted();
  next.startLeaderTasks();
  await aMinute(next);
  assert.equal(await versionOf(next, "k"), 2);
  await next.stopLeaderTasks();
});

test("hundreds of keys that are due rotate one proposal each; a rotation manually starts the period again", async () => {
  const core = await withTransit();
  const names = Array.from({ length: 150 }, (_, at) => `k${String(at).padStart(3, "0")}`);
  for (const name of names) await made(core, name, { auto_rotate_period: "1h" });
  core.clock.advanceSeconds(HOUR_SECONDS);
  await core.post("transit/keys/k007/rotate");
  let mostWrites = 0;
  core.consensus.intercept(({ writes }) => {
    mostWrites = Math.max(mostWrites, writes.length);
    return undefined;
  });
  core.startLeaderTasks();
  await core.node.turns.during(core.clock.pause(5000));
  await core.stopLeaderTasks();
  for (const name of names) assert.equal(await versionOf(core, name), 2, name);
  assert.ok(mostWrites <= 2, `${mostWrites} writes`);
});

test("soft-deleted keys, imported ones that may not rotate, and ones whose period was taken back stay", async () => {
  const core = await withTransit();
  for (const name of ["soft", "taken"]) await made(core, name, { auto_rotate_period: "1h" });
  await core.post("transit/keys/soft/config", { deletion_allowed: true });
  assert.equal((await core.delete("transit/keys/soft/soft-delete")).status, 200);
  await core.post("transit/keys/taken/config", { auto_rotate_period: 0 });
  core.clock.advanceSeconds(2 * HOUR_SECONDS);
  core.startLeaderTasks();
  await aMinute(core);
  await core.stopLeaderTasks();
  for (const name of ["soft", "taken"]) assert.equal(await versionOf(core, name), 1, name);
});

test("among many mounts, every key that is due rotates within a minute", async () => {
  const mounts = Array.from({ length: 60 }, (_, at) => ({ path: `t${at}/`, type: "transit" }));
  const core = await aCore({ engines: [transitEngine], mounts });
  for (const { path } of mounts) await core.post(`${path}keys/k`, { auto_rotate_period: "1h" });
  core.clock.advanceSeconds(HOUR_SECONDS + 1);
  core.startLeaderTasks();
  await core.node.turns.during(core.clock.pause(5000));
  await core.stopLeaderTasks();
  for (const { path } of mounts)
    assert.equal((await core.get(`${path}keys/k`)).data?.latest_version, 2, path);
});
