// -autocomplete-install and -uninstall: one line in the start-up files of bash and zsh, one file for fish.

import fs from "node:fs";
import { readFile, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { programDirectory } from "#config/installation.ts";
import { makeDirectories } from "#lib/base/make-directories.ts";
import { shellWord } from "#lib/base/shell-word.ts";
import { CliError } from "../cli-error.ts";
import { fileFault } from "../input/text.ts";
import type { Terminal } from "../terminal.ts";

interface ShellFile {
  readonly path: string;
  readonly lines: readonly string[];
  /** The file contains nothing else. */
  readonly isOwn: boolean;
}

/** @returns the exit code */
export async function installCompletion(
  program: string,
  terminal: Terminal,
  action: "add" | "remove",
): Promise<number> {
  const files = await shellFiles(program, terminal);
  if (files.length === 0) throw new CliError("no bash, zsh or fish startup file was found: nothing to do");
  const changed: string[] = [];
  for (const file of files) {
    if (await change(file, action)) changed.push(file.path);
  }
  if (changed.length === 0) {
    throw new CliError(action === "add" ? "completion is already installed" : "completion is not installed");
  }
  for (const path of changed)
    terminal.out(`${action === "add" ? "Installed completion in" : "Removed completion from"} ${path}\n`);
  if (action === "add") terminal.out("Open a new shell to use it.\n");
  return 0;
}

async function shellFiles(program: string, { homeDirectory }: Terminal): Promise<ShellFile[]> {
  // The absolute path of the launcher, which the shell runs for each completion.
  const launcher = join(programDirectory(), "bin", program);
  const bash = { lines: [`complete ${completerOption(launcher)} ${program}`], isOwn: false };
  const files: ShellFile[] = [];
  for (const name of [".bashrc", ".bash_profile"]) {
    const path = join(homeDirectory, name);
    if ((await textOf(path)) !== undefined) {
      files.push({ path, ...bash });
      break;
    }
  }
  const zshrc = join(homeDirectory, ".zshrc");
  if ((await textOf(zshrc)) !== undefined) {
    const lines = [
      "autoload -U +X bashcompinit && bashcompinit",
      `complete -o nospace ${completerOption(launcher)} ${program}`,
    ];
    files.push({ path: zshrc, lines, isOwn: false });
  }
  const fish = join(homeDirectory, ".config", "fish");
  if ((await textOf(join(fish, "config.fish"))) !== undefined) {
    files.push({
      path: join(fish, "completions", `${program}.fish`),
      lines: fishLines(program, launcher),
      isOwn: true,
    });
  }
  return files;
}

/** Quoted twice: the shell evaluates the option's value as a command. */
export function completerOption(launcher: string): string {
  return `-C ${shellWord(shellWord(launcher))}`;
}

export function fishLines(program: string, launcher: string): string[] {
  const name = `__complete_${program}`;
  return [
    `function ${name}`,
    "    set -lx COMP_LINE (commandline -cp)",
    '    test -z (commandline -ct); and set COMP_LINE "$COMP_LINE "',
    `    ${shellWord(launcher)}`,
    "end",
    `complete -f -c ${program} -a "(${name})"`,
  ];
}

/**
 * Uses latin1 to keep the bytes of the user's own lines, whatever their encoding is.
 * @returns whether the file changed
 */
async function change({ path, isOwn, ...file }: ShellFile, action: "add" | "remove"): Promise<boolean> {
  const lines = file.lines.map((line) => Buffer.from(line).toString("latin1"));
  const text = await textOf(path);
  const present = text !== undefined && lines.every((line) => text.split("\n").includes(line));
  if (present === (action === "add")) return false;
  if (isOwn && action === "remove") await rm(path, { force: true });
  else if (isOwn) {
    makeDirectories(fs, dirname(path));
    await writeFile(path, `${lines.join("\n")}\n`, "latin1");
  } else {
    const changed = action === "add" ? withLines(text ?? "", lines) : withoutLine(text ?? "", lines);
    await writeFile(path, changed, "latin1");
  }
  return true;
}

function withLines(text: string, lines: readonly string[]): string {
  const missing = lines.filter((line) => !text.split("\n").includes(line));
  const separator = text === "" || text.endsWith("\n") ? "" : "\n";
  return `${text}${separator}${missing.join("\n")}\n`;
}

/** Removes only our own line: other programs may need bashcompinit. */
function withoutLine(text: string, lines: readonly string[]): string {
  const ours = lines.at(-1);
  return text
    .split("\n")
    .filter((line) => line !== ours)
    .join("\n");
}

async function textOf(path: string): Promise<string | undefined> {
  return await readFile(path, "latin1").catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT" || error.code === "ENOTDIR") return undefined;
    throw new CliError(`cannot read ${path}: ${fileFault(error)}`, 1, error);
  });
}
