import { wrapWords } from "../wrap-words.ts";
import type { FlagSet } from "./flag.ts";

/** @returns nothing for a set without flags */
export function flagSection(title: string, flags: FlagSet): string {
  const names = Object.keys(flags).sort();
  if (names.length === 0) return "";
  const entries = names.map((name) => {
    const flag = flags[name];
    const value = flag?.placeholder === undefined ? "" : `=${flag.placeholder}`;
    const aliases = (flag?.aliases ?? []).map((alias) => `, -${alias}${value}`).join("");
    return `  -${name}${value}${aliases}\n${wrapText(flag?.help ?? "", "      ")}`;
  });
  return `${title}:\n\n${entries.join("\n")}\n`;
}

const WIDTH = 78;

export function wrapText(text: string, indent: string): string {
  const lines = wrapWords(text, WIDTH - indent.length);
  return lines.map((line) => `${indent}${line}\n`).join("");
}
