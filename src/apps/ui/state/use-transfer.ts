// Long work with progress, such as copying a folder. It stops when the user cancels or confirms leaving.
import { useEffect, useRef, useState } from "preact/hooks";
import { useUnsaved } from "./unsaved.ts";
import { useAction } from "./use-loaded.ts";

export interface Progress {
  readonly done: number;
  /** 0 if unknown. */
  readonly all: number;
}

export interface TransferOptions {
  readonly signal: AbortSignal;
  progress(done: number, all: number): void;
}

/** To render each step would take longer than the work. */
const SHOWN_EACH_MS = 100;

/** Only one transfer at a time. */
export function useTransfer() {
  const [progress, setProgress] = useState<Progress | undefined>(undefined);
  /** The progress of the last transfer when it was canceled. */
  const [cancelled, setCancelled] = useState<Progress | undefined>(undefined);
  const { isBusy, error, run } = useAction();
  const underWay = useRef<AbortController | undefined>(undefined);
  useUnsaved(progress !== undefined);
  useEffect(() => () => underWay.current?.abort(), []);
  const transfer = (act: (options: TransferOptions) => Promise<void>): Promise<void> =>
    run(async () => {
      const ended = new AbortController();
      let latest: Progress = { done: 0, all: 0 };
      let shownAt = 0;
      const show = (done: number, all: number): void => {
        latest = { done, all };
        if (done < all && performance.now() - shownAt < SHOWN_EACH_MS) return;
        shownAt = performance.now();
        setProgress(latest);
      };
      underWay.current = ended;
      setCancelled(undefined);
      show(0, 0);
      try {
        await act({ signal: ended.signal, progress: show });
      } catch (failure) {
        if (!ended.signal.aborted) throw failure;
        setCancelled(latest);
      } finally {
        setProgress(undefined);
      }
    });
  return { progress, cancelled, error, isBusy, transfer, cancel: () => underWay.current?.abort() };
}
