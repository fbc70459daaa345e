import { runeCount } from "../text/byte-text.ts";

export interface Flags {
  minus?: boolean | undefined;
  plus?: boolean | undefined;
  sharp?: boolean | undefined;
  space?: boolean | undefined;
  zero?: boolean | undefined;
  /** `%+v`: structs with the names of their fields. */
  plusV?: boolean | undefined;
  /** `%#v`: as source code. */
  sharpV?: boolean | undefined;
  width?: number | undefined;
  precision?: number | undefined;
}

export const PLAIN: Flags = {};

/** Pads to the width, with zeros on the left if the flag is set. */
export function pad(text: string, flags: Flags): string {
  const missing = (flags.width ?? 0) - (flags.width ? runeCount(text) : 0);
  if (missing <= 0) return text;
  if (flags.minus) return text + " ".repeat(missing);
  return (flags.zero ? "0" : " ").repeat(missing) + text;
}
