import { parseArgs } from "node:util";
import { headComment } from "./head-comment.ts";
import { leave } from "./leave.ts";

/** By name. `undefined` stands for a number that need not be given, "" for a text. */
type Defaults = Readonly<Record<string, string | boolean | number | undefined>>;

type Options<D extends Defaults> = {
  readonly [Name in keyof D]: D[Name] extends string
    ? string
    : D[Name] extends boolean
      ? boolean
      : D[Name] extends number
        ? number
        : number | undefined;
};

/**
 * The options of a command for developers. `--help` prints the comment at the head of its file; a word that it does not know, or
 * no number where one belongs, ends it with 2 and one line: a run of NaN rounds would find nothing wrong.
 * @param words gets what stands there without a name; absent: nothing may
 */
export function readOptions<D extends Defaults>(defaults: D, words?: string[]): Options<D> {
  const kinds = Object.entries({ ...defaults, help: false }).map(([name, value]) => {
    return [name, { type: typeof value === "boolean" ? "boolean" : "string" }] as const;
  });
  try {
    const { values, positionals } = parseArgs({
      options: Object.fromEntries(kinds),
      allowPositionals: words !== undefined,
    });
    words?.push(...positionals);
    // `"$(which bao)"` is empty if the program is not installed.
    if (words?.includes("")) throw new TypeError("an argument is empty: check that the program is installed");
    if (values.help === true) leave(0, headComment(process.argv[1] ?? ""));
    const taken = Object.entries(defaults).map(([name, value]) => {
      const given = values[name] ?? value;
      return [name, typeof value === "string" || typeof given !== "string" ? given : numberOf(name, given)];
    });
    return Object.fromEntries(taken) as Options<D>;
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    return leave(2, `${error.message.split(". ")[0]}; --help says what there is`);
  }
}

function numberOf(name: string, text: string): number {
  const value = text.trim() === "" ? Number.NaN : Number(text);
  if (!Number.isFinite(value) || value < 0) throw new TypeError(`--${name} takes a number from 0 on`);
  return value;
}
