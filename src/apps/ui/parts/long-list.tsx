// A list of any length that renders only the visible rows. The arrow keys move the focus.
import type { ComponentChildren, TargetedKeyboardEvent, VNode } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";

const ROW_PX = 44;
/** Rows render in batches of this size, plus one beyond each edge: most scroll events render nothing. */
const STEP = 8;

interface LongListProps<T> {
  items: readonly T[];
  label: string;
  keyOf(item: T): string;
  /** Must contain one link or button, which gets the focus. */
  row(item: T): ComponentChildren;
  rowPx?: number | undefined;
  /** Called when the last rows are almost visible. */
  onEnd?(): void;
}

export function LongList<T>(props: LongListProps<T>) {
  const { items, label, onEnd, rowPx = ROW_PX } = props;
  const list = useRef<HTMLUListElement>(null);
  const wanted = useRef<number | undefined>(undefined);
  const first = Math.min(useFirstRow(list, rowPx), Math.max(0, items.length - 1));
  const last = Math.min(items.length, first + Math.ceil(window.innerHeight / rowPx) + 3 * STEP);
  const rows = useRows(props, first, last);
  const isAtEnd = last === items.length;
  useEffect(() => {
    if (isAtEnd) onEnd?.();
  }, [isAtEnd, items.length]);
  useLayoutEffect(() => {
    if (wanted.current === undefined) return;
    const found = list.current?.querySelector<HTMLElement>(`[data-at="${wanted.current}"] :is(a, button)`);
    if (!found) return;
    found.focus({ preventScroll: true });
    found.scrollIntoView({ block: "nearest" });
    wanted.current = undefined;
  });
  const onKeyDown = (event: TargetedKeyboardEvent<HTMLUListElement>): void => {
    const now = Number((event.target as HTMLElement).closest<HTMLElement>("[data-at]")?.dataset.at);
    const steps: Record<string, number> = {
      ArrowDown: now + 1,
      ArrowUp: now - 1,
      Home: 0,
      End: items.length - 1,
    };
    const next = steps[event.key];
    if (next === undefined || next < 0 || next >= items.length) return;
    event.preventDefault();
    const drawn = list.current?.querySelector<HTMLElement>(`[data-at="${next}"] :is(a, button)`);
    drawn?.focus();
    if (drawn) return;
    wanted.current = next;
    const top = list.current?.getBoundingClientRect().top ?? 0;
    window.scrollTo(0, window.scrollY + top + next * rowPx - window.innerHeight / 2);
  };
  return (
    <ul
      class="long"
      ref={list}
      aria-label={label}
      onKeyDown={onKeyDown}
      style={{ height: `${items.length * rowPx}px` }}
    >
      {rows}
    </ul>
  );
}

/** Index of the first rendered row, a multiple of STEP. */
function useFirstRow(list: { readonly current: HTMLUListElement | null }, rowPx: number): number {
  const [first, setFirst] = useState(0);
  useEffect(() => {
    const look = (): void => {
      const top = list.current?.getBoundingClientRect().top ?? 0;
      setFirst(Math.max(0, Math.floor(-top / rowPx / STEP) - 1) * STEP);
    };
    window.addEventListener("scroll", look, { passive: true });
    window.addEventListener("resize", look);
    look();
    return () => {
      window.removeEventListener("scroll", look);
      window.removeEventListener("resize", look);
    };
  }, [rowPx]);
  return first;
}

interface DrawnRows<T> extends Pick<LongListProps<T>, "items" | "row" | "rowPx"> {
  readonly rows: ReadonlyMap<number, VNode>;
}

/** Reuses rendered rows: the cost of a step does not depend on the length of the list. */
function useRows<T>(props: LongListProps<T>, first: number, last: number): VNode[] {
  const { items, keyOf, row, rowPx = ROW_PX } = props;
  const drawn = useRef<DrawnRows<T> | undefined>(undefined);
  const { current } = drawn;
  const isSame = current?.items === items && current.row === row && current.rowPx === rowPx;
  const before = isSame ? current?.rows : undefined;
  const rows = new Map<number, VNode>();
  items.slice(first, last).forEach((item, index) => {
    const at = first + index;
    const made = before?.get(at) ?? (
      <li
        key={keyOf(item)}
        data-at={at}
        aria-setsize={items.length}
        aria-posinset={at + 1}
        style={{ top: `${at * rowPx}px`, height: `${rowPx}px` }}
      >
        {row(item)}
      </li>
    );
    rows.set(at, made);
  });
  drawn.current = { items, row, rowPx, rows };
  return [...rows.values()];
}
