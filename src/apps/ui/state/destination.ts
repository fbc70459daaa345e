// Screens and actions. Each is declared once, with its area; cards, routing and search derive from that.
import type { FunctionComponent } from "preact";
import type { IconName } from "../parts/icon.tsx";
import type { Texts } from "../texts/texts.ts";
import type { Capability } from "./capabilities.ts";

/** @param segments the URL segments after the screen's own */
export type Screen = FunctionComponent<{ segments: readonly string[] }>;

export interface Right {
  readonly at: string;
  readonly to: readonly Capability[];
}

export interface Destination {
  /** The UI text key; `find_…` holds its synonyms. */
  readonly text: keyof Texts;
  readonly icon: IconName;
  /** Below /ui/. Absent for elements on every screen, such as the account menu. */
  readonly to?: string;
  readonly hint?: keyof Texts;
  /** The required capability. */
  readonly needs?: Right;
  /** Alternative capabilities, one of which is enough. */
  needsOne?(): readonly Right[];
  /** Whether only the root namespace has it. */
  readonly isOfRoot?: true;
  /** Absent for a button or a part of the screen at `to`, whose label is `text`. */
  readonly Screen?: Screen;
  /** Whether the current screen will have the button once it has loaded. */
  isExpectedHere?(): boolean;
  /** Runs instead of navigating. */
  run?(): void;
}

/** The create button on the screen at `to`, for users who may write to `at`. */
export function creationAt(text: keyof Texts, to: string, at: string): Destination {
  return { text, icon: "add", to, needs: { at, to: ["write"] } };
}

/** @param segments the URL segments below the area */
export function screenIn(all: readonly Destination[], segments: readonly string[]): Screen | undefined {
  return all.find(({ to, Screen }) => Screen && to?.split("/")[1] === segments[0])?.Screen;
}

/** `undefined`: no capability is required. */
export function accessFor({ needs, needsOne }: Destination): readonly Right[] | undefined {
  return needs ? [needs] : needsOne?.();
}

/**
 * Either right makes a list's screen useful, since items can be opened by name.
 * @param items "": one readable item is enough; "*": a rule must cover all names
 */
export function listOrRead(list: string, items: "" | "*" = ""): readonly Right[] {
  return [
    { at: list, to: ["list"] },
    { at: `${list}/${items}`, to: ["read"] },
  ];
}
