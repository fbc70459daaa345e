// An importer's access to the old server's data of a mount, and to the storage of the new mount.
import type { MountEntry } from "#core/state/mount-entry.ts";
import { viewsOfMount } from "#core/state/mount-view.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import type { ImportViews, VaultImport, VaultMountData, VaultRecord } from "#sdk/logical/vault-import.ts";
import { decompressed } from "#sdk/vault-format/compression.ts";
import { jsonOf, type StoredVault } from "#vault-import/reader/stored-vault.ts";
import type { ImportPart } from "./import-part.ts";

export interface RecordVisitor {
  /** @returns whether the importer gets the record */
  enter(name: string): boolean;
  /** The importer is done with the record. */
  leave(name: string): void;
  /** @returns what the importer gets instead of the record */
  watch?(name: string, record: VaultRecord, isListed: boolean): VaultRecord;
  /** The importer gets the record as bytes, so `watch` does not see which fields it reads. */
  inspect?(name: string, content: Uint8Array): void;
  /** The importer begins to convert a changed record; `undefined`: it is done. */
  visit?(name?: string): void;
}

export function mountData(vault: StoredVault, prefix: string, visitor: RecordVisitor): VaultMountData {
  const bytes = (name: string): Uint8Array | undefined => {
    const stored = vault.bytes(prefix + name);
    const content = stored && decompressed(stored);
    if (content) visitor.inspect?.(name, content);
    return content;
  };
  return {
    bytes,
    json: (name) => {
      const stored = vault.bytes(prefix + name);
      const record = stored && jsonOf(stored);
      return visitor.watch?.(name, record, false) ?? record;
    },
    async *names(below) {
      for await (const name of vault.names(prefix + below)) {
        // An importer that lists the whole mount copies opaque entries, which cannot be skipped one by one.
        if (below === "") yield name;
        else if (visitor.enter(below + name)) {
          yield name;
          visitor.leave(below + name);
        }
      }
    },
    async *changes(below) {
      for await (const change of vault.changedEntries(prefix + below)) {
        if (!change.isGone) visitor.inspect?.(below + change.name, change.value);
        visitor.visit?.(below + change.name);
        yield change;
        visitor.visit?.();
      }
    },
    formerJson: (name) => vault.before?.json(prefix + name),
    hasChanged: (name) => vault.hasChanged(prefix + name),
    async *records(below, names) {
      for await (const [name, value] of vault.entries(prefix + below)) {
        if (names?.has(name) === false || !visitor.enter(below + name)) continue;
        visitor.visit?.(below + name);
        const record: VaultRecord = JSON.parse(utf8Text(value));
        yield [name, visitor.watch?.(below + name, record, true) ?? record] as const;
        visitor.visit?.();
        visitor.leave(below + name);
      }
    },
  };
}

export async function changeStorage<T>(
  core: ImportPart["core"],
  entry: MountEntry,
  work: (views: ImportViews) => T,
) {
  const { result } = await core.run((transaction) => {
    const open = core.parts.router.findMount(core.namespace, entry.path);
    if (!open) throw new TypeError("opened an imported mount");
    const credentials = core.parts.effectServices.effects.credentials(transaction, core.namespace, open);
    const where = { namespace: core.namespace, uuid: entry.uuid };
    return work({ ...viewsOfMount(transaction, where, core.thread.cache), credentials });
  });
  return result;
}

/** A storage key without its area, namespace and mount UUID. */
export function nameInMount(key: string): string {
  return key.split("/").slice(3).join("/");
}

export function isDerivedRecord(importer: VaultImport | undefined, key: string): boolean {
  return importer?.derivedRecords?.test(nameInMount(key)) === true;
}
