// <mount>/backup/:name and <mount>/restore: a whole key as one unencrypted string.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { secretBase64 } from "#sdk/framework/json/base64-field.ts";
import { JsonBytes } from "#sdk/framework/json/json-bytes.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { type BackedUpKey, readBackup } from "../backup/read-backup.ts";
import { writeBackup } from "../backup/write-backup.ts";
import { checkedNewKey, versionsProblem } from "../keys/new-key.ts";
import { archiveOldest, deleteKey, readKey, writeKey } from "../keys/stored-keys.ts";
import { requireUsable, type TransitKey } from "../keys/transit-key.ts";
import type { TransitMount } from "../transit-mount.ts";
import { nameField, nameOf, requireKey } from "./keys-paths.ts";

const backupFields = { name: nameField };

const backupPath = definePath<TransitMount>()(backupFields, {
  pattern: "backup/:name",
  summary: "A backup of a key.",
  operations: {
    read: writes(backUp, { summary: "Return the complete key, if its configuration allows it." }),
  },
});

const restoreFields = {
  name: text("Name of the restored key; default: its original name."),
  backup: secretBase64("The backup."),
  force: boolean("Replace a key of that name."),
};
type RestoreCall = WriteCall<typeof restoreFields>;

const restorePaths = ["restore", "restore/:name"].map((pattern) =>
  definePath<TransitMount>()(restoreFields, {
    pattern,
    writeEffect: "destroys",
    summary: "Restores a key from its backup.",
    operations: { update: writes(restore, { summary: "Restore a key." }) },
  }),
);

export const backupPaths = [backupPath, ...restorePaths];

async function backUp(_mount: TransitMount, call: WriteCall<typeof backupFields>): Promise<Response> {
  const key = requireUsable(requireKey(call, `key "${nameOf(call)}" not found`));
  if (!key.settings.exportable) throwInvalid("exporting is disallowed on the policy");
  if (!key.settings.allowPlaintextBackup) throwInvalid("plaintext backup is disallowed on the policy");
  const backedUp: TransitKey = { ...key, backedUp: { timeMs: call.nowMs, version: key.latest } };
  writeKey(call.cachedStorage, backedUp);
  const json = await writeBackup(call.cachedStorage, backedUp);
  const backup = new JsonBytes(json.length * 2).base64(json).finish();
  json.fill(0);
  return { data: { backup } };
}

async function restore(_mount: TransitMount, call: RestoreCall): Promise<undefined> {
  const { fields, cachedStorage } = call;
  if (!fields.backup || fields.backup.length === 0) return throwInvalid("'backup' must be supplied");
  const backup = await readBackup(fields.backup);
  const name = fields.name || backup.name;
  if (!/^\w(?:[\w.-]*\w)?$/.test(name))
    throwInvalid("the name of the key is not one of letters, digits, '.', '-' and '_'");
  const existing = readKey(cachedStorage, name);
  if (existing && fields.force !== true) throwInvalid(`key "${name}" already exists`);
  if (existing) deleteKey(cachedStorage, existing);
  writeKey(cachedStorage, archiveOldest(cachedStorage, restoredKey(backup, name, call.nowMs)));
}

function restoredKey(backup: BackedUpKey, name: string, nowMs: number): TransitKey {
  const { type, settings, latest, versions, backedUp } = backup;
  const checked = checkedNewKey({ name, type, settings });
  const problem = versionsProblem(latest, settings);
  if (problem) throwInvalid(problem);
  const restored = { timeMs: nowMs, version: latest };
  return { ...checked, latest, recent: versions, backedUp, restored };
}
