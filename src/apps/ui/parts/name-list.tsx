// A list of links with details, and a filter if it is long.
import { useKept } from "../state/screen-memory.ts";
import { type Pages, useAllPages } from "../state/use-pages.ts";
import { fill, numberText, t } from "../texts/texts.ts";
import { Button } from "./button.tsx";
import { Icon, type IconName } from "./icon.tsx";
import { Link } from "./link.tsx";
import { LongList } from "./long-list.tsx";
import { LoadingOrFailure } from "./notice.tsx";
import { Group } from "./panel.tsx";

export interface NamedItem {
  readonly name: string;
  /** Below /ui/. */
  readonly to: string;
  readonly more?: string | undefined;
  /** `more` is needed to tell the items apart, so on a phone the tag shares the name's line instead. */
  readonly needsMore?: boolean;
  /** Overrides the list's icon. */
  readonly icon?: IconName;
  readonly tag?: { readonly text: string; readonly kind: "plain" | "good" | "bad" } | undefined;
}

interface NameListProps {
  items: readonly NamedItem[];
  label: string;
  icon: IconName;
  /** Shown if the list is empty. */
  empty: string;
  /** Number of items that are shown at first, if other content follows the list. */
  most?: number | undefined;
  /** The source of `items`, if more are loaded when the user scrolls or filters. */
  pages?: Pages<unknown>;
}

/** Shorter lists need no filter. */
const MANY = 12;

export function NameList({
  items,
  label,
  icon,
  empty,
  pages,
  most = Number.POSITIVE_INFINITY,
}: NameListProps) {
  const [typed, setTyped] = useKept(`filter ${label}`, "");
  const [isWhole, setWhole] = useKept(`all ${label}`, false);
  useAllPages(pages, typed !== "");
  const hasMore = pages?.isWhole === false;
  if (items.length === 0) return <p class="empty">{empty}</p>;
  const word = typed.toLowerCase();
  const found = items.filter(({ name, more = "" }) => `${name} ${more}`.toLowerCase().includes(word));
  const shown = isWhole ? found : found.slice(0, most);
  return (
    <>
      {items.length > MANY && (
        <input
          type="search"
          aria-label={`${t.filter}: ${label}`}
          placeholder={fill(hasMore ? t.filterOfMore : t.filterOf, { count: numberText(items.length) })}
          value={typed}
          onInput={(event) => setTyped(event.currentTarget.value)}
        />
      )}
      {found.length === 0 && !hasMore && <p class="empty">{t.nothingFiltered}</p>}
      {found.length > 0 && (
        <LongList
          items={shown}
          label={label}
          onEnd={() => shown.length === found.length && pages?.loadMore()}
          keyOf={({ name, to }) => `${to} ${name}`}
          row={({ name, to, more, needsMore, tag, icon: own = icon }) => (
            <Link to={to} class={needsMore ? "name detailed" : "name"}>
              <Icon name={own} />
              <span class="code" title={name}>
                {name}
              </span>
              {more && <span class="muted">{more}</span>}
              {tag && <span class={`tag ${tag.kind}`}>{tag.text}</span>}
            </Link>
          )}
        />
      )}
      {pages && ((hasMore && pages.isLoading) || pages.error !== undefined) && (
        <LoadingOrFailure error={pages.error} />
      )}
      {shown.length < found.length && <ShowAll count={found.length} onShow={() => setWhole(true)} />}
    </>
  );
}

export function ListGroup({ title, ...list }: Omit<NameListProps, "label"> & { title: string }) {
  return (
    <Group title={title}>
      <NameList label={title} {...list} />
    </Group>
  );
}

/** Below the first part of a list. */
export function ShowAll({ count, onShow }: { count: number; onShow(): void }) {
  return (
    <p>
      <Button class="link" text={fill(t.showAllOf, { count: numberText(count) })} onClick={onShow} />
    </p>
  );
}
