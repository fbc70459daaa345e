import type { ComponentChildren, InputHTMLAttributes, TargetedEvent, TextareaHTMLAttributes } from "preact";
import { useEffect, useId, useRef } from "preact/hooks";
import { spellsLabel } from "../texts/redundancy.ts";
import { Button } from "./button.tsx";
import { asInTextArea, withOwnLineEnds } from "./line-ends.ts";

/** Returns the props that bind a field to a property of `input`. */
export function fieldsFor<T extends object>(input: T, change: (part: Partial<T>) => void) {
  return <K extends keyof T>(name: K) => ({
    value: input[name],
    onValue: (value: T[K]) => change({ [name]: value } as unknown as Partial<T>),
  });
}

export interface Labeled {
  label: ComponentChildren;
  /** The API parameter, which scripts and the manual use. */
  apiName?: string | undefined;
}

/** The API name is outside of the label, so that screen readers do not read the name twice. */
export function Label({ id, label, apiName }: Labeled & { id: string }) {
  const own = <label for={id}>{label}</label>;
  return apiName ? (
    <WithApiName name={apiName} label={label}>
      {own}
    </WithApiName>
  ) : (
    own
  );
}

interface WithApiNameProps {
  name: string;
  label: ComponentChildren;
  children: ComponentChildren;
}

export function WithApiName({ name, label, children }: WithApiNameProps) {
  return (
    <div class="named" data-name={name}>
      {children} {!spellsLabel(name, label) && <code class="api-name">{name}</code>}
    </div>
  );
}

interface FieldProps extends Labeled {
  value: string;
  onValue(value: string): void;
  hint?: string | undefined;
  /** The server's error message about the value. */
  error?: string | undefined;
  type?: "text" | "password" | "number" | "search" | "url" | "date";
  required?: boolean;
  autoFocus?: boolean;
  autoComplete?: string;
  name?: string;
  placeholder?: string;
  min?: number;
  max?: number;
  isCode?: boolean;
  /** Whether it spans a whole row. */
  isWide?: boolean;
  /** Hides the text without `type=password`, which would make browsers offer to save it as a login. */
  isConcealed?: boolean;
  /** With more than one row it is a text area. */
  rows?: number;
  /** Makes even one row a text area, in which Enter starts a new line. */
  takesLines?: boolean;
  options?: readonly string[];
  onPaste?(event: ClipboardEvent): void;
}

export function Field(props: FieldProps) {
  const { label, apiName, value, onValue, hint, error, rows = 1, options, autoFocus, ...rest } = props;
  const { isCode = false, isWide = false, isConcealed = false, takesLines = rows > 1, ...others } = rest;
  const id = useId();
  const listed = options && { list: `${id}-options` };
  const shared = {
    // Otherwise browsers save the typed value to disk, to restore the tab.
    autoComplete: "off",
    ...others,
    id,
    value: takesLines ? asInTextArea(value) : value,
    class: `${isCode ? "code" : ""} ${isConcealed ? "concealed" : ""}`.trim(),
    spellcheck: false,
    autoCapitalize: "off",
    "aria-describedby": hint || error ? `${id}-hint` : undefined,
    "aria-invalid": error === undefined ? undefined : true,
    ref: autoFocus ? focusOnce : undefined,
    onInput: (event: TargetedEvent<HTMLInputElement | HTMLTextAreaElement>) =>
      onValue(withOwnLineEnds(value, event.currentTarget.value)),
  };
  return (
    <div class={isWide ? "field wide" : "field"}>
      <Label id={id} label={label} apiName={apiName} />
      {takesLines ? (
        <textarea {...(shared as TextareaHTMLAttributes)} rows={rows} />
      ) : (
        <input {...({ ...shared, ...listed } as InputHTMLAttributes)} />
      )}
      {options && (
        <datalist id={`${id}-options`}>
          {options.map((option) => (
            <option key={option} value={option} />
          ))}
        </datalist>
      )}
      <Hints id={`${id}-hint`} hint={hint} error={error} />
    </div>
  );
}

interface HintsProps {
  id: string;
  hint: string | undefined;
  error: string | undefined;
}

/** Below a control: the error, or else the help text. */
export function Hints({ id, hint, error }: HintsProps) {
  if (!hint && !error) return null;
  return (
    <p class={error ? "hint wrong" : "hint"} id={id} role={error ? "alert" : undefined}>
      {error || hint}
    </p>
  );
}

/** Used as a `ref`, because browsers honor `autofocus` only when a dialog opens. */
export function focusOnce(element: HTMLElement | null): void {
  if (!element || element.dataset.focused) return;
  element.dataset.focused = "yes";
  element.focus();
}

/** For names that are shown unchanged. */
export function optionsOf<T extends string>(names: Iterable<T>): readonly { value: T; text: string }[] {
  return Array.from(names, (value) => ({ value, text: value }));
}

interface ChoiceProps<T extends string> extends Labeled {
  required?: boolean;
  error?: string | undefined;
  value: T;
  options: readonly { value: NoInfer<T>; text: string }[];
  onValue(value: NoInfer<T>): void;
  hint?: string | undefined;
}

export function Choice<T extends string>(props: ChoiceProps<T>) {
  const { label, apiName, value, options, onValue, hint, error, required } = props;
  const id = useId();
  return (
    <div class="field">
      <Label id={id} label={label} apiName={apiName} />
      <select
        id={id}
        value={value}
        required={required}
        aria-invalid={error === undefined ? undefined : true}
        aria-describedby={hint || error ? `${id}-hint` : undefined}
        onChange={(event) => onValue(event.currentTarget.value as T)}
      >
        {options.map((option) => (
          <option key={option.value} value={option.value}>
            {option.text}
          </option>
        ))}
      </select>
      <Hints id={`${id}-hint`} hint={hint} error={error} />
    </div>
  );
}

interface CheckProps extends Labeled {
  isOn: boolean;
  onChange(isOn: boolean): void;
  hint?: string | undefined;
  error?: string | undefined;
}

export function Check({ label, apiName, isOn, onChange, hint, error }: CheckProps) {
  const id = useId();
  const box = (
    <label class="check">
      <input
        type="checkbox"
        checked={isOn}
        aria-invalid={error === undefined ? undefined : true}
        aria-describedby={hint || error ? id : undefined}
        onChange={(event) => onChange(event.currentTarget.checked)}
      />
      <span>{label}</span>
    </label>
  );
  const control = apiName ? (
    <WithApiName name={apiName} label={label}>
      {box}
    </WithApiName>
  ) : (
    box
  );
  if (!hint && !error) return control;
  return (
    <div class="field with-check">
      {control}
      <Hints id={id} hint={hint} error={error} />
    </div>
  );
}

interface TabsProps<T extends string> {
  label: string;
  value: T;
  options: readonly { value: NoInfer<T>; text: string }[];
  onValue(value: NoInfer<T>): void;
}

/** A choice between a few values, as a row of buttons. */
export function Switch<T extends string>({ label, value, options, onValue }: TabsProps<T>) {
  return (
    <fieldset class="switch">
      <legend class="unseen">{label}</legend>
      {options.map((option) => (
        <Button
          key={option.value}
          aria-pressed={option.value === value}
          text={option.text}
          onClick={() => onValue(option.value)}
        />
      ))}
    </fieldset>
  );
}

interface FormProps {
  onSubmit(): void;
  children: ComponentChildren;
  /** A form that is opened and closed with a button. */
  isOpened?: boolean;
  /** Called when the user types or pastes text. */
  onTyped?(): void;
}

export function Form({ onSubmit, children, isOpened = false, onTyped }: FormProps) {
  return (
    <form
      ref={useOpenedForm(isOpened)}
      class="form"
      // Leaving a list of names adds the typed one, which moves the button before the click is complete.
      onMouseDown={(event) => buttonAfterNames(event) && event.preventDefault()}
      onClickCapture={(event) => buttonAfterNames(event)?.focus()}
      onInput={(event) => "inputType" in event && onTyped?.()}
      onSubmit={(event) => {
        event.preventDefault();
        onSubmit();
      }}
    >
      {children}
    </form>
  );
}

const FIRST_CONTROL = ":is(input:not([hidden]), select, textarea):not(details *)";

/** Moves the focus into a form that is opened, and back when it is closed. @returns the `ref` of the form */
function useOpenedForm(isOpened: boolean) {
  const ref = useRef<HTMLFormElement>(null);
  useEffect(() => {
    const form = ref.current;
    if (!form || !isOpened) return undefined;
    if (!form.contains(document.activeElement)) form.querySelector<HTMLElement>(FIRST_CONTROL)?.focus();
    const places = ["main"];
    for (let at = form.closest("section"); at; at = at.parentElement?.closest("section") ?? null)
      places.splice(-1, 0, `section[aria-label=${CSS.escape(at.ariaLabel ?? "")}]`);
    return () => setTimeout(() => returnTo(places));
  }, []);
  return ref;
}

/** The button that is pressed while a list of names has the focus. */
function buttonAfterNames({ target }: Event): HTMLElement | null {
  return document.activeElement?.matches(".chips input") ? (target as Element).closest("button") : null;
}

/** The form's opening button is the first one in its place, not counting the pin button. */
function returnTo(places: readonly string[]): void {
  if (document.activeElement !== document.body) return;
  const found = places.map((place) =>
    document.querySelector<HTMLElement>(`${place} button:not([aria-pressed])`),
  );
  found.find(Boolean)?.focus({ preventScroll: true });
}
