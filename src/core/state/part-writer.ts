// Commits data that is too large for one log entry in several parts, as long as its mount exists.
import { VaultError } from "#lib/base/vault-error.ts";
import type { MountViews } from "#sdk/logical/storage-view.ts";
import type { CoreThread } from "./core-thread.ts";
import { type MountEntry, mountKey, mountRecord } from "./mount-entry.ts";
import { viewsOfMount } from "./mount-view.ts";

interface PartWriterOptions extends Pick<CoreThread, "transactor" | "cache"> {
  readonly namespace: string;
  /** @throws VaultError disk_full if new data is rejected */
  requireRoom(): void;
}

export function partWriter(
  { transactor, cache, namespace, requireRoom }: PartWriterOptions,
  { path, uuid }: MountEntry,
) {
  return async (work: (views: MountViews) => void, kind?: "new data"): Promise<void> => {
    if (kind === "new data") requireRoom();
    await transactor.run((transaction) => {
      const key = mountKey(namespace, path);
      const { value, version } = cache.read(mountRecord, key);
      if (value?.uuid !== uuid)
        throw new VaultError("not_executed", "not executed: the mount was moved or disabled");
      transaction.require(key, version);
      work(viewsOfMount(transaction, { namespace, uuid }, cache));
    });
  };
}
