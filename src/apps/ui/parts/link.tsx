// Internal links. Links to a new tab or window are left to the browser.
import type { ComponentChildren } from "preact";
import { addressOf, forgetScreen, go, guardHistory } from "../state/place.ts";
import { hasUnsaved } from "../state/unsaved.ts";
import { t } from "../texts/texts.ts";
import { confirmed } from "./confirm.tsx";

/** Asks if there is unsaved input. */
export async function mayLoseInput(): Promise<boolean> {
  return !hasUnsaved() || confirmed(t.unsavedQuestion, t.leavePage);
}

guardHistory(mayLoseInput);

/** Opens another screen, after asking if there is unsaved input. */
export async function leave(address: string): Promise<void> {
  if (hasUnsaved() && !(await mayLoseInput())) return;
  forgetScreen();
  go(address);
}

interface LinkProps {
  /** A path with plain names between slashes, as in the API. */
  to: string;
  query?: Readonly<Record<string, string>>;
  children: ComponentChildren;
  class?: string;
  isCurrent?: boolean;
}

export function Link({ to, query, children, isCurrent, class: name }: LinkProps) {
  const address = addressOf(to, query);
  const onClick = (event: MouseEvent): void => {
    if (event.button !== 0 || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    void leave(address);
  };
  return (
    <a href={address} class={name} onClick={onClick} {...(isCurrent && { "aria-current": "page" })}>
      {children}
    </a>
  );
}
