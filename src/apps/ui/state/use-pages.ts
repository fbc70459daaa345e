// Loads a long list page by page, when the user scrolls or filters.
import { useEffect, useRef, useState } from "preact/hooks";
import { useRefreshCount, useRetry } from "./use-loaded.ts";

export interface PartOfList<T> {
  readonly items: readonly T[];
  /** Start of the next page; `undefined` after the last one. */
  readonly next: string | undefined;
}

export interface Pages<T> {
  /** `undefined` until the first page is loaded. */
  readonly items: readonly T[] | undefined;
  readonly isWhole: boolean;
  readonly isLoading: boolean;
  readonly error: unknown;
  /** Does nothing while a page is loading, and after the last one. */
  loadMore(): void;
  reload(): void;
}

interface Failure<T> {
  readonly error: unknown;
  /** What was known before the page that failed. */
  readonly before: PartOfList<T> | undefined;
}

export function usePages<T>(
  load: (after: string, signal: AbortSignal) => Promise<PartOfList<T>>,
  reason: string,
): Pages<T> {
  const [known, setKnown] = useState<PartOfList<T> | undefined>(undefined);
  const [failure, setFailure] = useState<Failure<T> | undefined>(undefined);
  const [isLoading, setLoading] = useState(false);
  /** The latest request; responses to earlier ones are ignored. */
  const underWay = useRef<AbortController | undefined>(undefined);
  const read = async (before: PartOfList<T> | undefined): Promise<void> => {
    underWay.current?.abort();
    underWay.current = new AbortController();
    const { signal } = underWay.current;
    setLoading(true);
    try {
      const { items, next } = await load(before?.next ?? "", signal);
      if (signal.aborted) return;
      setKnown({ items: [...(before?.items ?? []), ...items], next });
      setFailure(undefined);
    } catch (error) {
      if (signal.aborted) return;
      setFailure({ error, before });
    }
    setLoading(false);
  };
  useEffect(() => {
    void read(undefined);
    return () => underWay.current?.abort();
  }, [reason, useRefreshCount()]);
  useRetry(failure?.error, () => void read(failure?.before));
  return {
    items: known?.items,
    isWhole: known !== undefined && known.next === undefined,
    isLoading,
    error: failure?.error,
    loadMore: () => {
      if (known?.next !== undefined && !isLoading) void read(known);
    },
    reload: () => void read(undefined),
  };
}

/** Loads all pages while there is a filter. Stops on failure, which would only repeat. */
export function useAllPages(pages: Pages<unknown> | undefined, isFiltered: boolean): void {
  const { isWhole, isLoading, error, loadMore } = pages ?? {};
  useEffect(() => {
    if (isFiltered && !isWhole && !isLoading && error === undefined) loadMore?.();
  }, [isFiltered, isWhole, isLoading, error, pages?.items]);
}
