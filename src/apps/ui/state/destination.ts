// What people can go to or do. Each screen and action is declared once, with its area: the cards, the choice
// of the screen for an address, and the search are made from that.
import type { FunctionComponent } from "preact";
import type { IconName } from "../parts/icon.tsx";
import type { Texts } from "../texts/texts.ts";
import type { Capability } from "./capabilities.ts";

/** @param segments those of the address that follow the screen's own */
export type Screen = FunctionComponent<{ segments: readonly string[] }>;

export interface Right {
  readonly at: string;
  readonly to: readonly Capability[];
}

export interface Destination {
  /** In the list of texts, where `find_…` has other words for it. */
  readonly text: keyof Texts;
  readonly icon: IconName;
  /** Below /ui/. Absent for what is on each screen, such as the account's menu. */
  readonly to?: string;
  readonly hint?: keyof Texts;
  /** The right without which it is of no use. */
  readonly needs?: Right;
  /** The same for what is possible in several places: one of these is enough. */
  needsOne?(): readonly Right[];
  /** Whether only the root namespace has it. */
  readonly isOfRoot?: true;
  /** Absent for a button or a part of the screen at `to`, whose label is `text`. */
  readonly Screen?: Screen;
  /** Whether the current screen will have the button once it has loaded. */
  isExpectedHere?(): boolean;
  /** Instead of going anywhere. */
  run?(): void;
}

/** The button on the screen at `to` with which those who may write to `at` create something. */
export function creationAt(text: keyof Texts, to: string, at: string): Destination {
  return { text, icon: "add", to, needs: { at, to: ["write"] } };
}

/** @param segments those of the address below the area */
export function screenIn(all: readonly Destination[], segments: readonly string[]): Screen | undefined {
  return all.find(({ to, Screen }) => Screen && to?.split("/")[1] === segments[0])?.Screen;
}

/** `undefined`: anybody can use it. */
export function accessFor({ needs, needsOne }: Destination): readonly Right[] | undefined {
  return needs ? [needs] : needsOne?.();
}
