// A full import is meant for a new cluster. The plan says what it changes for one that is already in use.
import { type MountEntry, pathFromRoot, storedMounts } from "#core/state/mount-entry.ts";
import type { ImportPart } from "../content/import-part.ts";
import { ownPaths } from "./own-objects.ts";
import type { ImportedNamespace } from "./path-check.ts";

const MAX_LISTED = 20;

/** Call before the mounts are imported. */
export async function warnOfHold({ core, vault, report }: ImportPart): Promise<void> {
  // The last import's hold is still in force.
  if (vault.before) return;
  const isHeld = (entry: MountEntry): boolean => {
    if (entry.plugin) return true;
    const { credentials = [], secrets = [] } = core.parts.mounts.engineOfMount(entry) ?? {};
    return credentials.length > 0 || secrets.some(({ isExternal }) => isExternal);
  };
  const held = (await storedMounts(core.thread.store, core.thread.cache)).filter(isHeld).map(pathFromRoot);
  if (held.length > 0)
    report.warning(
      `this cluster's existing mounts are also on hold until you write to sys/leases/release, so they cannot create, rotate or revoke external credentials: ${listed(held)}`,
    );
}

/** No check can tell whether the operator wants both servers' administrators to manage all data. */
export async function warnOfSharedAccess(root: ImportPart, all: readonly ImportedNamespace[]): Promise<void> {
  if (root.vault.before) return;
  const paths = (await ownPaths(root, all, () => "")).map(({ path }) => path);
  if (paths.length > 0)
    root.report.warning(
      `the old server's root tokens and catch-all rules, such as * or sys/mounts/*, also grant access to this cluster's own data: ${listed(paths)}`,
    );
}

export function listed(names: readonly string[]): string {
  const more = names.length - MAX_LISTED;
  return names.slice(0, MAX_LISTED).join(", ") + (more > 0 ? ` and ${more} more` : "");
}
