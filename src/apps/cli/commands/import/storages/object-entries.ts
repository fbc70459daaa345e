// Storage backends with one object per entry, such as cloud buckets.
import { withLostSlash } from "#sdk/vault-format/lost-slash.ts";
import type { VaultEntry } from "#vault-import/reader/snapshot-entries.ts";

export interface ObjectReader {
  /** The names of all objects below the prefix, page by page. */
  names(prefix: string): AsyncIterable<readonly string[]>;
  /** `undefined`: it was deleted since it was listed. */
  read(name: string): Promise<Uint8Array | undefined>;
}

export const CONCURRENCY = 32;
/** Larger than what any Vault writes. */
export const MAX_OBJECT_BYTES = 512 * 1024 * 1024;

/** @param prefix with a trailing slash, or empty */
export async function* objectEntries(reader: ObjectReader, prefix = ""): AsyncGenerator<VaultEntry> {
  for await (const names of reader.names(prefix)) {
    for (let at = 0; at < names.length; at += CONCURRENCY) {
      const some = names.slice(at, at + CONCURRENCY);
      const values = await Promise.all(some.map((name) => reader.read(name)));
      for (const [index, value] of values.entries()) {
        if (value) yield { key: withLostSlash((some[index] ?? "").slice(prefix.length)), value };
      }
    }
  }
}
