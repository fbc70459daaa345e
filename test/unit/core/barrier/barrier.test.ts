import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { Worker } from "node:worker_threads";
import { KEY_MEMORY_BYTES, KeyMemory } from "#core/barrier/key-memory.ts";
import { KEYRING_KEY, Keyring } from "#core/barrier/keyring.ts";
import { encodeUpgrade } from "#core/barrier/root-key-upgrade.ts";
import { sealRecord } from "#core/barrier/sealed-record.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";
import type { Following } from "#test/barrier/following-thread.ts";

const CHANGES = 300;

test("threads that all hear of a new root key at once all follow it, every time", async () => {
  const rootKeys = Array.from({ length: CHANGES + 1 }, () => randomBytes(32));
  const terms = [{ term: 1, installedAtMs: 0, key: randomBytes(32) }];
  const memory = new SharedArrayBuffer(KEY_MEMORY_BYTES);
  const status = new SharedArrayBuffer(NODE_STATUS_BYTES);
  const keys = new KeyMemory(memory);
  keys.load(rootKeys[0] as Uint8Array, terms, 1);
  new NodeStatus(status).set("unsealed", 1);
  const changes = rootKeys.slice(1).map((key, at) => ({
    keyring: sealRecord({ term: 0, key }, KEYRING_KEY, new Keyring(terms).encode()),
    upgrade: encodeUpgrade(rootKeys[at] as Uint8Array, key, 0),
  }));
  const workerData: Following = {
    keys: memory,
    status,
    ready: new SharedArrayBuffer(4),
    threads: 2,
    changes,
  };
  const file = new URL("../../../support/barrier/following-thread.ts", import.meta.url);
  const threads = [new Worker(file, { workerData }), new Worker(file, { workerData })];
  try {
    // An error in one of them is thrown here.
    await Promise.all(threads.map((thread) => once(thread, "exit")));
  } finally {
    await Promise.all(threads.map((thread) => thread.terminate()));
  }
  assert.deepEqual(Uint8Array.from(keys.rootKey), rootKeys.at(-1));
});
