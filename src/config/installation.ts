// The directory where Coffer is installed, and the command that starts it.
import { accessSync, constants, realpathSync } from "node:fs";
import { findPackageJSON } from "node:module";
import { delimiter, dirname, join } from "node:path";
import { shellWord } from "#lib/base/shell-word.ts";

export function programDirectory(): string {
  return dirname(findPackageJSON(".", import.meta.url) ?? import.meta.filename);
}

export interface Shell {
  readonly workingDirectory: string;
  /** The variable `PATH`. */
  readonly searchPath: string;
}

/**
 * The command for hints that Coffer prints. @returns `vault`, `bin/vault`, `npx --no vault` or the whole
 * path, whichever works in another terminal in the same directory
 */
export function shellCommand(program: "coffer" | "vault", shell: Shell = ownShell()): string {
  const launcher = join(programDirectory(), "bin", program);
  // npm prepends directories that other terminals do not have in their PATH.
  const folders = shell.searchPath
    .split(delimiter)
    .filter((folder) => !/node_modules\/?(\.bin|$)/.test(folder));
  const found = folders.map((folder) => join(folder, program)).find(isExecutable);
  if (leadsTo(found, launcher)) return program;
  const inPackage = parents(shell.workingDirectory).map((folder) =>
    join(folder, "node_modules/.bin", program),
  );
  // Without `--no`, npx would install an unrelated package of that name where Coffer is not installed.
  if (leadsTo(inPackage.find(isExecutable), launcher)) return `npx --no ${program}`;
  const near = join("bin", program);
  if (leadsTo(join(shell.workingDirectory, near), launcher)) return near;
  return shellWord(launcher);
}

function ownShell(): Shell {
  return { workingDirectory: process.cwd(), searchPath: process.env.PATH ?? "" };
}

function parents(folder: string): string[] {
  const above = dirname(folder);
  return above === folder ? [folder] : [folder, ...parents(above)];
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

function leadsTo(path: string | undefined, launcher: string): boolean {
  return path !== undefined && isExecutable(path) && realpathSync(path) === realpathSync(launcher);
}
