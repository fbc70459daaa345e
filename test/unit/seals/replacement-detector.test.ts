// Which copies a rewrap keeps in a process that has never decrypted them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Secret } from "#lib/base/secret.ts";
import { OpenedCopies } from "#seals/opened-copies.ts";
import { asReplaced } from "#seals/replaced-copies.ts";
import { copiesToKeep } from "#seals/replacement-detector.ts";
import { encodeCopies, type SealedCopy } from "#seals/sealed-copies.ts";
import { FakePeer, FakeRemoteSeal } from "#test/fakes/fake-remote-seal.ts";

async function copyBy(seal: FakeRemoteSeal): Promise<SealedCopy> {
  const made = await seal.wrap(new Secret(new Uint8Array(32).fill(7)), "root-key");
  assert.ok(made.kind === "wrapped");
  return { name: "a", type: seal.type, blob: made.blob };
}

const seal = new FakeRemoteSeal(new FakePeer());
const own = await copyBy(seal);
const other = await copyBy(new FakeRemoteSeal(new FakePeer()));

async function keptOf(copies: SealedCopy[], mayBeForeign: boolean, fresh = own): Promise<number | undefined> {
  const rewrap = { before: encodeCopies(copies), nowMs: 1, mayBeForeign };
  return (await copiesToKeep({ name: "a", seal, isOnlyOfType: true }, fresh.blob, rewrap, new OpenedCopies()))
    ?.length;
}

test("an undecryptable copy with the seal's name is kept", async () => {
  assert.equal(await keptOf([other], false), 1);
});

test("it is not kept if the seal decrypts another copy, as after a renaming", async () => {
  assert.equal(await keptOf([other, { ...own, name: "b" }], false), 0);
});

test("it is not kept if it may be another site's", async () => {
  assert.equal(await keptOf([other], true), 0);
});

test("it is kept at any site once the seal has returned to a replaced key", async () => {
  assert.equal(await keptOf([other, asReplaced(own, { seal: "a", atMs: 0 })], true), 1);
});

test("a rewrap is abandoned if the seal cannot decrypt its new copy", async () => {
  assert.equal(await keptOf([own], false, other), undefined);
});
