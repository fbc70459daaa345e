// The search box: "/" moves the focus there, the arrow keys select, Enter opens.
import type { TargetedKeyboardEvent } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { Icon, type IconName } from "../parts/icon.tsx";
import { leave } from "../parts/link.tsx";
import { isKv } from "../screens/secrets/kv.ts";
import { bookmarks, loadBookmarks } from "../state/bookmarks.ts";
import type { Destination } from "../state/destination.ts";
import { findMount } from "../state/find-mount.ts";
import { mounts } from "../state/mounts.ts";
import { addressOf, isCurrent, place } from "../state/place.ts";
import { Store, useStore } from "../state/store.ts";
import { fill, numberText, t } from "../texts/texts.ts";
import { useDestinations } from "./destinations.ts";
import { type Found, type Item, type ItemKind, incrementalFind, type NameGroup } from "./find.ts";
import { type SearchIndex, searchIndex, updateIndex } from "./search-index.ts";
import { useTypedPath } from "./typed-path.ts";

const MAX_PLACES = 8;

const recentPlaces = new Store<readonly Item[]>([]);

/** Newest first: the items of this tab, then secrets from earlier visits. */
function useRecent(): readonly Item[] {
  const here = useStore(recentPlaces);
  const { recent = [] } = useStore(bookmarks) ?? {};
  useEffect(() => void loadBookmarks(), []);
  const earlier = recent.map((name): Item => ({ kind: "secret", name, more: "", to: `secrets/${name}` }));
  return [...here, ...earlier.filter(({ to }) => !here.some((one) => one.to === to))].slice(0, MAX_PLACES);
}

function recordOpened(item: Item): void {
  const others = recentPlaces.value.filter(({ to, name }) => to !== item.to || name !== item.name);
  recentPlaces.set([item, ...others].slice(0, MAX_PLACES));
}

/** Secrets and roles, however they were opened; no folders and lists. */
place.subscribe(() => {
  const [area, ...rest] = place.value.segments;
  const name = rest.join("/");
  if (area !== "secrets" || name === "" || name.endsWith("/")) return;
  const mount = findMount(mounts.value ?? [], name)?.[0];
  recordOpened({ kind: mount && !isKv(mount) ? "page" : "secret", name, more: "", to: `secrets/${name}` });
});

/** The icon of each, and a word for it. */
const KINDS: Readonly<Record<ItemKind, readonly [icon: IconName, text: string]>> = {
  secret: ["secret", t.secret],
  engine: ["folder", t.engine],
  method: ["people", t.methodKind],
  policy: ["policy", t.policy],
  entity: ["user", t.entity],
  group: ["people", t.group],
  page: ["key", t.page],
  action: ["key", t.action],
  // The path is sufficient as a description.
  part: ["key", ""],
};

/** @param all screens and actions */
export function Search({ all }: { all: readonly Destination[] }) {
  const input = useRef<HTMLInputElement>(null);
  const [typed, setTyped] = useState("");
  const [isOpen, setOpen] = useState(false);
  const [chosen, setChosen] = useState(0);
  const here = useStore(place);
  const { found, hint } = useFound(typed, useDestinations(all, isOpen));
  const isListed = isOpen && (typed !== "" || found.length > 0);
  useSearchShortcut(input);
  useEffect(() => {
    setTyped("");
    // After the browser's back button the focus is here, but the list would cover the screen.
    setOpen(false);
  }, [here]);
  const close = (): void => {
    setTyped("");
    input.current?.blur();
  };
  const open = (item: Item | undefined): void => {
    if (!item) return;
    close();
    openItem(item);
  };
  const onKeyDown = (event: TargetedKeyboardEvent<HTMLInputElement>): void => {
    const steps: Record<string, number> = { ArrowDown: 1, ArrowUp: -1 };
    const step = steps[event.key];
    if (step) {
      event.preventDefault();
      setChosen((chosen + step + found.length) % Math.max(1, found.length));
    } else if (event.key === "Enter") open(found[chosen]);
    else if (event.key === "Escape") close();
  };
  return (
    <search class="search">
      <Icon name="search" />
      <input
        ref={input}
        type="text"
        role="combobox"
        aria-label={t.search}
        aria-expanded={isListed}
        aria-controls="found"
        aria-autocomplete="list"
        {...(isListed && found[chosen] && { "aria-activedescendant": `found-${chosen}` })}
        placeholder={t.searchHint}
        autocomplete="off"
        spellcheck={false}
        value={typed}
        onFocus={() => {
          setOpen(true);
          setChosen(0);
          void updateIndex().catch(() => {});
        }}
        onBlur={() => setOpen(false)}
        onKeyDown={onKeyDown}
        onInput={(event) => {
          setTyped(event.currentTarget.value);
          setChosen(0);
          setOpen(true);
        }}
      />
      <span class="key" aria-hidden="true">
        /
      </span>
      {isListed && <FoundList all={all} found={found} hint={hint} chosen={chosen} onOpen={open} />}
    </search>
  );
}

function openItem(item: Item): void {
  if (!item.isOfScreen) recordOpened(item);
  if (item.run) item.run();
  else void leave(addressOf(item.to));
}

/** Escape moves the focus back to where it was. */
function useReturnOfFocus(input: { readonly current: HTMLInputElement | null }): void {
  useEffect(() => {
    let from: EventTarget | null = null;
    const onFocus = ({ relatedTarget }: FocusEvent): void => {
      from = relatedTarget;
    };
    const onKey = ({ key }: KeyboardEvent): void => {
      if (key === "Escape" && from instanceof HTMLElement) from.focus();
    };
    input.current?.addEventListener("focus", onFocus);
    input.current?.addEventListener("keydown", onKey);
  }, []);
}

/** Before anything is typed: the recently opened screens, except the current one. */
function useFound(typed: string, destinations: NameGroup): Pick<FoundListProps, "found" | "hint"> {
  const all = useStore(searchIndex);
  const others = useRecent().filter(({ to, run }) => run || !isCurrent(to));
  const find = useMemo(incrementalFind, []);
  const groups = useMemo(() => [destinations, ...all.groups], [destinations, all.groups]);
  const matches = useMemo(() => find(groups, typed), [groups, typed]);
  const isIndexed = all.groups.length > 0 && all.reading.length === 0 && all.described === undefined;
  const found = useTypedPath(typed, matches, isIndexed);
  if (typed === "") return { found: others, hint: t.recentlyOpened };
  return { found, hint: reachOf(matches, all) };
}

interface FoundListProps {
  all: readonly Destination[];
  found: readonly Item[];
  /** Below the list. */
  hint: string;
  chosen: number;
  onOpen(item: Item): void;
}

function FoundList({ all, found, hint, chosen, onOpen }: FoundListProps) {
  const list = useRef<HTMLDivElement>(null);
  const { groups, described } = useStore(searchIndex);
  useEffect(() => {
    list.current?.querySelector('[aria-selected="true"]')?.scrollIntoView({ block: "nearest" });
  }, [chosen]);
  return (
    <div class="found">
      <div id="found" role="listbox" aria-label={t.found} ref={list}>
        {found.length === 0 && (
          <div role="option" tabIndex={-1} aria-selected={false} aria-disabled="true" class="empty">
            {groups.length === 0 || described !== undefined ? t.loading : t.nothingFound}
          </div>
        )}
        {found.map((item, at) => {
          const icon = all.find(({ text }) => t[text] === item.name)?.icon;
          const [iconOfKind, kind] = KINDS[item.kind];
          return (
            // biome-ignore lint/a11y/useKeyWithClickEvents: the input above has the keys
            <div
              key={`${item.kind} ${item.to} ${item.name}`}
              id={`found-${at}`}
              role="option"
              tabIndex={-1}
              aria-selected={at === chosen}
              onPointerDown={(event) => event.preventDefault()}
              onClick={() => onOpen(item)}
            >
              <Icon name={icon ?? iconOfKind} />
              <span class={icon ? "" : "code"} title={item.name}>
                <bdi>{item.name}</bdi>
              </span>
              <span class="muted">{item.more || kind}</span>
            </div>
          );
        })}
      </div>
      <p class="hint" role="status">
        {hint}
      </p>
    </div>
  );
}

const MAX_NAMED = 3;

function firstOf(names: readonly string[]): string {
  const more = names.length - MAX_NAMED;
  const named = names.slice(0, MAX_NAMED).join(", ");
  return more > 0 ? fill(t.andOthers, { named, count: numberText(more) }) : named;
}

/** The progress of loading, and what could not be loaded. */
function reachOf(
  { items, count, isSimilar }: Found,
  { groups, reading, described, missed }: SearchIndex,
): string {
  const names = groups.reduce((sum, group) => sum + group.names.length, 0);
  return [
    isSimilar && t.similarNames,
    count > items.length && fill(t.onlyBest, { count: numberText(count) }),
    fill(t.searchedNames, { count: numberText(names) }),
    reading.length > 0 && fill(t.stillReading, { mounts: firstOf(reading) }),
    reading.length === 0 &&
      described !== undefined &&
      fill(t.describedSoFar, { count: numberText(described) }),
    missed.length > 0 && fill(t.notAllRead, { mounts: firstOf(missed) }),
  ]
    .filter(Boolean)
    .join(" ");
}

const TYPED_INTO = "input:not([type=checkbox], [type=file]), textarea, select";

/** "/" and Ctrl+K, unless the focus is in a text field. */
function useSearchShortcut(input: { readonly current: HTMLInputElement | null }): void {
  useReturnOfFocus(input);
  useEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      const isTyping = (event.target as HTMLElement).matches(TYPED_INTO);
      const isWanted =
        (event.key === "/" && !isTyping) || (event.key === "k" && (event.ctrlKey || event.metaKey));
      if (!isWanted || document.querySelector("dialog[open]")) return;
      event.preventDefault();
      input.current?.focus();
      input.current?.select();
    };
    document.addEventListener("keydown", onKey);
    return () => document.removeEventListener("keydown", onKey);
  }, []);
}
