// A table that sorts by any column. It renders its first rows, and more on request.
import type { ComponentChildren } from "preact";
import { useMemo } from "preact/hooks";
import { useKept } from "../state/screen-memory.ts";
import { byName, fill, numberText, t } from "../texts/texts.ts";
import { Button } from "./button.tsx";

export interface Column<T> {
  readonly title: string;
  /** What the column sorts by. */
  value(item: T): string | number;
  /** By default, the value. */
  cell?(item: T): ComponentChildren;
  /** Long text, which wraps and has a line of its own on a phone. */
  readonly isLong?: boolean;
}

interface TableProps<T> {
  label: string;
  /** In their default order. */
  items: readonly T[];
  /** Must not change between renders. */
  columns: readonly Column<T>[];
  /** Number of rows that are shown at first. */
  most?: number;
  /** A control at the start of each row. */
  control?(item: T): ComponentChildren;
  /** A button at the end of each row. */
  action?(item: T): ComponentChildren;
  /** Called when the order changes or the last row is shown, for callers that have not loaded all items. */
  onNeed?(what: "all" | "more"): void;
}

const STEP = 100;

/** A column of times. An empty one sorts last. */
export function timeColumn<T>(
  title: string,
  time: (item: T) => string,
  cell: (item: T) => ComponentChildren,
): Column<T> {
  return { title, value: (item) => Date.parse(time(item)) || Number.MAX_VALUE, cell };
}

function sorted<T>(items: readonly T[], column: Column<T> | undefined, sign: number): readonly T[] {
  if (!column) return items;
  return items
    .map((item) => ({ item, value: column.value(item) }))
    .sort(
      ({ value: a }, { value: b }) => sign * (typeof a === "number" ? a - Number(b) : byName(a, String(b))),
    )
    .map(({ item }) => item);
}

export function Table<T>({ label, items, columns, most = STEP, control, action, onNeed }: TableProps<T>) {
  const [[by, sign], setOrder] = useKept(`order ${label}`, [-1, 1] as [column: number, sign: number]);
  const [count, setCount] = useKept(`rows ${label}`, most);
  const rows = useMemo(() => sorted(items, columns[by], sign), [items, by, sign]);
  const sort = (at: number): void => {
    setOrder([at, at === by ? -sign : 1]);
    onNeed?.("all");
  };
  const showMore = (): void => {
    setCount(count + STEP);
    if (count + 2 * STEP >= rows.length) onNeed?.("more");
  };
  const direction = sign > 0 ? "ascending" : "descending";
  return (
    <>
      <table class="data" aria-label={label}>
        <thead>
          <tr>
            {control && <td />}
            {columns.map(({ title }, at) => (
              <th key={title} scope="col" aria-sort={at === by ? direction : undefined}>
                <Button text={title} onClick={() => sort(at)} />
              </th>
            ))}
            {action && <td />}
          </tr>
        </thead>
        <tbody>
          {rows.slice(0, count).map((item, at) => (
            <tr key={at}>
              {control && <td class="control">{control(item)}</td>}
              {columns.map(({ title, value, cell = value, isLong }) => (
                <td key={title} data-label={title} class={isLong ? "text" : ""}>
                  {cell(item) || null}
                </td>
              ))}
              {action && <td class="action">{action(item)}</td>}
            </tr>
          ))}
        </tbody>
      </table>
      {count < rows.length && (
        <p class="row">
          <Button class="link" text={t.showMore} onClick={showMore} />
          <span class="hint">
            {fill(t.rowsShown, { shown: numberText(count), count: numberText(rows.length) })}
          </span>
        </p>
      )}
    </>
  );
}
