// A list of tokens or leases, several of which can be revoked at once.
import { useMemo, useRef, useState } from "preact/hooks";
import { forEachParallel } from "../api/concurrency.ts";
import { useKept } from "../state/screen-memory.ts";
import { useAction } from "../state/use-loaded.ts";
import { useMedia } from "../state/use-media.ts";
import { type Pages, useAllPages } from "../state/use-pages.ts";
import { agoText, byName, fill, numberText, t, whenText } from "../texts/texts.ts";
import { Button } from "./button.tsx";
import { confirmed } from "./confirm.tsx";
import { Icon, type IconName } from "./icon.tsx";
import { Link } from "./link.tsx";
import { LongList } from "./long-list.tsx";
import { Failure, LoadingOrFailure } from "./notice.tsx";

export interface PickItem {
  readonly key: string;
  readonly name: string;
  /** The owner and the origin. */
  readonly more: string;
  /** Below /ui/. */
  readonly to: string;
  /** Creation and expiry, both as RFC 3339. */
  readonly begins: string;
  /** Empty if it does not expire. */
  readonly ends: string;
  /** When it was last used, as text; absent if that is not recorded. */
  readonly lastUse?: string;
}

interface PickListProps {
  found: Pages<PickItem>;
  label: string;
  icon: IconName;
  empty: string;
  /** Question before several are revoked, with {count}. */
  question: string;
  revoke(key: string): Promise<unknown>;
}

/** As in content.css, where the details of an item take two lines. */
const NARROW = "(max-width: 46rem)";
const NARROW_ROW_PX = 68;

export function PickList({ found, label, icon, empty, question, revoke }: PickListProps) {
  const [typed, setTyped] = useKept(`filter ${label}`, "");
  const { items, isWhole, loadMore } = found;
  const shown = useMatching(found, typed);
  const { picked, chosen, pick } = usePicked(shown);
  const { isBusy, error, run } = useAction();
  const isNarrow = useMedia(NARROW);
  const filter = useRef<HTMLInputElement>(null);
  if (!items) return <LoadingOrFailure error={found.error} />;
  if (items.length === 0) return <p class="empty">{empty}</p>;
  const end = (): Promise<void> =>
    run(async () => {
      if (!(await confirmed(fill(question, { count: numberText(chosen.length) }), t.revoke))) return;
      await forEachParallel(chosen, ({ key }) => revoke(key)).finally(found.reload);
      pick(chosen, false);
      // The button is now disabled and loses the focus.
      filter.current?.focus();
    });
  return (
    <>
      <div class="pick-head">
        <input
          type="checkbox"
          aria-label={t.pickAll}
          checked={chosen.length > 0 && chosen.length === shown.length}
          onChange={(event) => pick(shown, event.currentTarget.checked)}
        />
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
          text={chosen.length === 0 ? t.revoke : fill(t.revokeCount, { count: numberText(chosen.length) })}
          onClick={end}
        />
      </div>
      <Failure error={error ?? found.error} />
      {shown.length === 0 && <p class="empty">{t.nothingFiltered}</p>}
      <LongList
        items={shown}
        label={label}
        keyOf={({ key }) => key}
        onEnd={loadMore}
        rowPx={isNarrow ? NARROW_ROW_PX : undefined}
        row={(item) => (
          <Row
            item={item}
            icon={icon}
            isPicked={picked.has(item.key)}
            onPick={(isOn) => pick([item], isOn)}
          />
        )}
      />
    </>
  );
}

/** Sorts by name only when the list is complete, or rows would jump with each page. */
function useMatching(found: Pages<PickItem>, typed: string) {
  const { items = [], isWhole } = found;
  const words = typed.toLowerCase().split(/\s+/).filter(Boolean);
  useAllPages(found, words.length > 0);
  const sorted = useMemo(
    () => (isWhole ? items.toSorted((a, b) => byName(a.name, b.name)) : items),
    [items, isWhole],
  );
  return sorted.filter(({ name, more }) => {
    const text = `${name} ${more}`.toLowerCase();
    return words.every((word) => text.includes(word));
  });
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

interface RowProps {
  item: PickItem;
  icon: IconName;
  isPicked: boolean;
  onPick(isOn: boolean): void;
}

function Row({ item: { name, more, to, begins, ends, lastUse }, icon, isPicked, onPick }: RowProps) {
  const about = [more, fill(t.since, { time: agoText(begins) }), lastUse].filter(Boolean).join(" · ");
  const isSoon = ends !== "" && Date.parse(ends) - Date.now() < SOON_MS;
  return (
    <div class="pick">
      <input
        type="checkbox"
        aria-label={fill(t.pickOne, { name })}
        checked={isPicked}
        onChange={(event) => onPick(event.currentTarget.checked)}
      />
      <Link to={to} class="name">
        <Icon name={icon} />
        <span class="code" title={name}>
          {name}
        </span>
        <span class="muted" title={about}>
          {about}
        </span>
        <span class={isSoon ? "tag bad" : "tag"}>
          {ends === "" ? t.endless : fill(t.endsAt, { time: whenText(ends) })}
        </span>
      </Link>
    </div>
  );
}
