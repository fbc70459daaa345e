// What a Vault has written, for tests of reading its storages.
import assert from "node:assert/strict";
import type { StorageAccess } from "#apps/cli/commands/import/storages/storage-settings.ts";
import type { VaultEntry } from "#vault-import/reader/snapshot-entries.ts";

/** More than one page, in folders of several depths, with bytes that are no text. */
export const WRITTEN = new Map(
  Array.from({ length: 230 }, (_, at) => [
    ["core/keyring", "top", "logical/é %/name"][at] ?? `logical/${at % 7}/${at}`,
    Buffer.from([0, 0xff, 0x27, 0x5c, at]),
  ]),
);

export const access = (settings: Record<string, string>, warn = (_: string) => {}): StorageAccess => ({
  settings: new Map(Object.entries(settings)),
  environment: {},
  warn,
});

export async function assertAllRead(entries: AsyncIterable<VaultEntry>): Promise<void> {
  const read = (await Array.fromAsync(entries)).map(({ key, value }) => [key, Buffer.from(value)] as const);
  assert.equal(read.length, WRITTEN.size);
  assert.deepEqual(new Map(read), WRITTEN);
}
