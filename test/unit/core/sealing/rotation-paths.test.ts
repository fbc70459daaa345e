import assert from "node:assert/strict";
import { test } from "node:test";
import { recordTerm } from "#core/barrier/sealed-record.ts";
import { MAX_OPERATIONS, MIN_OPERATIONS } from "#core/sealing/rotation.ts";
import { type RotationDependencies, rotationPaths } from "#core/sealing/rotation-paths.ts";
import { aSystem } from "#test/core-harness/a-system.ts";
import { childOf } from "../tokens/stage/child-of.ts";

const CONFIG = "sys/rotate/config";

async function aRotatingCore() {
  const dependencies = { encryptions: (term: number) => 100 * term } as RotationDependencies;
  const core = await aSystem(rotationPaths(dependencies), { policies: { writer: { "sys/*": ["update"] } } });
  Object.assign(dependencies, { barrier: core.thread.barrier, cache: core.thread.cache });
  return core;
}

for (const path of ["sys/rotate", "sys/rotate/keyring"])
  test(`${path} needs sudo, and adds the key that new records use`, async () => {
    const core = await aRotatingCore();
    assert.equal((await core.post(path, {}, await childOf(core, { policies: ["writer"] }))).status, 403);
    assert.equal((await core.post(path)).status, 204);
    const { data } = await core.get("sys/key-status");
    assert.deepEqual(data, { term: 2, encryptions: 200, install_time: "2026-01-02T03:04:05Z" });
    const { barrier } = core.thread;
    barrier.reloadKeyring();
    assert.equal(recordTerm(barrier.encrypt("a", Uint8Array.of(1))), 2);
  });

test("each rotation setting is stored up to its limits, and keeps the others", async () => {
  const core = await aRotatingCore();
  let expected = { enabled: true, interval: 0 as string | number, max_operations: MAX_OPERATIONS };
  assert.deepEqual((await core.get(CONFIG)).data, expected);
  for (const change of [
    { max_operations: MIN_OPERATIONS },
    { interval: "24h0m0s" },
    { enabled: false },
    { max_operations: MAX_OPERATIONS },
    { interval: 0 },
  ]) {
    await core.post(CONFIG, change);
    expected = { ...expected, ...change };
    assert.deepEqual((await core.get(CONFIG)).data, expected);
  }
});

test("rotation settings beyond their limits are rejected", async () => {
  const core = await aRotatingCore();
  for (const body of [
    { max_operations: MIN_OPERATIONS - 1 },
    { max_operations: MAX_OPERATIONS + 1 },
    { interval: 86_399 },
  ])
    assert.match((await core.post(CONFIG, body)).errors.join(), new RegExp(`${Object.keys(body)} must be`));
});
