// Writes entries as a Vault's snapshot holds them: a length, then a message of key and value. Coffer's own
// have the same form.
import { frameOf } from "#storage/snapshot/state-content.ts";
import type { VaultEntry } from "./snapshot-entries.ts";

export function encodeEntry({ key, value }: VaultEntry): Uint8Array {
  return frameOf(key, value);
}
