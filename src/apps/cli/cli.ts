// Finds the command, runs it, and turns failures into a message and an exit code.
import type { FlagSet } from "#lib/base/flags/flag.ts";
import {
  FlagError,
  isHelpFlag,
  type ParsedFlags,
  parseFlags,
  splitFlag,
} from "#lib/base/flags/parse-flags.ts";
import { Call } from "./call.ts";
import { CliError } from "./cli-error.ts";
import {
  type Command,
  type CommandGroup,
  entryOf,
  flagsOf,
  loadCommand,
  type ProgramEntry,
} from "./command.ts";
import type { GroupSubject } from "./help.ts";
import { rootGroup } from "./root-group.ts";
import type { Terminal } from "./terminal.ts";

/** Loads and runs a program that is not a client command, such as the server. @returns the exit code */
type StartProgram = (words: readonly string[]) => Promise<number>;

export interface CliOptions {
  readonly program: string;
  readonly terminal: Terminal;
  /** The arguments after the program's name. */
  readonly words: readonly string[];
  readonly programs: Readonly<Record<ProgramEntry["program"], StartProgram>>;
}

interface Found {
  readonly path: readonly string[];
  readonly rest: readonly string[];
  readonly command: Command;
}

/** Shells know this code as "command not found". */
const NO_SUCH_COMMAND = 127;
const KEEP_ALIVE_MS = 60_000;
const VERSION = new Set(["v", "version"]);

/** @returns the exit code; never throws */
export async function runCli(options: CliOptions): Promise<number> {
  try {
    const special = await runSpecialCase(options);
    if (special !== undefined) return special;
    const typed = withNpx(options);
    const found = await find(typed);
    return typeof found === "number" ? found : await runCommand(typed, found);
  } catch (error) {
    return await report(options, error);
  }
}

/** A program started with npx is not in PATH, so the commands in help texts need npx, too. */
function withNpx(options: CliOptions): CliOptions {
  const isByNpx = options.terminal.environment.npm_lifecycle_event === "npx";
  return isByNpx ? { ...options, program: `npx --no ${options.program}` } : options;
}

/** Handles shell completion and its installation. */
async function runSpecialCase({ program, terminal, words }: CliOptions): Promise<number | undefined> {
  if (terminal.environment.COMP_LINE !== undefined) {
    const { complete } = await import("./completion/complete.ts");
    return await complete(terminal);
  }
  const [first = ""] = words;
  const { name } = splitFlag(first);
  if (name !== "autocomplete-install" && name !== "autocomplete-uninstall") return undefined;
  const { installCompletion } = await import("./completion/install-completion.ts");
  return await installCompletion(program, terminal, name === "autocomplete-install" ? "add" : "remove");
}

async function find(options: CliOptions): Promise<Found | number> {
  const words = normalizedWords(options.words);
  let group: CommandGroup = rootGroup;
  for (let depth = 0; ; depth++) {
    const path = words.slice(0, depth);
    const word = words[depth];
    const entry = entryOf(group, word);
    if (entry === undefined)
      return await explain(options.terminal, { program: options.program, path, group }, words.slice(depth));
    const rest = words.slice(depth + 1);
    if ("program" in entry) {
      // Programs usually take only flags: a word without a dash may be a client command.
      const isFlag = rest[0] === undefined || rest[0].startsWith("-");
      const commands = isFlag ? undefined : await entry.loadCommands?.();
      if (commands === undefined || entryOf(commands, rest[0]) === undefined)
        return await options.programs[entry.program](rest);
      group = commands;
    } else if ("loadGroup" in entry) group = await entry.loadGroup();
    else return { path: words.slice(0, depth + 1), rest, command: await loadCommand(entry) };
  }
}

/** Accepts `-version` and `help COMMAND`, too. */
function normalizedWords(words: readonly string[]): readonly string[] {
  const [first = "", ...rest] = words;
  if (VERSION.has(splitFlag(first).name)) return ["version"];
  return first === "help" ? [...rest, "-help"] : words;
}

/** Prints the help of a group: to stdout if requested, else to stderr after the error. */
async function explain(terminal: Terminal, subject: GroupSubject, words: readonly string[]): Promise<number> {
  const { groupHelp, unknownCommand } = await import("./help.ts");
  const [word] = words;
  if (word !== undefined && isHelpFlag(word)) {
    terminal.out(groupHelp(subject));
    return 0;
  }
  // Recognizes a command that follows its flags, but does not run it.
  const meant = words.find((one) => !one.startsWith("-"));
  const isKnown = subject.path.length > 0 || entryOf(subject.group, meant) !== undefined;
  const code = isKnown ? 1 : NO_SUCH_COMMAND;
  if (word !== undefined && subject.group.missing?.includes(word)) {
    const name = [subject.program, ...subject.path].join(" ");
    terminal.err(
      `"${name} ${word}" is not supported by Coffer yet. "${name} -help" lists the available commands.\n`,
    );
    return code;
  }
  if (word !== undefined) terminal.err(unknownCommand(subject, word));
  terminal.err(groupHelp(subject));
  return code;
}

async function runCommand(
  { program, terminal }: CliOptions,
  { path, rest, command }: Found,
): Promise<number> {
  const parsed = withFormatInData(command, parseFlags(flagsOf(command), rest, command.takesData === true));
  if (parsed.wantsHelp) {
    const { commandHelp } = await import("./help.ts");
    terminal.out(commandHelp({ program, path, command }));
    return 0;
  }
  checkArguments(command, parsed, [program, ...path].join(" "));
  if (parsed.suspicious.length > 0 && command.startsProgram !== true) {
    terminal.err(
      `Command flags must be provided before positional arguments. The following arguments will not be parsed as flags: [${parsed.suspicious.join(",")}]\n`,
    );
  }
  if (command.isNeverWrapped && parsed.values["wrap-ttl"])
    terminal.err("WARNING! -wrap-ttl is ignored: this command has no response to wrap.\n");
  // Excludes shared flags, since some commands send all their flags to the server.
  const flags = Object.fromEntries(Object.keys(command.flags).map((name) => [name, parsed.values[name]]));
  const call = new Call<FlagSet>({
    program,
    terminal,
    flags,
    shared: command.isNeverWrapped ? { ...parsed.values, "wrap-ttl": "" } : parsed.values,
    args: parsed.args,
    given: parsed.given,
  });
  // Local commands run server code, whose retry timers do not keep the process alive.
  using _keepAlive = command.isLocal ? setInterval(() => {}, KEEP_ALIVE_MS) : undefined;
  try {
    checkFormat(command, call);
    return (await command.run(call)) ?? 0;
  } catch (error) {
    return await reportCommand(call, error, path.join(" "));
  } finally {
    if (call.held.size > 0) (await import("./report-held.ts")).warnOfHeld(call);
    await call.close();
  }
}

/** Vault's client also honors `-format=json` after data, and scripts rely on it. Other flags come first. */
function withFormatInData(command: Command, parsed: ParsedFlags<FlagSet>): ParsedFlags<FlagSet> {
  const isFormat = (word: string): boolean => /^--?format=/.test(word);
  const last = parsed.suspicious.findLast(isFormat);
  if (last === undefined || command.output === "plain" || command.startsProgram === true) return parsed;
  const others = (words: readonly string[]): string[] => words.filter((word) => !isFormat(word));
  const values = { ...parsed.values, format: splitFlag(last).value };
  return { ...parsed, values, args: others(parsed.args), suspicious: others(parsed.suspicious) };
}

function checkArguments(command: Command, { args }: ParsedFlags<FlagSet>, name: string): void {
  const { minArguments: min, maxArguments: max } = command;
  if (args.length >= min && args.length <= max) return;
  const range = max === Number.POSITIVE_INFINITY ? `>=${min}` : `${min}-${max}`;
  const expected = min === max ? String(min) : range;
  const problem = args.length < min ? "Not enough arguments" : "Too many arguments";
  throw new CliError(
    `${problem} (expected ${expected}, got ${args.length}): usage: ${name} ${command.usage}`,
  );
}

/** Called before the command runs: an unsupported output format must not be reported after a write. */
function checkFormat({ output, extraFormats = [] }: Command, call: Call<FlagSet>): void {
  if (output === "plain") return;
  const { format } = call;
  if ((format !== "raw" && format !== "pretty") || extraFormats.includes(format)) return;
  if (format === "raw") throw new CliError("This command does not support the -format=raw option.");
  throw new CliError("Could not parse output: cannot use the pretty formatter for this type");
}

async function reportCommand(call: Call<FlagSet>, error: unknown, name: string): Promise<number> {
  const { heldRequestOf, reportHeld } = await import("./report-held.ts");
  const held = heldRequestOf(error);
  if (held) return await reportHeld(call, held, name);
  const { ShownRequest, showRequest } = await import("./dry-run.ts");
  if (!(error instanceof ShownRequest)) return await call.attempt("", Promise.reject(error));
  const { tlsOf } = await import("./open-client.ts");
  call.say(showRequest(error.request, call, tlsOf(call.terminal.environment, call.shared)));
  return 0;
}

/** An error of the operating system, such as a full disk. Its message names the cause. */
function isSystemError(error: unknown): error is NodeJS.ErrnoException {
  return error instanceof Error && "syscall" in error && "code" in error;
}

async function report({ terminal }: CliOptions, error: unknown): Promise<number> {
  // A message may quote a server or a file, whose control characters must not reach the terminal.
  const { escapeControls } = await import("./output/text.ts");
  if (isSystemError(error)) {
    terminal.err(`${escapeControls(error.message)}\n`);
    return 1;
  }
  if (!(error instanceof CliError || error instanceof FlagError)) {
    const detail = error instanceof Error ? (error.stack ?? error.message) : String(error);
    terminal.err(`This is a bug in the CLI: ${escapeControls(detail)}\n`);
    return 1;
  }
  if (error.message !== "")
    terminal.err(`${terminal.styled(escapeControls(error.message), "problem", "err")}\n`);
  return error instanceof CliError ? error.exitCode : 1;
}
