// Encodes entries in the snapshot format of Vault and Coffer: a length, then a key-value message.
import { frameOf } from "#storage/snapshot/state-content.ts";
import type { VaultEntry } from "./snapshot-entries.ts";

export function encodeEntry({ key, value }: VaultEntry): Uint8Array {
  return frameOf(key, value);
}
