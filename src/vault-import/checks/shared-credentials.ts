// Keeps an import of selected mounts from rotating credentials that the old server still uses. The hold of a
// full import is cluster-wide, so it would also stop a live cluster's own mounts.
import type { StagedCore } from "#backup/staging/staged-core.ts";
import { credentialPrefix, credentialRecord } from "#core/effects/credential-entry.ts";
import { Transaction } from "#core/state/transaction.ts";
import type { CopiedMount } from "../content/copy-mounts.ts";
import type { ImportPart } from "../content/import-part.ts";
import type { ImportChoice } from "../import-choice.ts";

export async function checkSharedCredentials(
  { core, report }: ImportPart,
  copied: readonly CopiedMount[],
  { allowsRotation }: ImportChoice,
): Promise<void> {
  for (const { entry } of copied) {
    const { path, accessor, plugin } = entry;
    // A plugin's storage is opaque, so any plugin may have a rotation scheduled.
    const isScheduled = plugin !== undefined || (await hasRotation(core, accessor));
    const problem = `this cluster ${plugin ? "may rotate" : "rotates"} the credentials of ${path} on its own, which invalidates the old server's copies`;
    if (isScheduled && allowsRotation)
      report.warning(`${problem}: import with -allow-rotation only if the old server no longer uses them`);
    else if (isScheduled)
      report.obstacle(`${problem}: stop the old server or its use of them, then import with -allow-rotation`);
    else if (core.parts.mounts.engineOfMount(entry)?.credentials?.length)
      report.warning(`both servers use the credentials of ${path}: rotating them on one locks the other out`);
  }
}

async function hasRotation({ namespace, thread }: StagedCore, accessor: string): Promise<boolean> {
  const { store, barrier, logTimeMs } = thread;
  const staged = new Transaction({ store, barrier, nowMs: logTimeMs() });
  for await (const keys of staged.allKeys(`${credentialPrefix(namespace)}${accessor}/`))
    if (keys.some((key) => staged.peek(credentialRecord, key)?.dueAtMs !== undefined)) return true;
  return false;
}
