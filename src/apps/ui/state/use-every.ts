import { useEffect, useState } from "preact/hooks";

/**
 * @param act runs while the window is visible, `ms` after the previous run has finished, until it returns
 * false
 * @param isHiddenToo whether it also runs while the window is hidden
 */
export function useEvery(ms: number, act: () => Promise<boolean>, isHiddenToo = false): void {
  useEffect(() => {
    let isShown = true;
    const watch = async (): Promise<void> => {
      while (isShown) {
        if ((isHiddenToo || !document.hidden) && !(await act())) return;
        await new Promise((resolve) => setTimeout(resolve, ms));
      }
    };
    void watch();
    return () => {
      isShown = false;
    };
  }, []);
}

const REDRAW_MS = 10_000;

/** Keeps texts such as "10 seconds ago" true. */
export function useCurrentTimes(): void {
  const [, setNow] = useState(0);
  useEvery(REDRAW_MS, async () => {
    setNow(Date.now());
    return true;
  });
}
