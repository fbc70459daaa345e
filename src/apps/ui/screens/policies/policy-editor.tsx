// Reads, edits and deletes a policy, without overwriting concurrent changes.
import { useLayoutEffect, useState } from "preact/hooks";
import { commandLine } from "#lib/base/shell-word.ts";
import { HELD, isConflict, send } from "../../api/client.ts";
import { isSame, type JsonObject, numberOf, textOf } from "../../api/json.ts";
import { unless } from "../../api/read.ts";
import { Button } from "../../parts/button.tsx";
import { confirmed } from "../../parts/confirm.tsx";
import { Field, Form } from "../../parts/field.tsx";
import { laterScreen } from "../../parts/later-screen.tsx";
import { May } from "../../parts/may.tsx";
import { Notice } from "../../parts/notice.tsx";
import { confirmRecreation, existsError } from "../../parts/safe-write.ts";
import { useRedirect } from "../../state/place.ts";
import { useUnsaved } from "../../state/unsaved.ts";
import { useAction } from "../../state/use-loaded.ts";
import { fill, t } from "../../texts/texts.ts";
import { CodeArea } from "./code-area.tsx";

const PolicyHints = laterScreen("PolicyHints");

interface PolicyEditorProps {
  /** Empty for a new policy. */
  name: string;
  stored: StoredPolicy;
  onSaved?(): void;
  onClose?(): void;
}

function useDraft(stored: StoredPolicy) {
  const [text, setText] = useState(stored.text ?? "");
  /** The policy that the next save replaces. */
  const [replaced, setReplaced] = useState(stored);
  const [kept, setKept] = useState(text);
  useUnsaved(text !== kept);
  /** Edited text keeps its old version, so that saving reports the conflict. @returns whether it is shown */
  const show = (policy: StoredPolicy): boolean => {
    if (text !== kept) return false;
    setReplaced(policy);
    for (const set of [setText, setKept]) set(policy.text ?? "");
    return true;
  };
  useLayoutEffect(() => void show(stored), [stored]);
  return { text, setText, kept, setKept, replaced, setReplaced, show };
}

export function PolicyEditor({ name, stored, onSaved, onClose }: PolicyEditorProps) {
  const redirect = useRedirect();
  const [newName, setName] = useState(name);
  const { text, setText, kept, setKept, replaced, setReplaced, show } = useDraft(stored);
  useUnsaved(newName !== name);
  const [isSaved, setSaved] = useState(false);
  const [theirs, setTheirs] = useState<string | undefined>(undefined);
  const { isBusy, error, run } = useAction();
  const resolveConflict = async (): Promise<StoredPolicy | undefined> => {
    const newer = await readPolicy(name, true);
    if (newer.text === undefined) {
      // Tokens that name the policy would regain its access, with no expiration.
      if (!(await confirmRecreation(name))) return undefined;
      const created = await writePolicy(name, text, newer);
      if (!created) throw existsError(name);
      return created;
    }
    setReplaced(newer);
    setTheirs(newer.text);
    throw new Error(t.policyOvertaken);
  };
  const save = (): Promise<void> =>
    run(async () => {
      setSaved(false);
      if (newName === "") throw new Error(t.nameMissing);
      const written = await writePolicy(newName, text, replaced);
      if (!written && name === "") throw existsError(newName);
      const saved = written ?? (await resolveConflict());
      if (!saved) return;
      setReplaced(saved);
      setTheirs(undefined);
      setSaved(true);
      setKept(text);
      onSaved?.();
      if (name === "") redirect(`policies/${newName}`);
    });
  const remove = (): Promise<void> =>
    run(async () => {
      const newer = await deletePolicy(name, replaced, () => redirect("policies/"));
      if (!newer) return;
      if (!show(newer)) setTheirs(newer.text);
      throw new Error(fill(t.changedBeforeDelete, { name }));
    });
  return (
    <section class="panel" aria-label={t.policyText}>
      <Form onSubmit={save} isOpened={name === ""}>
        {name === "" && (
          <>
            <h2>{t.newPolicy}</h2>
            <Field label={t.name} apiName="name" value={newName} onValue={setName} isCode />
          </>
        )}
        <CodeArea text={text} onText={setText} error={error} />
        {theirs !== undefined && <pre class="value">{theirs}</pre>}
        {isSaved && text === kept && <Notice kind="good">{t.saved}</Notice>}
        <div class="row">
          <May to={["write"]} at={`sys/policies/acl/${name}`}>
            <Button type="submit" class="primary" disabled={isBusy} text={t.save} />
          </May>
          {onClose && <Button text={t.cancel} onClick={onClose} />}
          {stored.text !== undefined && name !== "default" && (
            <May to={["delete"]} at={`sys/policies/acl/${name}`}>
              <Button class="danger" disabled={isBusy} text={t.delete} onClick={remove} />
            </May>
          )}
        </div>
        {/* Below the buttons, which must not move just before a click. */}
        <PolicyHints text={text} />
      </Form>
    </section>
  );
}

interface StoredPolicy {
  /** `undefined` if the policy does not exist. */
  readonly text: string | undefined;
  /** 0 if it does not exist. */
  readonly version: number;
  /** Further settings, which a write without them would reset. */
  readonly settings: JsonObject;
}

export const NO_POLICY: StoredPolicy = { text: undefined, version: 0, settings: {} };

const SETTINGS = ["cas_required", "allow_slashes_in_identity_templates", "expiration"];

export async function readPolicy(name: string, isQuiet = false): Promise<StoredPolicy> {
  const command = commandLine("vault policy read", {}, name);
  const asked = send({ method: "GET", path: `sys/policies/acl/${name}`, command, isQuiet });
  const { data } = (await unless([404], asked)) ?? {};
  if (!data) return NO_POLICY;
  const settings = Object.fromEntries(SETTINGS.filter((one) => data[one]).map((one) => [one, data[one]]));
  return { text: textOf(data.policy), version: numberOf(data.version), settings };
}

/** @returns the stored policy if it differs from the one that was shown, and so was not deleted */
async function deletePolicy(
  name: string,
  shown: StoredPolicy,
  onDeleted: () => void,
): Promise<StoredPolicy | undefined> {
  if (!(await confirmed(fill(t.deleteQuestion, { path: name }), t.delete))) return undefined;
  const now = await unless([403, HELD], readPolicy(name, true));
  if (now?.text !== undefined && now.text !== shown.text) return now;
  const command = commandLine("vault policy delete", {}, name);
  await send({ method: "DELETE", path: `sys/policies/acl/${name}`, command });
  onDeleted();
  return undefined;
}

/**
 * @param replaced the policy that was shown to the user
 * @returns `undefined` if it has changed since
 */
async function writePolicy(
  name: string,
  text: string,
  replaced: StoredPolicy,
): Promise<StoredPolicy | undefined> {
  // `cas` misses a policy that was deleted and created again, which reuses its version numbers.
  const now = replaced.text === undefined ? undefined : await unless([403, HELD], readPolicy(name, true));
  if (now && (now.text !== replaced.text || !isSame(now.settings, replaced.settings))) return undefined;
  // Unedited text creates no version.
  if (now?.text === text) return replaced;
  const { version, settings } = replaced;
  const command = commandLine("vault policy write", {}, name, "policy.hcl");
  const body = { policy: text, cas: version, ...settings };
  try {
    await send({ method: "POST", path: `sys/policies/acl/${name}`, body, command, isRepeatable: true });
  } catch (error) {
    if (!isConflict(error)) throw error;
    // The request may have been sent twice, and the duplicate rejected.
    const stored = await readPolicy(name, true).catch(() => undefined);
    if (stored?.version !== version + 1 || stored.text !== text) return undefined;
  }
  return { text, version: version + 1, settings };
}
