import assert from "node:assert/strict";
import { test } from "node:test";
import { KEY_MEMORY_BYTES, KeyMemory, MAX_TERMS } from "#core/barrier/key-memory.ts";

const keyOf = (byte: number) => new Uint8Array(32).fill(byte);
const termsUpTo = (length: number) =>
  Array.from({ length }, (_, at) => ({ term: at + 1, key: keyOf((at % 200) + 1) }));

test("another thread sees every key of a full keyring, and no byte of them after a seal", () => {
  const memory = new SharedArrayBuffer(KEY_MEMORY_BYTES);
  const terms = termsUpTo(MAX_TERMS);
  new KeyMemory(memory).load(keyOf(255), terms, MAX_TERMS);
  const keys = new KeyMemory(memory);
  assert.deepEqual([keys.firstTerm, keys.activeTerm, keys.termCount], [1, MAX_TERMS, MAX_TERMS]);
  assert.deepEqual(keys.rootKey.slice(), keyOf(255));
  for (const { term, key } of [...terms.slice(0, 2), ...terms.slice(-2)])
    assert.deepEqual(keys.keyOf(term)?.slice(), key);
  keys.zero();
  assert.ok(Buffer.from(memory).equals(Buffer.alloc(KEY_MEMORY_BYTES)));
});

test("a shorter keyring, as after a restore, hides the later terms", () => {
  const keys = new KeyMemory(new SharedArrayBuffer(KEY_MEMORY_BYTES));
  keys.load(keyOf(255), termsUpTo(3), 3);
  keys.load(keyOf(254), termsUpTo(2), 2);
  assert.deepEqual([keys.keyOf(3), keys.keyOf(0), keys.rootKey[0]], [undefined, undefined, 254]);
});

test("a thread waits while another replaces the keys, and is woken even if that fails", (t) => {
  const memory = new SharedArrayBuffer(KEY_MEMORY_BYTES);
  const [holder, other] = [new KeyMemory(memory), new KeyMemory(memory)];
  t.mock.method(Atomics, "wait", () => assert.fail("waits"));
  const notify = t.mock.method(Atomics, "notify");
  for (const round of [1, 2]) {
    assert.throws(() => holder.exclusively(() => other.zero()), /waits/);
    assert.equal(notify.mock.callCount(), round);
  }
  other.load(keyOf(255), termsUpTo(1), 1);
  holder.exclusively(() => holder.zero());
  assert.equal(other.termCount, 0);
});
