// Reads the files that arguments name.
import { decodeText, placeOfFault } from "#lib/base/text-file.ts";
import { CliError, type FailureCode } from "../cli-error.ts";
import type { Terminal } from "../terminal.ts";

/** The server's own limit for a request's body. */
export const MAX_INPUT_BYTES = 32 * 1024 * 1024;

/**
 * The text of the file that an argument names; `-` is standard input.
 * @throws CliError with `exitCode` that names the file
 */
export async function readTextFile(
  terminal: Terminal,
  path: string,
  what: string,
  exitCode: FailureCode = 1,
): Promise<string> {
  const failure = (reason: string) => new CliError(`Error opening ${what}: ${reason}`, exitCode);
  const bytes = path === "-" ? await terminal.readInput(MAX_INPUT_BYTES) : await readFileOr(path, failure);
  const text = decodeText(bytes);
  if (text !== undefined) return text;
  const fault = `is not UTF-8 text${placeOfFault(bytes)}: save it as UTF-8`;
  throw new CliError(`Error reading ${what}: ${path === "-" ? "standard input" : path} ${fault}`, exitCode);
}

/** @throws the result of `failure` for a reason such as "open me.txt: no such file or directory" */
export async function readFileOr(path: string, failure: (reason: string) => CliError): Promise<Buffer> {
  // Most commands read no file, and start faster without this module.
  const { readFile } = await import("node:fs/promises");
  return await readFile(path).catch((error: Error) => {
    throw failure(`open ${path}: ${fileFault(error)}`);
  });
}

/** The reason in a message of Node, such as "ENOENT: no such file or directory, open 'me.txt'". */
export function fileFault({ message }: Error): string {
  return /^[A-Z]+: ([^,]+)/.exec(message)?.[1] ?? message;
}
