import assert from "node:assert/strict";
import { Decipheriv } from "node:crypto";
import { type TestContext, test } from "node:test";
import { Barrier, loadKeyring } from "#core/barrier/barrier.ts";
import { KEY_MEMORY_BYTES, KeyMemory } from "#core/barrier/key-memory.ts";
import { KEYRING_KEY, Keyring } from "#core/barrier/keyring.ts";
import { encodeUpgrade, ROOT_KEY_UPGRADE_KEY } from "#core/barrier/root-key-upgrade.ts";
import { DamagedRecordError, recordTerm, sealRecord } from "#core/barrier/sealed-record.ts";
import { concatBytes, utf8, utf8Text } from "#lib/base/bytes.ts";
import type { StoredValue } from "#storage/kv-store.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";

const SECRET = utf8("secret");
const SEALED = { code: "sealed" };
const keyOf = (byte: number) => new Uint8Array(32).fill(byte);
const keyringOf = (...terms: number[]) =>
  new Keyring(terms.map((term) => ({ term, installedAtMs: 0, key: keyOf(term) }))).encode();

/** Unsealed with the root key `keyOf(100)`, and terms 1 and 2. */
function aBarrier() {
  const keys = new KeyMemory(new SharedArrayBuffer(KEY_MEMORY_BYTES));
  const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
  const store = new Map<string, StoredValue>();
  const reported = { encryptions: 0, damaged: [] as string[] };
  const put = (key: string, value: Uint8Array) =>
    store.set(key, { value, version: (store.get(key)?.version ?? 0) + 1 });
  const storeKeyring = (rootKey: number, ...terms: number[]) =>
    put(KEYRING_KEY, sealRecord({ term: 0, key: keyOf(rootKey) }, KEYRING_KEY, keyringOf(...terms)));
  const storeUpgrades = (...changes: [number, number][]) =>
    put(
      ROOT_KEY_UPGRADE_KEY,
      concatBytes(...changes.map(([from, to]) => encodeUpgrade(keyOf(from), keyOf(to), 0))),
    );
  storeKeyring(100, 1, 2);
  loadKeyring(keys, keyOf(100), keyringOf(1, 2));
  status.set("unsealed", 1);
  const barrier = new Barrier({
    keys,
    status,
    store,
    onEncrypted: () => reported.encryptions++,
    onDamaged: (path) => reported.damaged.push(path),
  });
  return { barrier, keys, status, store, reported, storeKeyring, storeUpgrades };
}

test("each kind of record is encrypted with its own key, and counted", () => {
  const { barrier, reported } = aBarrier();
  const records = [
    barrier.encrypt("a", SECRET),
    barrier.encryptUnderFirstKey("a", SECRET),
    barrier.encryptUnderRootKey("a", SECRET),
  ];
  assert.deepEqual(records.map(recordTerm), [2, 1, 0]);
  for (const record of records) assert.equal(utf8Text(barrier.decrypt("a", record)), "secret");
  assert.equal(reported.encryptions, 3);
  assert.deepEqual([barrier.withRootKey((key) => key[0]), barrier.withFirstKey((key) => key[0])], [100, 1]);
});

test("an empty value is a record", () => {
  const { barrier } = aBarrier();
  assert.equal(barrier.decrypt("a", barrier.encrypt("a", new Uint8Array(0))).length, 0);
});

test("a record with any changed byte is reported as damaged", () => {
  const { barrier, reported } = aBarrier();
  const record = barrier.encrypt("a", SECRET);
  for (const [at, byte] of record.entries()) {
    const reason = at < 4 ? /unknown key term/ : at === 4 ? /not a barrier record/ : /authentication failed/;
    const damaged = { name: "DamagedRecordError", path: "a", message: reason };
    assert.throws(() => barrier.decrypt("a", record.with(at, byte ^ 0x40)), damaged);
  }
  assert.throws(() => barrier.decrypt("a", record.subarray(0, 32)), /not a barrier record/);
  assert.deepEqual(reported.damaged, Array(record.length + 1).fill("a"));
});

test("a record does not decrypt at another path, however long their common prefix", () => {
  const { barrier } = aBarrier();
  for (const prefix of ["", "€".repeat(100_000)]) {
    const record = barrier.encrypt(`${prefix}a`, SECRET);
    assert.throws(() => barrier.decrypt(`${prefix}b`, record), DamagedRecordError);
  }
});

test("client input decrypts only with a known term, and is never reported as damage", () => {
  const { barrier, reported } = aBarrier();
  const own = barrier.encrypt("token", SECRET);
  assert.equal(utf8Text(barrier.tryDecrypt("token", own) ?? assert.fail()), "secret");
  const others = [
    barrier.encrypt("other", SECRET),
    barrier.encryptUnderRootKey("token", SECRET),
    sealRecord({ term: 3, key: keyOf(3) }, "token", SECRET),
    SECRET,
  ];
  for (const input of others) assert.equal(barrier.tryDecrypt("token", input), undefined);
  assert.deepEqual(reported.damaged, []);
});

const ENCRYPTIONS: Record<string, (barrier: Barrier) => unknown> = {
  encrypt: (barrier) => barrier.encrypt("a", SECRET),
  encryptUnderFirstKey: (barrier) => barrier.encryptUnderFirstKey("a", SECRET),
  encryptUnderRootKey: (barrier) => barrier.encryptUnderRootKey("a", SECRET),
  withRootKey: (barrier) => barrier.withRootKey(() => {}),
  withFirstKey: (barrier) => barrier.withFirstKey(() => {}),
};

test("a sealed barrier does nothing, even before its keys are zeroed", () => {
  const { barrier, status } = aBarrier();
  const record = barrier.encrypt("a", SECRET);
  status.set("unsealed", 0);
  for (const use of Object.values(ENCRYPTIONS)) assert.throws(() => use(barrier), SEALED);
  assert.throws(() => barrier.decrypt("a", record), SEALED);
  assert.throws(() => barrier.tryDecrypt("a", record), SEALED);
  assert.throws(() => barrier.reloadKeyring(), SEALED);
});

/** Another thread seals the node right after this one has seen that it is unsealed. */
function sealAfterCheck(t: TestContext, status: NodeStatus, then: () => void = () => {}): void {
  const get = status.get.bind(status);
  t.mock.method(status, "get", (name: Parameters<NodeStatus["get"]>[0]) => {
    const value = get(name);
    if (name !== "unsealed" || value === 0) return value;
    status.set("unsealed", 0);
    status.add("sealEpoch", 1);
    then();
    return value;
  });
}

for (const [name, use] of Object.entries(ENCRYPTIONS))
  test(`${name} returns nothing if the node is sealed during the call`, (t) => {
    const { barrier, status } = aBarrier();
    sealAfterCheck(t, status);
    assert.throws(() => use(barrier), SEALED);
  });

test("a root key that is zeroed during a decryption is not reported as damage", (t) => {
  const { barrier, status, keys, reported } = aBarrier();
  const record = barrier.encryptUnderRootKey("a", SECRET);
  sealAfterCheck(t, status, () => keys.zero());
  assert.throws(() => barrier.decrypt("a", record), SEALED);
  assert.deepEqual(reported.damaged, []);
});

test("nothing is encrypted with a zeroed key", () => {
  const { barrier, keys } = aBarrier();
  keys.zero();
  assert.throws(() => barrier.encrypt("a", SECRET), SEALED);
  assert.throws(() => barrier.withFirstKey(() => {}), SEALED);
  assert.throws(() => barrier.encryptUnderRootKey("a", SECRET), /zeroed key/);
});

test("only a record of an unknown term makes the barrier read the stored keyring", () => {
  const { barrier, keys, storeKeyring } = aBarrier();
  const known = barrier.encrypt("a", SECRET);
  storeKeyring(100, 1, 2, 3);
  barrier.decrypt("a", known);
  assert.throws(() => barrier.decrypt("b", known), DamagedRecordError);
  assert.equal(keys.activeTerm, 2);
  assert.equal(utf8Text(barrier.decrypt("a", sealRecord({ term: 3, key: keyOf(3) }, "a", SECRET))), "secret");
  assert.equal(recordTerm(barrier.encrypt("a", SECRET)), 3);
});

test("a barrier follows several changes of the root key, and skips those before its own", () => {
  const { barrier, storeKeyring, storeUpgrades } = aBarrier();
  storeUpgrades([99, 100], [100, 101], [101, 102]);
  storeKeyring(102, 1, 2);
  const record = sealRecord({ term: 0, key: keyOf(102) }, "a", SECRET);
  assert.equal(utf8Text(barrier.decrypt("a", record)), "secret");
});

test("a barrier keeps its keys if the stored keyring is missing, or no change leads to its root key", () => {
  const { barrier, keys, store, storeKeyring, storeUpgrades } = aBarrier();
  storeUpgrades([100, 101]);
  storeKeyring(102, 1, 2, 3);
  assert.throws(() => barrier.reloadKeyring(), /cannot be decrypted with the root key/);
  store.delete(KEYRING_KEY);
  assert.throws(() => barrier.reloadKeyring(), /keyring: is missing/);
  assert.deepEqual([keys.rootKey[0], keys.activeTerm], [100, 2]);
});

test("a keyring that is replaced while it is being read is read again", (t) => {
  const { barrier, keys, store, storeKeyring } = aBarrier();
  storeKeyring(101, 1, 2);
  const outdated = store.get(KEYRING_KEY);
  storeKeyring(100, 1, 2, 3);
  t.mock.method(store, "get", () => outdated, { times: 1 });
  barrier.reloadKeyring();
  assert.equal(keys.activeTerm, 3);
});

test("loading a keyring zeroes its plaintext", () => {
  const bytes = keyringOf(1);
  loadKeyring(aBarrier().keys, keyOf(100), bytes);
  assert.ok(bytes.every((byte) => byte === 0));
});

test("root keys that a barrier derives while it follows changes are zeroed", (t) => {
  const { barrier, keys, storeKeyring, storeUpgrades } = aBarrier();
  storeUpgrades([100, 101]);
  storeKeyring(101, 1, 2);
  const { mock } = t.mock.method(keys, "load");
  barrier.reloadKeyring();
  assert.deepEqual([keys.rootKey[0], ...mock.calls.map((call) => call.arguments[0])], [101, keyOf(0)]);
});

test("a record whose key may have been zeroed during the encryption is zeroed too", (t) => {
  const { barrier, status } = aBarrier();
  const { length } = barrier.encrypt("a", SECRET);
  sealAfterCheck(t, status);
  // The record is never returned, so it is found by the copies into it.
  const { mock } = t.mock.method(Object.getPrototypeOf(Uint8Array.prototype) as Uint8Array, "set");
  assert.throws(() => barrier.encrypt("a", SECRET), SEALED);
  const records = mock.calls.map((call) => call.this as Uint8Array).filter((one) => one.length === length);
  assert.deepEqual(records.at(-1), new Uint8Array(length));
});

test("records of the root key bypass Node's decipher, which leaves copies of its output in memory", (t) => {
  const { barrier } = aBarrier();
  const records = [barrier.encryptUnderRootKey("a", SECRET), barrier.encrypt("a", SECRET)];
  const { mock } = t.mock.method(Decipheriv.prototype, "update");
  const callsAfter = (record: Uint8Array) => barrier.decrypt("a", record) && mock.callCount();
  assert.deepEqual(records.map(callsAfter), [0, 1]);
});
