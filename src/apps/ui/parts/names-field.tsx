// A field for a list of names, shown as chips. Names can be typed, or pasted with commas or line breaks.
import type { TargetedKeyboardEvent } from "preact";
import { useId, useState } from "preact/hooks";
import { fill, t } from "../texts/texts.ts";
import { Hints, Label, type Labeled } from "./field.tsx";
import { Icon } from "./icon.tsx";
import { withPastedLines } from "./pasted-lines.ts";

interface NamesFieldProps extends Labeled {
  names: readonly string[];
  onNames(names: readonly string[]): void;
  hint?: string | undefined;
  error?: string | undefined;
  isWide?: boolean;
  /** Commas are part of a name, as in "Widgets, Inc.". */
  keepsCommas?: boolean;
  /** Suggestions; other names are allowed, too. */
  options?: readonly string[] | undefined;
  /** The displayed text of a name, if it differs from the value that is sent. */
  textOf?(name: string): string;
}

export function NamesField(props: NamesFieldProps) {
  const { label, names, onNames, hint, error, isWide, options, textOf } = props;
  const id = useId();
  const [typed, setTyped] = useState("");
  const shown = textOf ?? ((name: string) => name);
  const byText = new Map((options ?? []).map((name) => [shown(name), name]));
  // Groups can be named after a DN, and entities "Doe, Jane".
  const separator = props.keepsCommas || (textOf && hasComma(byText.keys())) ? /\n/ : /[,\n]/;
  const add = (text: string): void => {
    const more = partsOf(text, separator).map((part) => byText.get(part) ?? part);
    if (more.length > 0) onNames(appended(names, more, options));
    setTyped("");
  };
  const onKeyDown = (event: TargetedKeyboardEvent<HTMLInputElement>): void => {
    if (event.key === "Enter" && !event.isComposing && typed.trim() !== "") {
      event.preventDefault();
      add(typed);
    } else if (event.key === "Backspace" && typed === "") onNames(names.slice(0, -1));
  };
  return (
    <div class={isWide ? "field wide" : "field"}>
      <Label id={id} label={label} apiName={props.apiName} />
      <div class="chips">
        {names.map((name, at) => (
          <span class="tag code" key={`${at} ${name}`}>
            {shown(name)}
            <button
              type="button"
              aria-label={fill(t.removeName, { name: shown(name) })}
              onClick={() => onNames(names.filter((_, other) => other !== at))}
            >
              <Icon name="close" />
            </button>
          </span>
        ))}
        <input
          id={id}
          class="code"
          value={typed}
          autoComplete="off"
          autoCapitalize="off"
          spellcheck={false}
          list={options && `${id}-options`}
          placeholder={names.length === 0 ? t.addNames : ""}
          aria-invalid={error !== undefined}
          aria-describedby={`${id}-hint`}
          onInput={(event) => {
            const { value } = event.currentTarget;
            if (separator.test(value) || (isChosen(event) && byText.has(value))) add(value);
            else setTyped(value);
          }}
          onPaste={(event) => {
            const lines = withPastedLines(event, typed);
            if (lines) add(lines);
          }}
          onKeyDown={onKeyDown}
          onBlur={() => add(typed)}
        />
      </div>
      {options && (
        <datalist id={`${id}-options`}>
          {options
            .filter((name) => !names.includes(name))
            .map((name) => (
              <option key={name} value={shown(name)} />
            ))}
        </datalist>
      )}
      {props.keepsCommas && hasComma([...names, typed]) && <p class="hint">{t.commaIsKept}</p>}
      <Hints id={`${id}-hint`} hint={hint} error={error} />
    </div>
  );
}

/** A suggestion is added only once. Other items may repeat, as a program's arguments do. */
function appended(names: readonly string[], more: readonly string[], options: readonly string[] = []) {
  return [...names, ...more].filter(
    (name, at, all) => at < names.length || !options.includes(name) || all.indexOf(name) === at,
  );
}

function partsOf(text: string, separator: RegExp): readonly string[] {
  return text.split(separator).flatMap((part) => part.trim() || []);
}

function hasComma(texts: Iterable<string>): boolean {
  return [...texts].some((text) => text.includes(","));
}

/** While typing, "shop" may still become "shop-admin", but a name chosen from the list is complete. */
function isChosen({ inputType }: { inputType?: string }): boolean {
  return inputType === undefined || inputType === "insertReplacementText";
}
