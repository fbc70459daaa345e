import { parseBoolean } from "#lib/base/boolean-text.ts";
import { describeDurationFault, parseDurationSeconds } from "#lib/base/duration.ts";

export interface Flag<T> {
  readonly help: string;
  /** Names the value in help output; `undefined` if the flag takes none. */
  readonly placeholder: string | undefined;
  readonly aliases: readonly string[];
  /** The default value. */
  readonly absent: T;
  /** Values that completion offers. */
  readonly choices: readonly string[];
  /** @throws Error that says what is wrong with `text` */
  parse(text: string, earlier: T): T;
}

export type FlagSet = Readonly<Record<string, Flag<unknown>>>;

export type FlagValues<F extends FlagSet> = {
  readonly [Name in keyof F]: F[Name] extends Flag<infer T> ? T : never;
};

interface FlagOptions {
  readonly placeholder?: string;
  readonly aliases?: readonly string[];
  readonly choices?: readonly string[];
}

function flagOf<T>(
  flag: Pick<Flag<T>, "help" | "absent" | "parse">,
  placeholder: string | undefined,
  options: FlagOptions = {},
): Flag<T> {
  return { placeholder, aliases: [], choices: [], ...flag, ...options };
}

export function textFlag(help: string, options?: FlagOptions): Flag<string | undefined> {
  return flagOf({ help, absent: undefined, parse: (text: string) => text }, "<string>", options);
}

export function switchFlag(help: string, options?: FlagOptions): Flag<boolean> {
  return flagOf({ help, absent: false, parse: readBoolean }, undefined, options);
}

/** A boolean flag that distinguishes "not given" from "off". */
export function maybeFlag(help: string, options?: FlagOptions): Flag<boolean | undefined> {
  return flagOf({ help, absent: undefined, parse: readBoolean }, undefined, options);
}

export function integerFlag(help: string, options?: FlagOptions): Flag<number | undefined> {
  return flagOf({ help, absent: undefined, parse: parseInteger }, "<int>", options);
}

/** Kept as a string for the server; a bare number means seconds. */
export function durationFlag(help: string, options?: FlagOptions): Flag<string | undefined> {
  return flagOf({ help, absent: undefined, parse: parseDuration }, "<duration>", options);
}

/** Can be given multiple times. */
export function textsFlag(help: string, options?: FlagOptions): Flag<readonly string[]> {
  const parse = (text: string, earlier: readonly string[]) => [...earlier, text];
  return flagOf<readonly string[]>({ help, absent: [], parse }, "<string>", options);
}

/** For names that contain no commas: can be given multiple times, or as a comma-separated list. */
export function namesFlag(help: string, options?: FlagOptions): Flag<readonly string[]> {
  const parse = (text: string, earlier: readonly string[]) => {
    const names = text.split(",").flatMap((name) => name.trim() || []);
    // An empty value is kept, since it clears a setting.
    return [...earlier, ...(names.length > 0 ? names : [""])];
  };
  return flagOf<readonly string[]>({ help, absent: [], parse }, "<string>", options);
}

/** Repeatable `key=value`. */
export function pairsFlag(help: string, options?: FlagOptions): Flag<Readonly<Record<string, string>>> {
  return flagOf<Readonly<Record<string, string>>>(
    { help, absent: {}, parse: parsePair },
    "<key=value>",
    options,
  );
}

/** @throws Error unless `text` is one of Go's booleans */
export function readBoolean(text: string): boolean {
  const value = parseBoolean(text);
  if (value === undefined) throw new Error("expected true or false");
  return value;
}

function parseInteger(text: string): number {
  const value = Number(text);
  if (!/^[+-]?\d+$/.test(text) || !Number.isSafeInteger(value)) throw new Error("not a whole number");
  return value;
}

function parseDuration(text: string): string {
  const seconds = parseDurationSeconds(text);
  if (typeof seconds !== "number") throw new Error(describeDurationFault(seconds));
  return /^\d+$/.test(text) ? `${text}s` : text;
}

function parsePair(
  text: string,
  earlier: Readonly<Record<string, string>>,
): Readonly<Record<string, string>> {
  const at = text.indexOf("=");
  if (at < 0) throw new Error("expected key=value");
  return { ...earlier, [text.slice(0, at)]: text.slice(at + 1) };
}
