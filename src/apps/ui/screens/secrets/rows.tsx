// Names and values as rows of a form.
import { useRef, useState } from "preact/hooks";
import { IconButton } from "../../parts/button.tsx";
import { Field } from "../../parts/field.tsx";
import { Icon } from "../../parts/icon.tsx";
import { Failure } from "../../parts/notice.tsx";
import { t } from "../../texts/texts.ts";
import { type Entry, entriesOf, newEntry } from "./entries.ts";
import { type FileValues, valuesOfFile } from "./file-values.ts";
import { useValueText } from "./value-text.ts";

interface RowsProps {
  rows: readonly Entry[];
  onRows(rows: readonly Entry[]): void;
  /** Whether the values are secret and can be generated. */
  isSecret?: boolean;
  /** Only the value that is being edited is visible. */
  isHidden?: boolean;
  /** Whether the form was opened by the user, so that it gets the focus. */
  isFocused?: boolean;
}

export function withOneRow(rows: readonly Entry[]): readonly Entry[] {
  return rows.length > 0 ? rows : [newEntry()];
}

export function Rows(props: RowsProps) {
  const { rows, onRows, isSecret = false, isHidden = false, isFocused = false } = props;
  const added = useRef<number | undefined>(undefined);
  const adding = useRef<HTMLButtonElement>(null);
  const [fault, setFault] = useState<Error | undefined>(undefined);
  const add = (): void => {
    const row = newEntry();
    added.current = row.id;
    onRows([...rows, row]);
  };
  const remove = (id: number): void => {
    onRows(withOneRow(rows.filter((row) => row.id !== id)));
    // The button that had the focus was removed.
    adding.current?.focus();
  };
  return (
    <div class="entries">
      {rows.map((row, index) => (
        <Row
          key={row.id}
          row={row}
          number={index + 1}
          isNew={row.id === added.current}
          isSecret={isSecret}
          isHidden={isHidden}
          isFocused={isFocused && index === 0}
          onMany={(more, left) => {
            onRows(rows.flatMap((one) => (one.id === row.id ? more : [one])));
            setFault(left);
          }}
          onChange={(part) => onRows(rows.map((one) => (one.id === row.id ? { ...one, ...part } : one)))}
          onRemove={() => remove(row.id)}
        />
      ))}
      <Failure error={fault} />
      <button type="button" ref={adding} onClick={add}>
        <Icon name="add" /> {t.addRow}
      </button>
    </div>
  );
}

/** `undefined` if the text is only a name. */
function pastedValues(text: string): FileValues | undefined {
  if (!/^\s*\{|=/.test(text)) return undefined;
  try {
    const pasted = valuesOfFile(text);
    return pasted.data && Object.keys(pasted.data).length === 0 ? undefined : pasted;
  } catch {
    // The text only looks like JSON.
    return undefined;
  }
}

interface RowProps {
  row: Entry;
  number: number;
  isNew: boolean;
  isSecret: boolean;
  isHidden: boolean;
  isFocused: boolean;
  /** Replaces the row with pasted rows. @param fault warns about the pasted text */
  onMany(rows: readonly Entry[], fault: Error | undefined): void;
  onChange(part: Partial<Entry>): void;
  onRemove(): void;
}

/**
 * Screen readers tell the rows apart by their number. The labels of the first row are the column headings.
 */
function numbered(label: string, number: number): string {
  return number === 1 ? label : `${label} ${number}`;
}

function Row({ row, number, isNew, isSecret, isHidden, isFocused, onMany, onChange, onRemove }: RowProps) {
  const { name, value, isJson } = row;
  const text = useValueText(value, (to) => onChange({ value: to }));
  /** The focus would show the value. */
  const [wasHidden] = useState(isHidden);
  /** Pasting the lines of an .env file or JSON into a name creates rows. */
  const pasteName = (event: ClipboardEvent): void => {
    if (name !== "" || value !== "") return;
    const pasted = pastedValues(event.clipboardData?.getData("text") ?? "");
    if (!pasted) return;
    event.preventDefault();
    onMany(pasted.data ? entriesOf(pasted.data) : [row], pasted.notice);
  };
  return (
    <div class="entry">
      <Field
        label={numbered(t.name, number)}
        value={name}
        onValue={(to) => onChange({ name: to })}
        onPaste={pasteName}
        autoFocus={isNew || (isFocused && wasHidden)}
        isCode
      />
      <Field
        label={numbered(isJson ? t.valueJson : t.value, number)}
        {...text}
        takesLines
        autoFocus={isFocused && !wasHidden}
        isConcealed={isHidden}
        isCode
      />
      <span class="entry-actions">
        {isJson && <span class="tag">JSON</span>}
        {isSecret && !isJson && (
          <IconButton
            icon="dice"
            title={t.randomValue}
            label={`${t.randomValue}: ${name}`}
            onClick={() => onChange({ value: randomValue() })}
          />
        )}
        <IconButton
          icon="trash"
          title={t.remove}
          label={`${t.remove} ${name}`}
          onClick={(event) => {
            // Ignores the second half of a double click, which would remove the next row.
            if (event.detail < 2) onRemove();
          }}
        />
      </span>
    </div>
  );
}

/** Characters without a special meaning in shells, URLs and configuration files. */
const LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
/** 190 bits. */
const LENGTH = 32;

function randomValue(): string {
  let made = "";
  while (made.length < LENGTH) {
    const [byte = 0] = crypto.getRandomValues(new Uint8Array(1));
    // Larger bytes are skipped, since they would make the first letters more likely.
    if (byte < 256 - (256 % LETTERS.length)) made += LETTERS[byte % LETTERS.length];
  }
  return made;
}
