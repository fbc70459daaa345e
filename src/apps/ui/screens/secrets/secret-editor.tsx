// Edits a stored secret, and merges the changes that other users saved in the meantime.
import { useState } from "preact/hooks";
import { isConflict } from "../../api/client.ts";
import { isSame, type JsonObject } from "../../api/json.ts";
import { confirmUnread } from "../../parts/safe-write.ts";
import type { Mount } from "../../state/mounts.ts";
import { fill, t } from "../../texts/texts.ts";
import { type ComparedVersions, Comparison } from "./comparison.tsx";
import { Editor } from "./editor.tsx";
import { newestVersion, readSecret, writeSecret } from "./kv.ts";
import { ConflictError, mergeEdits } from "./merge-edits.ts";

interface SecretEditorProps {
  mount: Mount;
  path: string;
  initial: JsonObject;
  /** The newest version when the editor was opened; `undefined` if it is unknown. */
  newest: number | undefined;
  /** Whether `initial` is the current version. */
  isCurrent: boolean;
  /** Whether the stored values are unknown. */
  isUnread: boolean;
  /** Called when another version was saved in the meantime. */
  onConflict(): void;
  onSaved(): void;
  onCancel(): void;
}

export function SecretEditor(props: SecretEditorProps) {
  const { mount, path, initial, newest, isCurrent, isUnread, onConflict, onSaved, onCancel } = props;
  const [replaced, setReplaced] = useState(newest);
  /** The version that the edits are based on; after a conflict the newer one. */
  const [base, setBase] = useState(initial);
  const [newerVersion, setNewerVersion] = useState<ComparedVersions | undefined>(undefined);
  /** Version 1 has no check-and-set, and keeps no earlier values. */
  const requireUnchanged = async (data: JsonObject): Promise<void> => {
    const theirs = (await readSecret(mount, path))?.data ?? base;
    if (isSame(theirs, base)) return;
    setBase(theirs);
    throw new ConflictError(t.savedMeanwhile, mergeEdits(base, data, theirs));
  };
  const save = async (data: JsonObject): Promise<void> => {
    // An identical version could push the oldest one out of the history.
    const isEdited = !isCurrent || !isSame(data, initial) || base !== initial || newerVersion;
    if (!isEdited) return onSaved();
    if (isUnread && !(await confirmUnread(mount.path + path))) return;
    if (!isUnread && mount.version === 1) await requireUnchanged(data);
    await write(data);
  };
  const write = async (data: JsonObject): Promise<void> => {
    try {
      await writeSecret(mount, path, data, replaced);
    } catch (error) {
      if (!isConflict(error) || replaced === undefined) throw error;
      onConflict();
      const to = await newestVersion(mount, path);
      setNewerVersion({ from: newerVersion?.from ?? replaced, to });
      setReplaced(to);
      const theirs = await readSecret(mount, path, to).catch(() => undefined);
      // The newer version is unreadable or deleted, so nothing can be merged: the edits stay as they are.
      if (!theirs?.data) throw new Error(fill(t.overtaken, { version: to }));
      setBase(theirs.data);
      throw new ConflictError(fill(t.overtakenMerged, { version: to }), mergeEdits(base, data, theirs.data));
    }
    onSaved();
  };
  return (
    <section class="panel" aria-label={t.edit}>
      <Editor title={t.edit} initial={initial} onCancel={onCancel} save={save} />
      {newerVersion && <Comparison mount={mount} path={path} {...newerVersion} />}
    </section>
  );
}
