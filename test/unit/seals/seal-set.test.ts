// Several seals over one secret: any of them opens it, copies are renewed, and a seal alone writes what it always wrote.

import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { LocalSeal } from "#seals/local-seal.ts";
import type { SealMember } from "#seals/seal.ts";
import { SealSet } from "#seals/seal-set.ts";
import { copiesIn, mayOpen } from "#seals/sealed-copies.ts";
import { TestClock } from "#test/core-harness/test-clock.ts";
import { FakePeer, FakeRemoteSeal } from "#test/fakes/fake-remote-seal.ts";
import { nonceOfLocalBlob } from "#test/nonce-of-local-blob.ts";
import { bytesOf, ROOT_KEY, wrapped } from "../../conformance/seal/steps.ts";
import { runSealContract } from "../../conformance/seal-contract.ts";

const clock = new TestClock();
const KEY = randomBytes(32);

function local(name: string, key: Uint8Array = randomBytes(32)): SealMember {
  const kind = { type: "local", unsealsBy: "itself" } as const;
  return { name, seal: new LocalSeal(kind, [{ id: "", key: new Secret(key.slice()) }]) };
}

function remote(name: string): SealMember & { peer: FakePeer } {
  const peer = new FakePeer();
  return { name, peer, seal: new FakeRemoteSeal(peer) };
}

const setOf = (...members: SealMember[]) => new SealSet(members, clock.pause);
const rootKey = () => Secret.ofText(ROOT_KEY);

runSealContract(
  {
    type: "local",
    unsealsBy: "itself",
    open: async () => setOf(local("a", KEY)),
    openWithOtherKey: async () => setOf(local("a")),
    nonceOf: (blob) => nonceOfLocalBlob(blob, "local"),
    keyBytes: [KEY],
  },
  "a set of one seal",
);

test("either of two opens the secret, also while the other is away or gives no response", async () => {
  const [a, b] = [remote("a"), local("b")];
  const set = setOf(a, b);
  assert.equal(set.type, "multiseal");
  const blob = await wrapped(set, rootKey());
  assert.deepEqual(
    copiesIn(blob).map(({ name, type }) => [name, type]),
    [
      ["a", "remote"],
      ["b", "local"],
    ],
  );
  a.peer.isDown = true;
  assert.deepEqual(bytesOf(await set.unwrap(blob, "root-key")), utf8(ROOT_KEY));
  assert.deepEqual(await set.checkHealth(), { healthy: true });
  a.seal.unwrap = () => new Promise<never>(() => {});
  const opening = set.unwrap(blob, "root-key");
  clock.tick(1000);
  assert.deepEqual(bytesOf(await opening), utf8(ROOT_KEY));
  assert.deepEqual(bytesOf(await setOf(b).unwrap(blob, "root-key")), utf8(ROOT_KEY), "the other one is gone");
});

test("the copy of a seal that is away is kept, and made again when it is back under another key", async () => {
  const [a, b] = [remote("a"), remote("b")];
  const set = setOf(a, b);
  const first = await wrapped(set, rootKey());
  assert.deepEqual([set.needsRewrap(first), set.hasWrappedAll(first)], [false, true]);
  b.peer.isDown = true;
  a.peer.rotate();
  await set.checkHealth();
  assert.equal(set.needsRewrap(first), true);
  const made = await set.wrap(rootKey(), "root-key", first);
  assert.ok(made.kind === "wrapped");
  assert.deepEqual([set.needsRewrap(made.blob), set.hasWrappedAll(made.blob)], [false, true]);
  assert.deepEqual(copiesIn(made.blob)[1]?.blob, copiesIn(first)[1]?.blob);
  const without = await wrapped(set, rootKey());
  assert.equal(copiesIn(without).length, 1, "the copy of another secret is not kept");
  assert.deepEqual([set.needsRewrap(without), set.hasWrappedAll(without)], [false, false]);
  b.peer.isDown = false;
  await set.checkHealth();
  assert.equal(set.needsRewrap(without), true);
});

test("a second seal is added to what one has wrapped, and taken away again", async () => {
  const [a, b] = [local("a"), local("b")];
  const set = setOf(a);
  const alone = await wrapped(set, rootKey());
  assert.equal(copiesIn(alone)[0]?.name, undefined);
  set.replace([a, b]);
  assert.deepEqual(bytesOf(await set.unwrap(alone, "root-key")), utf8(ROOT_KEY));
  assert.deepEqual([set.needsRewrap(alone), set.hasWrappedAll(alone)], [true, false]);
  const both = await wrapped(set, rootKey());
  set.replace([b]);
  assert.equal(set.needsRewrap(both), true, "the copy of the seal that is gone must go too");
  assert.deepEqual(bytesOf(await set.unwrap(both, "root-key")), utf8(ROOT_KEY));
  const last = await wrapped(set, rootKey());
  assert.deepEqual(
    bytesOf(await b.seal.unwrap(last, "root-key")),
    utf8(ROOT_KEY),
    "as it wrote it alone before",
  );
});

test("when none opens it, every one says why; damaged copies and those of other seals are told apart", async () => {
  const [a, b] = [remote("a"), local("b")];
  const set = setOf(a, b);
  const blob = await wrapped(set, rootKey());
  a.peer.isDown = true;
  const others = await setOf(a, local("b")).unwrap(blob, "root-key");
  assert.ok(others.kind === "unreachable");
  assert.match(others.reason, /^a: the peer refuses connections$/);
  a.peer.isDown = false;
  const wrong = await setOf(remote("a"), local("b")).unwrap(blob, "root-key");
  assert.ok(wrong.kind === "wrong-key");
  assert.match(wrong.reason, /^a: the peer does not decrypt it; b: it was not encrypted with this key$/);
  const elsewhere = new FakeRemoteSeal(new FakePeer());
  assert.equal(mayOpen(elsewhere, await wrapped(b.seal, rootKey())), false);
  for (let bit = 0; bit < blob.length * 8; bit += 7) {
    const flipped = blob.slice();
    flipped[bit >> 3] = (flipped[bit >> 3] ?? 0) ^ (1 << (bit & 7));
    assert.notEqual((await set.unwrap(flipped, "root-key")).kind, "unwrapped", `bit ${bit}`);
  }
});

test("a seal whose key is lost does not cause repeated rewraps", async () => {
  const [lost, other] = [remote("lost"), local("other")];
  const set = setOf(lost, other);
  const blob = await wrapped(set, rootKey());
  lost.peer.isDown = true;
  lost.seal.unwrap = async () => ({ kind: "wrong-key", reason: "the key is missing" });
  await set.checkHealth();
  await set.unwrapByEach(blob, "root-key");
  assert.equal(set.needsRewrap(blob), false);
  lost.peer.isDown = false;
  await set.checkHealth();
  assert.equal(set.needsRewrap(blob), true);
});
