// Flags as Go's flag package reads them: `-x`, `--x`, `-x=v`, `-x v`. A command that takes data (`key=value`)
// stops looking for flags at its first argument, as Vault does; any other takes them after its arguments too.
import { nearestWord } from "../nearest-word.ts";
import type { FlagSet, FlagValues } from "./flag.ts";

/** A usage error, with a one-line message. */
export class FlagError extends Error {}

export interface ParsedFlags<F extends FlagSet> {
  readonly values: FlagValues<F>;
  readonly args: readonly string[];
  /** Arguments of a data command that look like flags and were not read as such. */
  readonly suspicious: readonly string[];
  readonly given: ReadonlySet<string>;
  readonly wantsHelp: boolean;
}

/** Editors and web pages put longer dashes in place of the hyphen before a flag. */
const TYPOGRAPHIC_DASH = /^[\u2010-\u2015\u2212]+([a-z])/;

export interface WrittenFlag {
  /** Empty for a word that is not a flag. */
  readonly name: string;
  readonly value: string | undefined;
}

/** Splits `-name` or `--name`, with an optional `=value`. */
export function splitFlag(word: string): WrittenFlag {
  const [, name = "", value] = /^--?([^=]*)(?:=(.*))?$/s.exec(word) ?? [];
  return { name, value };
}

export function isHelpFlag(word: string): boolean {
  const { name, value } = splitFlag(word);
  return (name === "h" || name === "help") && value === undefined;
}

/** For programs that take nothing but flags. @throws FlagError */
export function parseOnlyFlags<F extends FlagSet>(flags: F, words: readonly string[]): ParsedFlags<F> {
  const parsed = parseFlags(flags, words, false);
  const [word] = parsed.args;
  if (word !== undefined) throw new FlagError(`"${word}" is not a flag`);
  return parsed;
}

/** @throws FlagError */
export function parseFlags<F extends FlagSet>(
  flags: F,
  words: readonly string[],
  takesData: boolean,
): ParsedFlags<F> {
  const values: Record<string, unknown> = {};
  for (const [name, flag] of Object.entries(flags)) values[name] = flag.absent;
  const names = namesOf(flags);
  const args: string[] = [];
  const given = new Set<string>();
  let wantsHelp = false;
  let index = 0;
  while (index < words.length) {
    const word = words[index++] ?? "";
    const inData = takesData && args.length > 0;
    if (inData || word === "--") {
      args.push(...words.slice(inData ? index - 1 : index));
      break;
    }
    if (TYPOGRAPHIC_DASH.test(word)) {
      const plain = word.replace(TYPOGRAPHIC_DASH, "-$1");
      throw new FlagError(`"${word}" begins with a typographic dash: write ${plain}`);
    }
    if (!word.startsWith("-") || word === "-") {
      args.push(word);
      continue;
    }
    if (isHelpFlag(word)) {
      wantsHelp = true;
      break;
    }
    const read = readFlag(flags, names, { word, next: words[index] });
    if (read.tookNext) index++;
    values[read.name] = parseValue(flags, read, values[read.name]);
    given.add(read.name);
  }
  const tail = takesData ? args.slice(1) : [];
  const suspicious = tail.filter((word) => /^-./.test(word) || TYPOGRAPHIC_DASH.test(word));
  return { values: values as FlagValues<F>, args, suspicious, given, wantsHelp };
}

interface ReadFlag {
  readonly name: string;
  readonly text: string;
  readonly tookNext: boolean;
}

function readFlag(
  flags: FlagSet,
  names: ReadonlyMap<string, string>,
  { word, next }: { word: string; next: string | undefined },
): ReadFlag {
  const { name: written, value } = splitFlag(word);
  const name = names.get(written);
  if (name === undefined) {
    const near = nearestWord(written, names.keys());
    const advice =
      near === undefined
        ? "-help lists the flags; put -- before a path that begins with -"
        : `did you mean -${near}?`;
    throw new FlagError(`flag provided but not defined: -${written} (${advice})`);
  }
  if (value !== undefined) return { name, text: value, tookNext: false };
  if (flags[name]?.placeholder === undefined) return { name, text: "true", tookNext: false };
  if (next === undefined) throw new FlagError(`flag needs an argument: -${written}`);
  return { name, text: next, tookNext: true };
}

function parseValue(flags: FlagSet, { name, text }: ReadFlag, earlier: unknown): unknown {
  try {
    return flags[name]?.parse(text, earlier);
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new FlagError(`invalid value "${text}" for flag -${name}: ${reason}`);
  }
}

function namesOf(flags: FlagSet): Map<string, string> {
  const names = new Map<string, string>();
  for (const [name, flag] of Object.entries(flags)) {
    for (const word of [name, ...flag.aliases]) names.set(word, name);
  }
  return names;
}
