// Imports the users or roles whose names are case-insensitive on the old server.
import type { ImportedMount, VaultRecord } from "#sdk/logical/vault-import.ts";

/**
 * The old server reads and deletes only the lowercase name, but some writes, such as to `users/Ann/password`,
 * store a record under the given spelling. Importing it would activate a deleted or unusable user or role.
 */
export async function* caselessRecords(
  mount: ImportedMount,
  prefix: string,
): AsyncIterable<readonly [name: string, record: VaultRecord]> {
  for await (const [name, record] of mount.data.records(prefix)) {
    if (name === name.toLowerCase()) yield [name, record];
    else mount.skipped(prefix + name, "the old server ignores it, because its name has uppercase letters");
  }
}
