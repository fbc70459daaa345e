// A menu for less frequent actions.
import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { place } from "../state/place.ts";
import { t } from "../texts/texts.ts";
import { Icon } from "./icon.tsx";

/** Closes after a click, on another screen, and with Escape. The arrow keys move the focus. */
export function Menu({ children, label = t.moreActions }: { children: ComponentChildren; label?: string }) {
  const menu = useClosing();
  return (
    <details class="menu" ref={menu}>
      <summary class="button" aria-label={label} title={label}>
        <Icon name="more" />
      </summary>
      <div class="menu-body actions-menu">{children}</div>
    </details>
  );
}

export function useClosing() {
  const menu = useRef<HTMLDetailsElement>(null);
  useEffect(() => {
    const onClick = (event: Event): void => {
      const { current } = menu;
      if (!current?.open) return;
      const target = event.target as HTMLElement;
      const isAction = current.contains(target) && target.closest(".actions-menu button, .menu-body a");
      if (isAction || !current.contains(target)) current.open = false;
    };
    const onKey = (event: KeyboardEvent): void => {
      const { current } = menu;
      if (!current) return;
      if (event.key === "Escape" && current.open) {
        const hadFocus = current.contains(document.activeElement);
        current.open = false;
        if (hadFocus) current.querySelector("summary")?.focus();
      } else if (current.contains(document.activeElement)) walk(current, event);
    };
    document.addEventListener("click", onClick);
    document.addEventListener("keydown", onKey);
    const leaveScreen = place.subscribe(() => {
      if (menu.current) menu.current.open = false;
    });
    return () => {
      leaveScreen();
      document.removeEventListener("click", onClick);
      document.removeEventListener("keydown", onKey);
    };
  }, []);
  return menu;
}

/** Arrow keys as in desktop menus. A select element in the menu keeps its own arrow keys. */
function walk(menu: HTMLDetailsElement, event: KeyboardEvent): void {
  if (document.activeElement instanceof HTMLSelectElement) return;
  const items = [...menu.querySelectorAll<HTMLElement>(".menu-body :is(a, button, select):not([disabled])")];
  const at = items.indexOf(document.activeElement as HTMLElement);
  const steps: Record<string, number> = {
    ArrowDown: at + 1,
    ArrowUp: at < 0 ? items.length - 1 : at - 1 + items.length,
    Home: 0,
    End: items.length - 1,
  };
  const next = steps[event.key];
  if (next === undefined) return;
  event.preventDefault();
  menu.open = true;
  items[next % items.length]?.focus();
}
