// Light or dark theme: that of the system, or the user's choice.
import { useEffect } from "preact/hooks";
import { Store, useStore } from "./store.ts";
import { useMedia } from "./use-media.ts";

export type Theme = "system" | "light" | "dark";

const STORAGE_KEY = "coffer-theme";

export const theme = new Store<Theme>((window.localStorage.getItem(STORAGE_KEY) as Theme | null) ?? "system");

export function setTheme(chosen: Theme): void {
  window.localStorage.setItem(STORAGE_KEY, chosen);
  theme.set(chosen);
}

export function useTheme(): void {
  const chosen = useStore(theme);
  useEffect(() => {
    if (chosen === "system") delete document.documentElement.dataset.theme;
    else document.documentElement.dataset.theme = chosen;
  }, [chosen]);
}

/** For elements that style sheets cannot color. */
export function useIsDark(): boolean {
  const chosen = useStore(theme);
  const isSystemDark = useMedia("(prefers-color-scheme: dark)");
  return chosen === "system" ? isSystemDark : chosen === "dark";
}
