// A barrier with keys that no other thread sees, for reads and writes before the node is unsealed.
import { Barrier, loadKeyring } from "#core/barrier/barrier.ts";
import { KEY_MEMORY_BYTES, KeyMemory } from "#core/barrier/key-memory.ts";
import { KEYRING_KEY } from "#core/barrier/keyring.ts";
import { openRecord } from "#core/barrier/sealed-record.ts";
import type { Secret } from "#lib/base/secret.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { KvReader } from "#storage/kv-store.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";

export interface PrivateBarrier {
  barrier: Barrier;
  /** Zero them after use. */
  keys: KeyMemory;
}

/** @param keyring its plaintext bytes; they are zeroed */
export function privateBarrier(rootKey: Secret, keyring: Uint8Array, store: KvReader): PrivateBarrier {
  const keys = new KeyMemory(new SharedArrayBuffer(KEY_MEMORY_BYTES));
  const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
  loadKeyring(keys, rootKey.reveal(), keyring);
  status.set("unsealed", 1);
  return { keys, barrier: new Barrier({ keys, status, store }) };
}

/** Uses the stored keyring. @throws VaultError internal when `rootKey` does not decrypt it */
export function withStoredKeyring<T>(store: KvReader, rootKey: Secret, run: (barrier: Barrier) => T): T {
  const { barrier, keys } = privateBarrier(rootKey, readKeyringBytes(store, rootKey), store);
  try {
    return run(barrier);
  } finally {
    keys.zero();
  }
}

/** Whether `rootKey` is the current one. */
export function opensStoredKeyring(store: KvReader, rootKey: Secret): boolean {
  const keyring = openKeyring(store, rootKey);
  keyring?.fill(0);
  return keyring !== undefined;
}

/** The caller must zero them. @throws VaultError internal */
export function readKeyringBytes(store: KvReader, rootKey: Secret): Uint8Array {
  const keyring = openKeyring(store, rootKey);
  if (!keyring) throw new VaultError("internal", "the stored keyring cannot be decrypted with the root key");
  return keyring;
}

function openKeyring(store: KvReader, rootKey: Secret): Uint8Array | undefined {
  const stored = store.get(KEYRING_KEY);
  return stored && openRecord(rootKey.reveal(), KEYRING_KEY, stored.value);
}
