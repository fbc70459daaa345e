// Tells the operator what this cluster loses when an import replaces a mount as a whole.
import { searchedNamesOf } from "#core/mounts/secret-names-path.ts";
import { mountAccessorKey } from "#core/mounts/write-mount.ts";
import type { MountEntry } from "#core/state/mount-entry.ts";
import { isKvType } from "#sdk/logical/kv-type.ts";
import { storageKey } from "#storage/key-areas.ts";
import type { ImportPart } from "./import-part.ts";

const PAGE = 500;

/** Call before the mount's entry is written: until then, its accessor has the version of the last import. */
export async function reportReplacement(
  { core, report }: Pick<ImportPart, "core" | "report">,
  present: MountEntry,
): Promise<void> {
  const { path, uuid, accessor } = present;
  report.overwritten(`all data in ${path}`);
  report.warning(
    `-replace discards everything that this cluster has created, changed or rotated in ${path}, deletes secrets and key versions that the imported data lacks, and restores what this cluster has deleted, used or revoked there`,
  );
  const names = searchedNamesOf(core.parts.mounts, present);
  if (!names) return;
  const { store } = core.thread;
  const imported = store.get(mountAccessorKey(core.namespace, accessor))?.version ?? 0;
  const prefix = storageKey("logical", core.namespace, `${uuid}/${names.storedBelow}`);
  for (let after: string | undefined; ;) {
    const page = await store.entries({ prefix, after, limit: PAGE });
    for (const [key, { version }] of page)
      if (version > imported) report.overwritten(path + key.slice(prefix.length));
    if (page.length < PAGE) return;
    after = page.at(-1)?.[0];
  }
}

/** Lists a mount whose data the import deletes, if this cluster has written to it since the last import. */
export async function reportLostWrites(
  { core, report }: Pick<ImportPart, "core" | "report">,
  { path, uuid }: MountEntry,
): Promise<void> {
  const prefix = storageKey("logical", core.namespace, `${uuid}/`);
  for (let after: string | undefined; ;) {
    const page = await core.thread.store.keys({ prefix, after, limit: PAGE });
    if (page.some((key) => core.isChangedHere(key))) return report.overwritten(`all data in ${path}`);
    if (page.length < PAGE) return;
    after = page.at(-1);
  }
}

/** Frees the path of an old KV mount if an empty one is there, such as the Helm chart's `secret/`. */
export async function removeEmptyMount(
  { core, report }: Pick<ImportPart, "core" | "report">,
  old: MountEntry,
): Promise<void> {
  const present = core.parts.mounts.at(core.namespace, old.path);
  if (!present || present.isClosing || present.isMoving || !isKvType(present.type) || !isKvType(old.type))
    return;
  const prefix = storageKey("logical", core.namespace, `${present.uuid}/`);
  if ((await core.thread.store.keys({ prefix, limit: 1 })).length > 0) return;
  core.dependOn(prefix);
  await core.run((transaction) => core.parts.removal.beginIfEmpty(transaction, core.namespace, present));
  report.warning(
    `the old server's ${core.namespacePath}${old.path} replaces this cluster's empty mount and its settings`,
  );
}
