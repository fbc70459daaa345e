// Formats strings by the verbs of `printf`; undefined for unsupported verbs.
import { firstRunes } from "../text/byte-text.ts";
import { quote } from "../text/quoted.ts";
import { type Flags, pad } from "./flags.ts";

// Strings that can be written in backquotes: no control characters but tabs, backquotes or byte order marks.
const BACKQUOTABLE = /^(?!.*\xef\xbb\xbf)[\t\x20-\x5f\x61-\x7e\x80-\xff]*$/;

export function printText(text: string, verb: string, flags: Flags): string | undefined {
  if (verb === "v" && !flags.sharpV) return pad(cut(text, flags), flags);
  if (verb === "s") return pad(cut(text, flags), flags);
  if (verb === "q" || verb === "v") return quoted(cut(text, flags), flags);
  return verb === "x" || verb === "X" ? hexadecimal(text, verb, flags) : undefined;
}

const cut = (text: string, { precision }: Flags): string =>
  precision === undefined ? text : firstRunes(text, precision);

function quoted(text: string, flags: Flags): string {
  const isBare = flags.sharp && BACKQUOTABLE.test(text);
  return pad(isBare ? `\`${text}\`` : quote(text, flags.plus), flags);
}

function hexadecimal(text: string, verb: "x" | "X", flags: Flags): string {
  const bytes = Buffer.from(text.slice(0, flags.precision), "latin1");
  const pairs = Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0"));
  const prefix = flags.sharp && bytes.length > 0 ? "0x" : "";
  const joined = flags.space ? pairs.map((pair) => prefix + pair).join(" ") : prefix + pairs.join("");
  return pad(verb === "X" ? joined.toUpperCase() : joined, flags);
}
