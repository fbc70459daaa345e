// Makes screens and actions searchable by localized and English labels, synonyms and API names. The current
// screen's buttons, fields and sections are found by their labels.
import { useEffect, useMemo } from "preact/hooks";
import { session } from "../api/session.ts";
import { leave } from "../parts/link.tsx";
import { loadCapabilities, mayDo, rights } from "../state/capabilities.ts";
import { accessFor, type Destination, type Right } from "../state/destination.ts";
import { mounts } from "../state/mounts.ts";
import { addressOf, isCurrent } from "../state/place.ts";
import { useStore } from "../state/store.ts";
import { whenLoaded } from "../state/when-loaded.ts";
import { english, t } from "../texts/texts.ts";
import type { NameGroup } from "./find.ts";

/** @param isOpen whether a search is active: only then are capabilities checked and the screen scanned */
export function useDestinations(all: readonly Destination[], isOpen: boolean): NameGroup {
  const [known, person, places] = [useStore(rights), useStore(session), useStore(mounts)];
  useEffect(() => {
    if (isOpen) for (const { at } of all.flatMap((one) => accessFor(one) ?? [])) loadCapabilities(at);
  }, [isOpen, person?.token, places]);
  return useMemo(
    () => groupOf(all.filter(isOffered), isOpen ? labelsOnPage() : []),
    [all, known, person, places, isOpen],
  );
}

/** Only what the session may use. */
function isOffered(one: Destination): boolean {
  if (one.isOfRoot && session.value?.home !== "") return false;
  if (one.to === undefined && !one.run && !isOnPage(t[one.text])) return false;
  const isGranted = ({ at, to }: Right): boolean => mayDo(rights.value.get(at)?.capabilities, to);
  return accessFor(one)?.some(isGranted) ?? true;
}

/** @param buttons what else can be done on the current screen, such as "Copy password" */
function groupOf(all: readonly Destination[], buttons: readonly string[]): NameGroup {
  const byName = new Map(all.map((one) => [t[one.text], one]));
  /** The name of its area; areas themselves have none. */
  const areaOf = ({ to, Screen }: Destination): string => {
    const area = all.find((one) => one.Screen && one.to === to?.slice(0, to.indexOf("/") + 1));
    return area && area.Screen !== Screen ? t[area.text] : "";
  };
  return {
    kind: "page",
    base: "",
    names: [...new Set([...byName.keys(), ...buttons])],
    more: new Map(all.map((one) => [t[one.text], areaOf(one)])),
    words: new Map(all.map((one) => [t[one.text], wordsOf(one)])),
    toOf: (name) => byName.get(name)?.to ?? "",
    ownOf: (name) => {
      const one = byName.get(name);
      if (!one) return { kind: "action", run: () => activate(name), isOfScreen: true };
      return one.Screen ? {} : { kind: "action", run: () => void use(one) };
    },
  };
}

function wordsOf({ text, icon, to = "", needs }: Destination): string {
  const names = [text, `find_${text}`, ...(icon === "add" ? ["find_add"] : [])];
  const texts = [t, english].flatMap((one: Readonly<Record<string, string>>) =>
    names.map((name) => one[name] ?? ""),
  );
  const paths = `${to} ${needs?.at ?? ""}`;
  return ` ${texts.join(" ")} ${paths} ${paths.replaceAll("/", " ")}`.toLowerCase();
}

/** Prefers the current screen's own action, such as "New secret" in a folder. */
async function use({ run, to, text, isExpectedHere }: Destination): Promise<void> {
  if (run) return run();
  if (to !== undefined && !isOnPage(t[text]) && !isExpectedHere?.()) {
    await leave(addressOf(to));
    // The user stayed to save changes.
    if (!isCurrent(to)) return;
  }
  activate(t[text]);
}

const LABELLED = ":is(main, .account) :is(button, summary, label, .menu-body a, section[aria-label])";

function labelOf(one: HTMLElement): string {
  return (one.ariaLabel ?? one.textContent ?? "").trim();
}

function labelled(label: string): HTMLElement | undefined {
  return [...document.querySelectorAll<HTMLElement>(LABELLED)].find((one) => labelOf(one) === label);
}

/** The current screen's button labels, except those of list rows. */
function labelsOnPage(): readonly string[] {
  const buttons = document.querySelectorAll<HTMLElement>("main :is(button, summary):not(:disabled, .pick *)");
  return [...new Set([...buttons].map(labelOf))];
}

function isOnPage(label: string): boolean {
  return labelled(label) !== undefined;
}

/** Presses the button, or moves the focus to the field or part, as soon as the screen has it. */
function activate(label: string): void {
  // Deferred, so that the selecting key or click does not count as new user input.
  setTimeout(() =>
    whenLoaded(() => {
      const found = labelled(label);
      if (!found) return false;
      const folded = found.closest("details");
      if (folded) folded.open = true;
      if (found.matches("button, a")) {
        // Keyboard navigation continues from this element.
        found.focus();
        found.click();
      } else {
        const field = found instanceof HTMLLabelElement ? found.control : null;
        (field ?? (folded ?? found).querySelector<HTMLElement>("input, select, textarea") ?? found).focus();
        found.scrollIntoView({ block: "nearest" });
      }
      return true;
    }),
  );
}
