import assert from "node:assert/strict";
import { test } from "node:test";
import { Worker } from "node:worker_threads";
import { KeyThreads } from "#apps/server/request/key-threads.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";

test("a key thread generates RSA keys of the requested size, and restarts after it was stopped", async () => {
  const link = new KeyThreads();
  try {
    for (const bits of [2048, 3072]) {
      const key = AsymmetricKey.ofSecret(await link.generate(bits));
      assert.deepEqual(key.kind, { type: "rsa", bits });
      link.close();
    }
  } finally {
    link.close();
  }
});

test("a key thread checks imported hashes of passwords", async () => {
  const link = new KeyThreads();
  const hash = "$2b$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW";
  try {
    assert.equal(await link.isBcryptPassword(utf8("U*U"), hash), true);
    assert.equal(await link.isBcryptPassword(utf8("other"), hash), false);
  } finally {
    link.close();
  }
});

test("a size that OpenSSL rejects fails alone", async () => {
  const link = new KeyThreads();
  try {
    await assert.rejects(link.generate(3));
    assert.equal(AsymmetricKey.ofSecret(await link.generate(2048)).kind.type, "rsa");
  } finally {
    link.close();
  }
});

test("a thread that fails after its result is replaced, and its error does not end the node", async (t) => {
  const posted = t.mock.method(Worker.prototype, "postMessage");
  const threads = new KeyThreads();
  t.after(() => threads.close());
  await threads.generate(2048);
  const failed = posted.mock.calls[0]?.this as Worker;
  failed.emit("error", new Error("late"));
  await failed.terminate();
  await threads.generate(2048);
  assert.notEqual(posted.mock.calls[1]?.this, failed);
});
