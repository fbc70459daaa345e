// What a node finds when it reads all that it has stored.
import assert from "node:assert/strict";
import { test } from "node:test";
import { FAILOVER_KEYS_KEY } from "#cluster/membership/lineage/failover-signature.ts";
import { MAIN_SITE_KEY, SITE_MOVE_KEY } from "#cluster/membership/main-site.ts";
import { memberKey } from "#cluster/membership/member.ts";
import { KEYRING_KEY } from "#core/barrier/keyring.ts";
import { sealRecord } from "#core/barrier/sealed-record.ts";
import { SITE_ROOT_KEYS } from "#core/sealing/site-root-key.ts";
import { StateCheck } from "#core/verification/state-check.ts";
import { utf8 } from "#lib/base/bytes.ts";
import type { RawRecord } from "#storage/state/applied-state.ts";
import { SetHash } from "#storage/state/set-hash.ts";
import { elementOf, encodeStored } from "#storage/state/stored-value.ts";
import { aCore } from "#test/core-harness/a-core.ts";

const { barrier } = (await aCore({})).thread;

function stored(key: string, value: Uint8Array): RawRecord {
  return [key, encodeStored(1, elementOf(key, 1, value), value)];
}

const secret = (key: string): RawRecord => stored(key, barrier.encrypt(key, utf8("a secret")));

const RECORDS = [
  secret("logical/root/a"),
  secret("logical/root/b"),
  stored(memberKey(7), utf8("plain, since a sealed node reads it")),
];
const HASH = new SetHash();
for (const [key, bytes] of RECORDS) HASH.add(elementOf(key, 1, bytes.subarray(24)));

function found(records: readonly RawRecord[]) {
  const check = new StateCheck(barrier, { get: () => undefined });
  check.take([["!state", utf8("the state machine's own")], ...records]);
  const { records: count, damaged, isWhole } = check.conclude(HASH.encode());
  return { count, damaged, isWhole };
}

test("records that are all there and decrypt are right", () => {
  assert.deepEqual(found(RECORDS), { count: 3, damaged: [], isWhole: true });
});

test("a record that the store has lost is missed", () => {
  assert.deepEqual(found(RECORDS.slice(1)), { count: 2, damaged: [], isWhole: false });
});

test("a record with a changed byte is named", () => {
  const [key, bytes] = secret("logical/root/a");
  bytes[bytes.length - 1] = ~(bytes.at(-1) ?? 0);
  assert.deepEqual(found([[key, bytes], ...RECORDS.slice(1)]), {
    count: 3,
    damaged: ["logical/root/a"],
    isWhole: false,
  });
});

test("a record that was moved to another key is named, although its own hash is right", () => {
  const moved = stored("logical/root/a", barrier.encrypt("logical/root/b", utf8("a secret")));
  assert.deepEqual(found([moved, ...RECORDS.slice(1)]).damaged, ["logical/root/a"]);
});

test("the records of DR sites that the keyring does not encrypt are not damaged", () => {
  const records = [`${SITE_ROOT_KEYS}zurich`, FAILOVER_KEYS_KEY].map((key) => stored(key, utf8("not ours")));
  assert.deepEqual(found(records).damaged, []);
});

test("site records whose key a restore has replaced are not damaged", () => {
  const replaced = { term: 1, key: new Uint8Array(32).fill(7) };
  const records = [MAIN_SITE_KEY, SITE_MOVE_KEY].map((key) =>
    stored(key, sealRecord(replaced, key, utf8("zurich"))),
  );
  assert.deepEqual(found(records).damaged, []);
});

/** Checks version 1 of a keyring that the current root key does not decrypt. */
function damagedKeyring(currentVersion: number): readonly string[] {
  const value = sealRecord({ term: 0, key: new Uint8Array(32).fill(7) }, KEYRING_KEY, utf8("keys"));
  const check = new StateCheck(barrier, { get: () => ({ version: currentVersion, value }) });
  check.take([stored(KEYRING_KEY, value)]);
  return check.conclude().damaged;
}

test("a keyring that a root key rotation replaces during the check is not damaged", () => {
  assert.deepEqual(damagedKeyring(2), []);
});

test("a current keyring that does not decrypt is named", () => {
  assert.deepEqual(damagedKeyring(1), [KEYRING_KEY]);
});
