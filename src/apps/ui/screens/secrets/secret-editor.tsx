// Edits a stored secret, and merges the changes that other users saved in the meantime.
import { useState } from "preact/hooks";
import { HELD, isConflict } from "../../api/client.ts";
import { isSame, type JsonObject } from "../../api/json.ts";
import { unless } from "../../api/read.ts";
import { confirmed } from "../../parts/confirm.tsx";
import { confirmRecreation, confirmUnread } from "../../parts/safe-write.ts";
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
  const [wasCurrent] = useState(isCurrent);
  /** KV v1 has no check-and-set. That of KV v2 misses deleted versions and reused version numbers. */
  const mayReplace = async (data: JsonObject, mayCreate = !wasCurrent): Promise<boolean> => {
    const isVersioned = mount.version === 2;
    if (isVersioned && mayCreate) return true;
    const stored = await unless(isVersioned ? [403, HELD] : [], readSecret(mount, path));
    if (isVersioned && stored?.version !== replaced) return true;
    const theirs = stored?.data;
    // The secret can be written while the question is open.
    if (!theirs) return mayCreate || ((await confirmDeleted(mount, path)) && mayReplace(data, true));
    if (isSame(theirs, base)) return true;
    setBase(theirs);
    throw new ConflictError(t.savedMeanwhile, mergeEdits(base, data, theirs));
  };
  const save = async (data: JsonObject): Promise<void> => {
    // An identical version could push the oldest one out of the history.
    const isEdited = !isCurrent || !isSame(data, initial) || base !== initial || newerVersion;
    if (!isEdited) return onSaved();
    if (isUnread && !(await confirmUnread(mount.path + path))) return;
    if (!isUnread && !(await mayReplace(data))) return;
    await write(data, replaced);
  };
  const write = async (data: JsonObject, cas: number | undefined): Promise<void> => {
    try {
      await writeSecret(mount, path, data, cas);
    } catch (error) {
      if (!isConflict(error) || cas === undefined) throw error;
      onConflict();
      const to = await newestVersion(mount, path);
      if (to === 0 && cas > 0)
        return (await confirmRecreation(mount.path + path)) ? write(data, 0) : undefined;
      setNewerVersion({ from: newerVersion?.from ?? cas, to });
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

/** A KV v2 secret keeps its settings if only a version is deleted. */
function confirmDeleted({ path: at, version }: Mount, path: string): Promise<boolean> {
  if (version === 1) return confirmRecreation(at + path);
  return confirmed(fill(t.deletedVersionQuestion, { path: at + path }), t.save);
}
