// Imports the users or roles of an auth method whose names are case-insensitive.
import type { ImportedMount, VaultRecord } from "#sdk/logical/vault-import.ts";

/**
 * Vault reads and deletes only the lowercase name, but a write to a path such as `users/Ann/password` stores
 * a copy under the given spelling. Importing that copy would restore a deleted user or role.
 */
export async function* caselessRecords(
  mount: ImportedMount,
  prefix: string,
): AsyncIterable<readonly [name: string, record: VaultRecord]> {
  for await (const [name, record] of mount.data.records(prefix)) {
    if (name === name.toLowerCase()) yield [name, record];
    else mount.left(prefix + name, "the old server ignores it, because its name has uppercase letters");
  }
}
