// The form for the values of a secret, as rows or as JSON.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { withLineFeeds } from "#lib/base/text-file.ts";
import type { JsonObject } from "../../api/json.ts";
import { Check, Field, Form, Switch } from "../../parts/field.tsx";
import { FileButton, textOfFile } from "../../parts/file-button.tsx";
import { Failure } from "../../parts/notice.tsx";
import { SubmitRow } from "../../parts/submit-form.tsx";
import { useUnsaved } from "../../state/unsaved.ts";
import { useAction } from "../../state/use-loaded.ts";
import { t } from "../../texts/texts.ts";
import { dataOf, dataOfText, type Entry, entriesOf, requireUniqueKeys } from "./entries.ts";
import { valuesOfFile } from "./file-values.ts";
import { ConflictError } from "./merge-edits.ts";
import { Rows, withOneRow } from "./rows.tsx";

interface EditorProps {
  title: string;
  /** Content at the start of the form: the path of a new secret. */
  children?: ComponentChildren;
  initial: JsonObject;
  save(data: JsonObject): Promise<void>;
  onCancel(): void;
}

type Shape = "rows" | "json";

const FORMS = [
  { value: "rows", text: t.form },
  { value: "json", text: "JSON" },
] as const;

export function Editor({ title, children, initial, save, onCancel }: EditorProps) {
  const [form, setForm] = useState<Shape>("rows");
  const [rows, setRows] = useState<readonly Entry[]>(() => withOneRow(entriesOf(initial)));
  const [text, setText] = useState("");
  const [isChanged, setChanged] = useState(false);
  const isNew = Object.keys(initial).length === 0;
  const [isShown, setShown] = useState(isNew);
  const { isBusy, error, run, setError } = useAction();
  useUnsaved(isChanged);
  const typedData = (): JsonObject => {
    if (form === "rows") return dataOf(rows);
    requireUniqueKeys(text);
    return dataOfText(text);
  };
  const switchTo = (to: Shape): void => {
    if (to === form) return;
    try {
      if (to === "json") setText(JSON.stringify(typedData(), null, 2));
      else setRows(withOneRow(entriesOf(typedData())));
      setForm(to);
      setError(undefined);
    } catch (failure) {
      setError(failure);
    }
  };
  const change = (newRows: readonly Entry[], newText = text): void => {
    setRows(newRows);
    setText(newText);
    setChanged(true);
  };
  const submit = (): Promise<void> =>
    run(async () => {
      const data = typedData();
      // An untouched form is probably a mistake. An empty JSON object is intended.
      if (form === "rows" && !isChanged && Object.keys(data).length === 0) throw new Error(t.noRows);
      await save(data).catch((failure: unknown) => {
        if (failure instanceof ConflictError)
          change(withOneRow(entriesOf(failure.merged)), JSON.stringify(failure.merged, null, 2));
        throw failure;
      });
    });
  /** Replaces an entry of the same name. */
  const take = async (chosen: File): Promise<void> => {
    try {
      const { data, notice } = valuesOfFile(withLineFeeds(await textOfFile(chosen)), chosen.name);
      setError(notice);
      if (!data) return;
      const merged = { ...typedData(), ...data };
      change(withOneRow(entriesOf(merged)), JSON.stringify(merged, null, 2));
    } catch (failure) {
      setError(failure);
    }
  };
  return (
    <Form onSubmit={submit} isOpened>
      <div class="panel-head">
        <h2>{title}</h2>
        <div class="row">
          {!isNew && form === "rows" && <Check label={t.showAll} isOn={isShown} onChange={setShown} />}
          <Switch label={t.editAs} value={form} options={FORMS} onValue={switchTo} />
          <FileButton text={t.importFile} onFile={take} />
        </div>
      </div>
      {children}
      {form === "rows" ? (
        <Rows rows={rows} onRows={change} isSecret isHidden={!isShown} isFocused={!children} />
      ) : (
        <Field label="JSON" value={text} onValue={(to) => change(rows, to)} rows={14} isCode />
      )}
      <Failure error={error} />
      <SubmitRow submit={t.save} isBusy={isBusy} onCancel={onCancel} />
    </Form>
  );
}
