// Loads data for a component, again after changes and temporary failures, and runs its actions.
import { useCallback, useEffect, useRef, useState } from "preact/hooks";
import { ApiError, LONG_PAUSE_MS } from "../api/client.ts";
import { clearWarnings } from "../api/warnings.ts";
import { Store, useStore } from "./store.ts";
import { hasUnsaved } from "./unsaved.ts";

export interface Loaded<T> {
  readonly value: T | undefined;
  readonly error: unknown;
  readonly isLoading: boolean;
  /** Loads again; the current data is kept until then. */
  reload(): void;
}

/** Loads again if one of `reasons` changes. Outdated responses are ignored. */
export function useLoaded<T>(
  load: (signal: AbortSignal) => Promise<T>,
  reasons: readonly unknown[],
): Loaded<T> {
  const [count, setCount] = useState(0);
  const key = JSON.stringify([reasons, count + useRefreshCount()]);
  const [state, setState] = useState<{ of?: string; value?: T; error?: unknown }>({});
  const latest = useRef(load);
  latest.current = load;
  useEffect(() => {
    const ended = new AbortController();
    latest.current(ended.signal).then(
      (value) => ended.signal.aborted || setState({ of: key, value }),
      (error: unknown) => ended.signal.aborted || setState({ of: key, error }),
    );
    return () => ended.abort();
  }, [key]);
  const reload = useCallback(() => setCount((before) => before + 1), []);
  useRetry(state.error, reload);
  const isOfThese = state.of !== undefined && sameReasons(state.of, key);
  return {
    value: isOfThese ? state.value : undefined,
    error: isOfThese ? state.error : undefined,
    isLoading: state.of !== key,
    reload,
  };
}

/** Without the counter for reloads. */
function sameReasons(one: string, other: string): boolean {
  return one.slice(0, one.lastIndexOf(",")) === other.slice(0, other.lastIndexOf(","));
}

/** An action that runs only once at a time, with its error. */
export function useAction(): {
  isBusy: boolean;
  error: unknown;
  run(action: () => Promise<unknown>): Promise<void>;
  setError(error: unknown): void;
} {
  const [isBusy, setBusy] = useState(false);
  const [error, setError] = useState<unknown>(undefined);
  const run = async (action: () => Promise<unknown>): Promise<void> => {
    if (isBusy) return;
    const { activeElement } = document;
    setBusy(true);
    clearWarnings();
    setError(undefined);
    try {
      await action();
    } catch (failure) {
      setError(failure);
    } finally {
      setBusy(false);
      // A button loses the focus while it is disabled.
      setTimeout(() => {
        if (document.activeElement === document.body) (activeElement as HTMLElement).focus();
      });
    }
  };
  return { isBusy, error, run, setError };
}

/** @param again repeats the request, and changes the error if it fails again */
export function useRetry(error: unknown, again: () => void): void {
  useEffect(() => {
    if (!(error instanceof ApiError) || (error.status !== 0 && error.status !== 503)) return undefined;
    const timer = setTimeout(again, LONG_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [error]);
}

const changes = new Store(0);

export function announceChange(): void {
  changes.set(changes.value + 1);
}

const refreshes = new Store(0);

/** After a write that may have changed anything. A failed load would unmount a form with its input. */
export function refreshScreen(): void {
  announceChange();
  if (!hasUnsaved()) refreshes.set(refreshes.value + 1);
}

export function useRefreshCount(): number {
  return useStore(refreshes);
}

export function useChanges(reload: () => void): void {
  useEffect(() => changes.subscribe(reload), [reload]);
}

/** A key or reason for what must not stay on the screen after a change. */
export function useChangeCount(): number {
  return useStore(changes);
}

/** A result that holds only for the settings that were saved when it was requested. */
export function useResult<T>() {
  const [result, setResult] = useState<T | undefined>(undefined);
  useChanges(useRef(() => setResult(undefined)).current);
  return [result, setResult] as const;
}
