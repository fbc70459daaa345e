import assert from "node:assert/strict";
import { after, test } from "node:test";
import { setImmediate, setInterval } from "node:timers/promises";
import { utf8 } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { decodeBlob } from "#seals/sealed-blob.ts";
import { TRANSIT, TransitSeal } from "#seals/transit/transit-seal.ts";
import type { TransitSettings } from "#seals/transit/transit-settings.ts";
import { RecordingLogger } from "#test/core-harness/recording-logger.ts";
import { TestClock } from "#test/core-harness/test-clock.ts";
import { FakeTransitPeer, type PeerFault } from "#test/fakes/fake-transit-peer.ts";
import { runSealContract } from "../../../conformance/seal-contract.ts";

const peer = await FakeTransitPeer.start();
const other = await FakeTransitPeer.start();
after(async () => {
  await peer[Symbol.asyncDispose]();
  await other[Symbol.asyncDispose]();
});

const TOKEN = "canary-of-the-token-for-the-peer";

function settingsFor(address: string): TransitSettings {
  return {
    address,
    namespace: undefined,
    mountPath: "transit",
    keyName: "autounseal",
    login: { method: "token", token: { kind: "value", secret: Secret.ofText(TOKEN) } },
    renewsToken: true,
    tls: {},
  };
}

function openSeal(address: string, changes: Partial<TransitSettings> = {}) {
  const clock = new TestClock();
  const surroundings = { clock, pause: clock.pause, logger: new RecordingLogger() };
  return new TransitSeal({ ...settingsFor(address), ...changes }, surroundings);
}

runSealContract({
  ...TRANSIT,
  open: async () => openSeal(peer.address),
  openWithOtherKey: async () => openSeal(other.address),
  openAfterRotation: async () => {
    peer.rotate();
    return openSeal(peer.address);
  },
  cutOff: () => {
    peer.fault = "hang up";
    return () => {
      peer.fault = undefined;
    };
  },
  nonceOf: (blob) => {
    const parts = decodeBlob(blob, "transit");
    if (parts.kind !== "blob") assert.fail(parts.kind);
    const length = new DataView(parts.body.buffer, parts.body.byteOffset).getUint16(0);
    return parts.body.subarray(2 + length, 2 + length + 12);
  },
  keyBytes: [utf8(TOKEN), ...peer.keys],
});

test("the peer never sees what it guards", async () => {
  const seal = openSeal(peer.address);
  const rootKey = utf8("canary-of-the-root-key-987654321");
  const made = await seal.wrap(new Secret(rootKey.slice()), "root-key");
  assert.ok(made.kind === "wrapped");
  const outcome = await seal.unwrap(made.blob, "root-key");
  assert.ok(outcome.kind === "unwrapped");
  assert.deepEqual(new Uint8Array(outcome.secret.reveal()), rootKey);
  assert.ok(peer.seen.length >= 3);
  assert.ok(!peer.seen.includes(Buffer.from(rootKey).toString("base64")));
  await seal.close();
});

const FAULTS: readonly [PeerFault, RegExp][] = [
  ["hang up", /closed the connection/],
  ["error 500", /responded with 500: internal error/],
  ["sealed", /responded with 503: Vault is sealed/],
  ["noise", /larger than the client's limit/],
  ["no JSON", /is not a JSON object/],
  ["empty object", /response contains no/],
  ["wrong type", /response contains no/],
  ["broken base64", /response contains no/],
];

for (const [fault, reason] of FAULTS) {
  test(`a peer with ${fault} is out of reach, says why, and is used again once it is well`, async () => {
    const seal = openSeal(peer.address);
    const made = await seal.wrap(Secret.ofText("the root key"), "root-key");
    assert.ok(made.kind === "wrapped");
    peer.fault = fault;
    try {
      const wrapping = await seal.wrap(Secret.ofText("the root key"), "root-key");
      const unwrapping = await seal.unwrap(made.blob, "root-key");
      const health = await seal.checkHealth();
      assert.ok(wrapping.kind === "unreachable" && unwrapping.kind === "unreachable" && !health.healthy);
      for (const said of [wrapping.reason, unwrapping.reason, health.reason]) assert.match(said, reason);
    } finally {
      peer.fault = undefined;
    }
    assert.equal((await seal.unwrap(made.blob, "root-key")).kind, "unwrapped");
    await seal.close();
  });
}

test("a peer that gives another key's ciphertext is not trusted with a secret", async () => {
  const seal = openSeal(peer.address);
  for (const fault of ["other key", "own invention"] as const) {
    peer.fault = fault;
    const outcome = await seal.wrap(Secret.ofText("the root key"), "root-key");
    const health = await seal.checkHealth();
    peer.fault = undefined;
    assert.equal(outcome.kind, "unreachable", fault);
    assert.equal(health.healthy, false, fault);
  }
  await seal.close();
});

test("a peer that decrypts to something else is found out by the blob itself", async () => {
  const seal = openSeal(peer.address);
  const made = await seal.wrap(Secret.ofText("the root key"), "root-key");
  assert.ok(made.kind === "wrapped");
  peer.fault = "own invention";
  const outcome = await seal.unwrap(made.blob, "root-key");
  peer.fault = undefined;
  assert.equal(outcome.kind, "wrong-key");
  await seal.close();
});

test("a peer that never responds, or never finishes, times out", {
  timeout: 20_000,
}, async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  peer.fault = "silence";
  other.fault = "trickle";
  const asked = peer.requests.length;
  let given = 0;
  const slow = [peer, other].map(async ({ address }) => {
    const seal = openSeal(address);
    const outcome = await seal.wrap(Secret.ofText("the root key"), "root-key");
    given++;
    assert.ok(outcome.kind === "unreachable");
    assert.match(outcome.reason, /time limit of 10 s/);
    await seal.close();
  });
  // The second trickle leaves when the first has long arrived.
  for await (const _ of setInterval(10)) if (peer.requests.length > asked && other.trickles > 1) break;
  t.mock.timers.tick(9_999);
  await setImmediate();
  assert.equal(given, 0);
  t.mock.timers.tick(1);
  await Promise.all(slow);
  peer.fault = undefined;
  other.fault = undefined;
});

test("a mount or a key that is not there is named by the peer's own words", async () => {
  const seal = openSeal(peer.address, { mountPath: "elsewhere" });
  const outcome = await seal.wrap(Secret.ofText("the root key"), "root-key");
  assert.ok(outcome.kind === "unreachable");
  assert.match(outcome.reason, /404: no handler for route/);
  await seal.close();
});

for (const fault of ["hang up", "sealed", "error 500"] as const) {
  test(`the seal passes over an address that fails with "${fault}", and stays with the next`, async (t) => {
    await using failing = await FakeTransitPeer.start();
    failing.fault = fault;
    const seal = openSeal(failing.address, { otherAddresses: [other.address] });
    t.after(() => seal.close());
    assert.deepEqual(await seal.checkHealth(), { healthy: true });
    assert.equal(failing.requests.length, 1);
  });
}

test("a rejected login is no wrong key, and is repeated at no address before a reload", async (t) => {
  await using strict = await FakeTransitPeer.start();
  const password = { kind: "value", secret: Secret.ofText("secret") } as const;
  const login = { method: "userpass", mountPath: "userpass", username: "seal", password } as const;
  const settings = { ...settingsFor(strict.address), otherAddresses: [strict.address], login };
  const seal = openSeal(strict.address);
  t.after(() => seal.close());
  const made = await seal.wrap(Secret.ofText("root key"), "root-key");
  assert.ok(made.kind === "wrapped");
  seal.reload(settings);
  for (let round = 0; round < 6; round++)
    assert.equal((await seal.unwrap(made.blob, "root-key")).kind, "unreachable");
  assert.equal(strict.logins, 1);
  strict.accounts.set("seal", { secret: "secret", token: { ttl: 60, renewable: true } });
  seal.reload(settings);
  assert.equal((await seal.unwrap(made.blob, "root-key")).kind, "unwrapped");
});

test("a rejected login is repeated as soon as the peer is restored", async (t) => {
  await using emptied = await FakeTransitPeer.start();
  const password = { kind: "value", secret: Secret.ofText("secret") } as const;
  const login = { method: "userpass", mountPath: "userpass", username: "seal", password } as const;
  const seal = openSeal(emptied.address, { login });
  t.after(() => seal.close());
  assert.equal((await seal.checkHealth()).healthy, false);
  emptied.accounts.set("seal", { secret: "secret", token: { ttl: 60, renewable: true } });
  emptied.clusterId = "restored";
  await seal.checkHealth();
  assert.deepEqual(await seal.checkHealth(), { healthy: true });
});

test("a peer node that has missed a key rotation is passed over, and proves no wrong key", async (t) => {
  await using current = await FakeTransitPeer.start();
  await using lagging = await FakeTransitPeer.start();
  lagging.keys.splice(0, 1, ...current.keys);
  lagging.servesStaleReads = true;
  current.rotate();
  const seal = openSeal(current.address);
  t.after(() => seal.close());
  const made = await seal.wrap(Secret.ofText("root key"), "root-key");
  assert.ok(made.kind === "wrapped");
  seal.reload({ ...settingsFor(lagging.address), otherAddresses: [current.address] });
  assert.equal((await seal.unwrap(made.blob, "root-key")).kind, "unwrapped");
  seal.reload(settingsFor(lagging.address));
  assert.equal((await seal.unwrap(made.blob, "root-key")).kind, "unreachable");
});

test("a peer node without a leader encrypts only if it has the key version in use", async (t) => {
  await using current = await FakeTransitPeer.start();
  await using lagging = await FakeTransitPeer.start();
  lagging.servesStaleReads = true;
  current.rotate();
  const seal = openSeal(current.address);
  t.after(() => seal.close());
  const kinds = [];
  for (const { address } of [lagging, current, lagging]) {
    seal.reload(settingsFor(address));
    kinds.push((await seal.wrap(Secret.ofText("root key"), "root-key")).kind);
  }
  assert.deepEqual(kinds, ["wrapped", "wrapped", "unreachable"]);
});
