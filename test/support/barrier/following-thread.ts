// A thread that follows one root key after the other, each at the same moment as the other threads.
import { workerData } from "node:worker_threads";
import { Barrier } from "#core/barrier/barrier.ts";
import { KeyMemory } from "#core/barrier/key-memory.ts";
import { KEYRING_KEY } from "#core/barrier/keyring.ts";
import type { KvReader } from "#storage/kv-store.ts";
import { NodeStatus } from "#storage/shared/node-status.ts";

export interface Following {
  keys: SharedArrayBuffer;
  status: SharedArrayBuffer;
  /** How often any thread was ready for a change. */
  ready: SharedArrayBuffer;
  threads: number;
  /** Of each change: the keyring under the new root key, and that under the one before. */
  changes: { keyring: Uint8Array; upgrade: Uint8Array }[];
}

const { keys, status, ready, threads, changes } = workerData as Following;
const count = new Int32Array(ready);

changes.forEach(({ keyring, upgrade }, at) => {
  const get: KvReader["get"] = (key) => ({ version: at, value: key === KEYRING_KEY ? keyring : upgrade });
  const barrier = new Barrier({
    keys: new KeyMemory(keys),
    status: new NodeStatus(status),
    store: { get } as KvReader,
  });
  Atomics.add(count, 0, 1);
  while (Atomics.load(count, 0) < threads * (at + 1));
  barrier.reloadKeyring();
});
