// A table of tokens or leases, several of which can be revoked at once.
import { useMemo, useRef, useState } from "preact/hooks";
import { forEachParallel } from "../api/concurrency.ts";
import { session } from "../api/session.ts";
import { useKept } from "../state/screen-memory.ts";
import { useAction } from "../state/use-loaded.ts";
import { type Pages, useAllPages } from "../state/use-pages.ts";
import { agoText, byName, fill, numberText, t, whenText } from "../texts/texts.ts";
import { Button } from "./button.tsx";
import { confirmed, withNames } from "./confirm.tsx";
import { Link } from "./link.tsx";
import { Failure, LoadingOrFailure } from "./notice.tsx";
import { type Column, Table, timeColumn } from "./table.tsx";

export interface PickItem {
  readonly key: string;
  readonly name: string;
  /** The owner and the origin. */
  readonly more: string;
  /** Below /ui/. */
  readonly to: string;
  /** Creation and expiry, both as RFC 3339. Empty if both are unknown. */
  readonly begins: string;
  /** Empty if it does not expire. */
  readonly ends: string;
  /** Further text for the filter. */
  readonly words?: string;
  /** Identifies it in a question if the name is not unique. */
  readonly fullName?: string;
}

interface PickListProps<T> {
  found: Pages<T>;
  label: string;
  empty: string;
  columns: readonly Column<T>[];
  /** Question before several are revoked, with {count}. */
  question: string;
  revoke(key: string): Promise<unknown>;
}

export function PickList<T extends PickItem>(props: PickListProps<T>) {
  const { found, label, empty, columns, question, revoke } = props;
  const [typed, setTyped] = useKept(`filter ${label}`, "");
  const [isSorted, setSorted] = useKept(`sorted ${label}`, false);
  const { items, isWhole, loadMore } = found;
  useAllPages(found, isSorted || typed !== "");
  const shown = useMemo(() => matching(found, typed), [items, typed]);
  const { picked, chosen, pick } = usePicked(shown);
  const { isBusy, error, run } = useAction();
  const filter = useRef<HTMLInputElement>(null);
  if (!items) return <LoadingOrFailure error={found.error} />;
  if (items.length === 0) return <p class="empty">{empty}</p>;
  const count = numberText(chosen.length);
  const end = (): Promise<void> =>
    run(async () => {
      const names = chosen.map(({ name, fullName = name }) => fullName);
      if (!(await confirmed(withNames(fill(question, { count }), names), t.revoke))) return;
      await revokeAll(chosen, revoke).finally(found.reload);
      pick(chosen, false);
      // The button is now disabled and loses the focus.
      filter.current?.focus();
    });
  const checkbox = (name: string, isOn: boolean, some: readonly PickItem[]) => (
    <input type="checkbox" aria-label={name} checked={isOn} onChange={() => pick(some, !isOn)} />
  );
  return (
    <>
      <div class="pick-head">
        {checkbox(t.pickAll, chosen.length > 0 && chosen.length === shown.length, shown)}
        <input
          ref={filter}
          type="search"
          aria-label={`${t.filter}: ${label}`}
          placeholder={fill(isWhole ? t.filterOf : t.filterOfMore, { count: numberText(items.length) })}
          value={typed}
          onInput={(event) => setTyped(event.currentTarget.value)}
        />
        <Button
          class="danger"
          disabled={isBusy || chosen.length === 0}
          text={chosen.length === 0 ? t.revoke : fill(t.revokeCount, { count })}
          onClick={end}
        />
      </div>
      <Failure error={error ?? found.error} />
      {shown.length === 0 ? (
        <p class="empty">{t.nothingFiltered}</p>
      ) : (
        <Table
          label={label}
          items={shown}
          columns={columns}
          control={(one) => checkbox(fill(t.pickOne, { name: one.name }), picked.has(one.key), [one])}
          onNeed={(what) => (what === "all" ? setSorted(true) : loadMore())}
        />
      )}
    </>
  );
}

/** The session's token is revoked last, since the other requests need it. */
async function revokeAll(
  items: readonly PickItem[],
  revoke: (key: string) => Promise<unknown>,
): Promise<void> {
  const own = items.find(({ key }) => key === session.value?.accessor);
  const others = items.filter((one) => one !== own);
  await forEachParallel(others, ({ key }) => revoke(key));
  if (own) await revoke(own.key);
}

/** Shorter words occur by chance in random keys, such as accessors. */
const MIN_KEY_PART = 6;

/** Sorts by name only when the list is complete, or rows would jump with each page. */
function matching<T extends PickItem>({ items = [], isWhole }: Pages<T>, typed: string): readonly T[] {
  const wanted = typed.toLowerCase().split(/\s+/);
  const found = items.filter(({ key, name, more, words = "" }) => {
    const text = `${name} ${more} ${words}`.toLowerCase();
    return wanted.every(
      (word) => text.includes(word) || (word.length >= MIN_KEY_PART && key.toLowerCase().includes(word)),
    );
  });
  return isWhole ? found.sort((a, b) => byName(a.name, b.name)) : found;
}

/** Selected items that are hidden by the filter are not revoked. */
function usePicked(shown: readonly PickItem[]) {
  const [picked, setPicked] = useState<ReadonlySet<string>>(new Set());
  const pick = (items: readonly PickItem[], isOn: boolean): void => {
    const next = new Set(picked);
    for (const { key } of items) {
      if (isOn) next.add(key);
      else next.delete(key);
    }
    setPicked(next);
  };
  return { picked, chosen: shown.filter(({ key }) => picked.has(key)), pick };
}

const SOON_MS = 3_600_000;

export const NAME_COLUMN: Column<PickItem> = {
  title: t.name,
  value: ({ name }) => name,
  cell: ({ name, to }) => (
    <Link to={to} class="code">
      {name}
    </Link>
  ),
  isLong: true,
};

export const TIME_COLUMNS: readonly Column<PickItem>[] = [
  timeColumn(
    t.columnCreated,
    ({ begins }) => begins,
    ({ begins }) => agoText(begins),
  ),
  timeColumn(
    t.columnExpires,
    ({ ends }) => ends,
    ({ begins, ends }) =>
      begins && (
        <span class={Date.parse(ends) - Date.now() < SOON_MS ? "tag bad" : ""}>
          {ends === "" ? t.never : whenText(ends)}
        </span>
      ),
  ),
];
