// Types of commands and groups: help, completion, flags, and the function to run.
import type { FlagSet } from "#lib/base/flags/flag.ts";
import type { Call } from "./call.ts";
import { fieldFlag, formatFlag, httpFlags } from "./flags/shared-flags.ts";

/** The kind of candidates that completion offers for an argument. */
export type Prediction =
  "nothing" | "file" | "path" | "secret mount" | "auth mount" | "audit device" | "policy" | readonly string[];

export interface CommandSpec<F extends FlagSet> {
  /** One line for the list of commands. */
  readonly summary: string;
  /** After the command's words: `[options] KEY`. Default: `[options]`. */
  readonly usage?: string;
  /** One paragraph, or several. */
  readonly description: string | readonly string[];
  /** The purpose, and the words after the program's name. */
  readonly examples: readonly (readonly [purpose: string, line: string])[];
  /** Default: none. */
  readonly flags?: F;
  /** `fields` (default): takes -field and -format; `format`: only -format; `plain`: neither. */
  readonly output?: "fields" | "format" | "plain";
  /** Supported formats besides table, json and yaml. */
  readonly extraFormats?: readonly ("raw" | "pretty")[];
  /** Default: derived from `usage`. */
  readonly minArguments?: number;
  readonly maxArguments?: number;
  /** Takes `key=value` arguments: what follows the first argument is never a flag. */
  readonly takesData?: boolean;
  /** Passes the arguments after the first one to another program, so flags among them cause no warning. */
  readonly startsProgram?: boolean;
  /** One entry for each argument; the last one also applies to all further arguments. Default: nothing. */
  readonly predict?: readonly Prediction[];
  /** Sends no requests, so it does not have the HTTP flags. */
  readonly isLocal?: boolean;
  /** Interprets responses and prints no secret, so response wrapping would only hide their data from it. */
  readonly isNeverWrapped?: boolean;
  /** @returns the exit code; `undefined` means 0 */
  run(call: Call<F>): Promise<number | undefined>;
}

type Defaults = "usage" | "flags" | "output" | "minArguments" | "maxArguments";

export type Command = CommandSpec<FlagSet> & Required<Pick<CommandSpec<FlagSet>, Defaults>>;

/** Type-checks how a command uses its flags, then erases their types. */
export function defineCommand<const F extends FlagSet = Record<never, never>>(spec: CommandSpec<F>): Command {
  const { usage = "[options]" } = spec;
  const [minArguments, maxArguments] = argumentsIn(usage);
  return { usage, flags: {}, output: "fields", minArguments, maxArguments, ...spec } as unknown as Command;
}

/** `[A | B]`, `[USER@]HOST`, `NAME...`, or the `|` between two usages. */
const USAGE_PART = /\[(?:[^[\]]|\[[^\]]*\])*\]\S*|[^\s|]+|\|/g;

/** How many arguments a usage allows: `KEY [VALUE]` one or two, `NAME...` at least one. */
function argumentsIn(usage: string): readonly [min: number, max: number] {
  const usages: [[min: number, max: number], ...[number, number][]] = [[0, 0]];
  for (const part of usage.replace("[options]", "").match(USAGE_PART) ?? []) {
    const isOptional = part.startsWith("[") && part.endsWith("]");
    const most = isOptional ? argumentsIn(part.slice(1, -1))[1] : 1;
    if (part === "|") usages.unshift([0, 0]);
    else {
      usages[0][0] += isOptional ? 0 : 1;
      usages[0][1] += part.includes("...") ? Number.POSITIVE_INFINITY : most;
    }
  }
  return [Math.min(...usages.map(([min]) => min)), Math.max(...usages.map(([, max]) => max))];
}

/** All flags of a command. Its own flags override shared ones of the same name. */
export function flagsOf(command: Command): FlagSet {
  return { ...(command.isLocal === true ? {} : httpFlags), ...outputFlagsOf(command), ...command.flags };
}

export function outputFlagsOf({ output }: Command): FlagSet {
  if (output === "plain") return {};
  return output === "format" ? formatFlag : { ...fieldFlag, ...formatFlag };
}

/** A command in another file, which is loaded only when needed: clients must start fast. */
export interface LazyCommand {
  readonly summary: string;
  readonly load: () => Promise<Command>;
}

export interface LazyGroup {
  readonly summary: string;
  readonly loadGroup: () => Promise<CommandGroup>;
}

/** A command by its name in the file that `load` imports. */
export function lazyCommand<Name extends string>(
  summary: string,
  load: () => Promise<Readonly<Record<NoInfer<Name>, Command>>>,
  name: Name,
): LazyCommand {
  return { summary, load: async () => (await load())[name] };
}

/** The `group` of the file that `load` imports. */
export function lazyGroup(summary: string, load: () => Promise<{ readonly group: CommandGroup }>): LazyGroup {
  return { summary, loadGroup: async () => (await load()).group };
}

/** Started by main.ts, not by the command line: listed here for help and completion. */
export interface ProgramEntry {
  readonly summary: string;
  readonly program: "server" | "local" | "agent" | "injector" | "csi" | "operator" | "proxy";
  /** Client subcommands of the program, such as `agent generate-config`. */
  readonly loadCommands?: () => Promise<CommandGroup>;
}

export type Entry = Command | LazyCommand | LazyGroup | ProgramEntry;

/** A command with subcommands, such as `vault kv`. */
export interface CommandGroup {
  readonly description: string | readonly string[];
  readonly examples: readonly (readonly [purpose: string, line: string])[];
  readonly entries: Readonly<Record<string, Entry>>;
  /** Subcommands of Vault's client that this one does not support yet. */
  readonly missing?: readonly string[];
}

/** `undefined` if the group has no such entry. */
export function entryOf({ entries }: CommandGroup, word: string | undefined): Entry | undefined {
  return word !== undefined && Object.hasOwn(entries, word) ? entries[word] : undefined;
}

export async function loadCommand(entry: Command | LazyCommand): Promise<Command> {
  return "load" in entry ? await entry.load() : entry;
}
