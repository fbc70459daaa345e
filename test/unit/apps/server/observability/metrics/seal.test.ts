import assert from "node:assert/strict";
import { test } from "node:test";
import { MeteredSeal } from "#apps/server/observability/metrics/seal.ts";
import { Secret } from "#lib/base/secret.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { Meter } from "#lib/metrics/meter.ts";
import { TestClock } from "#test/core-harness/test-clock.ts";
import { FakePeer, FakeRemoteSeal } from "#test/fakes/fake-remote-seal.ts";

function meteredSeal(peer = new FakePeer()) {
  const clock = new TestClock();
  const seal = new MeteredSeal(new FakeRemoteSeal(peer), { name: "transit", meter: new Meter(), clock });
  return { peer, clock, seal };
}

async function wrappedBy(seal: MeteredSeal): Promise<Uint8Array> {
  const made = await seal.wrap(new Secret(randomBytes(32)), "root-key");
  assert.ok(made.kind === "wrapped");
  return made.blob;
}

test("a peer that is away is unhealthy, for as long as that lasts", async () => {
  const { peer, clock, seal } = meteredSeal();
  peer.isDown = true;
  await seal.checkHealth();
  clock.tick(30_000);
  await seal.checkHealth();
  assert.deepEqual([seal.isHealthy, seal.unreachableSeconds, seal.failingForMs], [false, 30, 30_000]);
  peer.isDown = false;
  await seal.checkHealth();
  assert.deepEqual([seal.isHealthy, seal.unreachableSeconds, seal.failingForMs], [true, 0, undefined]);
});

test("so is one that is there and does not open the root key, until it opens one", async () => {
  const { seal, clock } = meteredSeal();
  const foreign = await wrappedBy(meteredSeal().seal);
  const own = await wrappedBy(seal);
  await seal.unwrap(foreign, "root-key");
  clock.tick(5000);
  await seal.unwrap(foreign, "root-key");
  await seal.checkHealth();
  assert.deepEqual([seal.isHealthy, seal.unreachableSeconds, seal.failingForMs], [false, 0, 5000]);
  await seal.unwrap(own, "root-key");
  assert.equal(seal.isHealthy, true);
});

test("a seal that failed its health check stays unhealthy although it can decrypt", async () => {
  const { peer, seal } = meteredSeal();
  const blob = await wrappedBy(seal);
  peer.isDown = true;
  await seal.checkHealth();
  peer.isDown = false;
  await seal.unwrap(blob, "root-key");
  assert.equal(seal.isHealthy, false);
});
