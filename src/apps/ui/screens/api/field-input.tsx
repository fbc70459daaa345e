// The controls for the fields of a form, depending on their declarations, in groups with titles.
import { useId, useState } from "preact/hooks";
import { Button } from "../../parts/button.tsx";
import { Check, Choice, Field, focusOnce, Hints, Label } from "../../parts/field.tsx";
import { NamesField } from "../../parts/names-field.tsx";
import { withPastedLines } from "../../parts/pasted-lines.ts";
import { POLICY_NAMES, unknownPolicies, useKnownNames } from "../../state/known-names.ts";
import { labelFor, labelOf } from "../../texts/api-name.tsx";
import { withoutRepetition } from "../../texts/redundancy.ts";
import { fill, t } from "../../texts/texts.ts";
import { SourceField } from "../mounts/broker-source.tsx";
import type { FieldGroup } from "./arranged-fields.ts";
import { databaseKind } from "./database-kinds.ts";
import { KEPT, linesOf, namesAclPolicies, STATEMENTS, type Typed } from "./field-values.ts";
import type { ApiField } from "./open-api.ts";

interface FieldInputProps {
  mount: string;
  type: string;
  field: ApiField;
  value: string;
  /** The input when the form was opened. */
  first?: string | undefined;
  error: string | undefined;
  onValue(value: string): void;
}

interface TextInputProps extends Omit<FieldInputProps, "mount"> {
  names: readonly string[] | undefined;
  autoFocus?: boolean;
}

/** For fields that name an item, the list in the mount that contains it. */
const LISTS: Readonly<Record<string, string>> = {
  "database db_name": "config",
  "broker template": "templates",
};
/** Values of such fields are long, though they have one line. */
const WIDE = /(ur[il]s?|dn|filter|arns?|cidrs|claims|bindings|scopes)$/;
/** With more values, the description mostly just lists them. */
const FEW = 4;

/** A choice shows the values itself, and may preselect another one than the API's default. */
const NOT_FOR_CHOICES = / \(default\)| LIST \w+ lists them\./;

const JSON_LIST = "[\n";

function formOfList({ name, form }: ApiField, value: string): string {
  if (STATEMENTS.test(name)) return /^\s*[[{]/.test(value) ? "" : t.withSemicolons;
  if (value.startsWith(JSON_LIST)) return "";
  return form?.multiline === "pem" ? t.oneAfterAnother : t.onePerLine;
}

function listFor(field: string, mount: string, type: string): string | undefined {
  if (type === "database" && field === "plugin_name") return "sys/plugins/catalog/database";
  const list = LISTS[`${type} ${field}`];
  return namesAclPolicies(type, field) ? POLICY_NAMES : list && mount + list;
}

function helpOf(type: string, { name, description }: ApiField): string {
  return withoutRepetition(description, labelOf({ name, type }), name);
}

function FieldInput({ mount, type: engine, field, value, first, error, onValue }: FieldInputProps) {
  const { name, type, options } = field;
  const description = helpOf(engine, field);
  const names = useKnownNames(listFor(name, mount, engine));
  const shared = { ...labelFor({ name, type: engine }), hint: description, error };
  if (engine === "broker" && name === "source") return <SourceField {...shared} {...{ value, onValue }} />;
  if (type === "boolean") {
    return <Check {...shared} isOn={value === "true"} onChange={(isOn) => onValue(String(isOn))} />;
  }
  if (type === "array" && !field.form?.multiline && !first?.startsWith(JSON_LIST)) {
    const known = names ?? (options.length > 0 ? options : undefined);
    return (
      <NamesField
        {...shared}
        hint={(namesAclPolicies(engine, name) && unknownPolicies(names, linesOf(value))) || description}
        names={linesOf(value)}
        onNames={(names) => onValue(names.join("\n"))}
        options={known}
        isWide={WIDE.test(name)}
        keepsCommas={!field.splitsItems}
      />
    );
  }
  const listed = names && [...(name === "template" ? [""] : options), ...names];
  const values = listed?.includes(value) ? listed : options;
  if (type === "string" && values.length > 1) {
    const known = [...new Set([value, ...values])];
    const choices = known.map((one) => ({ value: one, text: databaseKind(one)?.name ?? (one || t.asItIs) }));
    const hint = options.length > FEW ? undefined : description.replace(NOT_FOR_CHOICES, "");
    return <Choice {...shared} value={value} options={choices} onValue={onValue} hint={hint} />;
  }
  return <TextInput {...{ type: engine, field, value, error, onValue, names }} />;
}

/** A write-only secret that is stored: it stays unless the user replaces it. */
function StoredSecret({ type, field, value, error, onValue }: FieldInputProps) {
  const id = useId();
  const [wasOpened, setOpened] = useState(false);
  const { label, apiName } = labelFor({ name: field.name, type });
  if (value !== KEPT) {
    return (
      <div class="field">
        <TextInput {...{ type, field, value, error, onValue }} names={undefined} autoFocus />
        <p>
          <Button class="link" text={t.secretKeep} onClick={() => onValue(KEPT)} />
        </p>
      </div>
    );
  }
  const replace = (): void => {
    setOpened(true);
    onValue("");
  };
  return (
    <div class="field">
      <Label id={id} label={label} apiName={apiName} />
      <p class="stored-secret">
        {t.secretIsSet} ·{" "}
        <button
          id={id}
          type="button"
          class="link"
          ref={wasOpened ? focusOnce : null}
          aria-label={`${label}: ${t.secretIsSet} · ${t.replaceValue}`}
          aria-describedby={`${id}-hint`}
          onClick={replace}
        >
          {t.replaceValue}
        </button>
      </p>
      <Hints id={`${id}-hint`} hint={helpOf(type, field)} error={error} />
    </div>
  );
}

const MAX_LINES = 16;

function TextInput({ type: engine, field, value, error, onValue, names, autoFocus }: TextInputProps) {
  const { name, type, isSensitive, isDuration } = field;
  const help = helpOf(engine, field);
  const [isPasted, setPasted] = useState(false);
  const lines = value.split("\n").length;
  const isLong = type === "object" || type === "array" || !!field.form?.multiline || lines > 1;
  const form = { array: formOfList(field, value), object: t.asObject }[type] ?? "";
  const paste = (event: ClipboardEvent): void => {
    const pasted = withPastedLines(event, value);
    if (pasted === undefined) return;
    setPasted(true);
    onValue(pasted);
  };
  return (
    <Field
      {...labelFor({ name, type: engine })}
      value={value}
      onValue={onValue}
      onPaste={paste}
      autoFocus={isPasted || autoFocus === true}
      error={error}
      rows={isLong ? Math.min(MAX_LINES, Math.max(3, lines)) : 1}
      {...(names && { options: names })}
      type={isSensitive && name === "password" ? "password" : "text"}
      isConcealed={isSensitive}
      hint={`${help} ${form}`.trim()}
      {...(name === "password" && { autoComplete: "new-password" })}
      {...(isDuration && { placeholder: t.asDuration })}
      isWide={WIDE.test(name)}
      isCode
    />
  );
}

interface FieldGroupsProps {
  mount: string;
  type: string;
  groups: readonly FieldGroup[];
  typed: Typed;
  /** The input when the form was opened. */
  before: Typed;
  /** The field that the server rejected, and why. */
  wrong: { readonly name: string; readonly error: string } | undefined;
  onTyped(name: string, value: string): void;
}

export function FieldGroups({ mount, type, groups, typed, before, wrong, onTyped }: FieldGroupsProps) {
  return (
    <>
      {groups.map(({ title, fields, isOpen }) => {
        const inputs = (
          <div class="fields">
            {fields.map((field) => {
              const Input = before[field.name] === KEPT ? StoredSecret : FieldInput;
              return (
                <Input
                  key={field.name}
                  mount={mount}
                  type={type}
                  field={field}
                  value={typed[field.name] ?? ""}
                  first={before[field.name]}
                  error={field.name === wrong?.name ? wrong.error : undefined}
                  onValue={(value) => onTyped(field.name, value)}
                />
              );
            })}
          </div>
        );
        if (isOpen) {
          return (
            <fieldset key={title} class="fields-group">
              {title && <legend>{title}</legend>}
              {inputs}
            </fieldset>
          );
        }
        // Expands a collapsed group that contains an error.
        const isWrong = fields.some(({ name }) => name === wrong?.name);
        return (
          <details key={title} class="fields-group" {...(isWrong && { open: true })}>
            <summary>
              {title} <span class="muted">{fill(t.countOf, { count: fields.length })}</span>
            </summary>
            {inputs}
          </details>
        );
      })}
    </>
  );
}
