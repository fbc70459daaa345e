// Edits a stored secret, and merges the changes that other users saved in the meantime.
import { useEffect, useState } from "preact/hooks";
import { HELD, isConflict } from "../../api/client.ts";
import { isSame, type JsonObject } from "../../api/json.ts";
import { unless } from "../../api/read.ts";
import { confirmed } from "../../parts/confirm.tsx";
import { confirmRecreation, confirmUnread } from "../../parts/safe-write.ts";
import type { Mount } from "../../state/mounts.ts";
import { fill, t } from "../../texts/texts.ts";
import { TheirChanges } from "./comparison.tsx";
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

/** The stored state that the next save replaces, and how other users have changed it meanwhile. */
function useBase({ mount, path, initial, newest, isCurrent, isUnread }: SecretEditorProps) {
  const [replaced, setReplaced] = useState(newest);
  /** The values of that state; `undefined` while the editor has shown only an older version. */
  const [base, setBase] = useState(isCurrent || !newest ? initial : undefined);
  const [changes, setChanges] = useState<{ before: JsonObject; after: JsonObject } | undefined>(undefined);
  useEffect(() => {
    if (mount.version === 1 || newest !== undefined || isUnread) return;
    // Without access to the metadata, an older version does not tell which one is the newest.
    setBase(undefined);
    newestVersion(mount, path).then(setReplaced, () => {});
  }, []);
  const merge = async (mine: JsonObject, theirs: JsonObject): Promise<JsonObject> => {
    const before = base ?? (await readSecret(mount, path, replaced).catch(() => undefined))?.data ?? initial;
    setBase(theirs);
    setChanges({ before: changes?.before ?? before, after: theirs });
    return mergeEdits(before, mine, theirs);
  };
  return { replaced, setReplaced, base, changes, merge };
}

export function SecretEditor(props: SecretEditorProps) {
  const { mount, path, onConflict, onSaved, onCancel } = props;
  // The screen may load a newer version while the editor is open.
  const [{ initial, newest, isCurrent, isUnread }] = useState(props);
  const { replaced, setReplaced, base, changes, merge } = useBase(props);
  /** KV v1 has no check-and-set. That of KV v2 misses deleted versions and reused version numbers. */
  const mayReplace = async (data: JsonObject, mayCreate = !isCurrent): Promise<boolean> => {
    const isVersioned = mount.version === 2;
    if (isVersioned && mayCreate) return true;
    const stored = await unless(isVersioned ? [403, HELD] : [], readSecret(mount, path));
    if (isVersioned && stored?.version !== replaced) return true;
    const theirs = stored?.data;
    // The secret can be written while the question is open.
    if (!theirs) return mayCreate || ((await confirmDeleted(mount, path)) && mayReplace(data, true));
    if (isSame(theirs, base)) return true;
    throw new ConflictError(t.savedMeanwhile, await merge(data, theirs));
  };
  const save = async (data: JsonObject): Promise<void> => {
    // An identical version could push the oldest one out of the history.
    if (isCurrent && isSame(data, initial) && !changes && replaced === newest) return onSaved();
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
      const theirs = await unless([403, HELD], readSecret(mount, path, to));
      setReplaced(to);
      // The newer version is unreadable or deleted, so nothing can be merged: the edits stay as they are.
      if (!theirs?.data) throw new Error(fill(t.overtaken, { version: to }));
      throw new ConflictError(fill(t.overtakenMerged, { version: to }), await merge(data, theirs.data));
    }
    onSaved();
  };
  return (
    <section class="panel" aria-label={t.edit}>
      <Editor title={t.edit} initial={initial} onCancel={onCancel} save={save} />
      {changes && <TheirChanges {...changes} />}
    </section>
  );
}

/** A KV v2 secret keeps its settings if only a version is deleted. */
function confirmDeleted({ path: at, version }: Mount, path: string): Promise<boolean> {
  if (version === 1) return confirmRecreation(at + path);
  return confirmed(fill(t.deletedVersionQuestion, { path: at + path }), t.save);
}
