/**
 * 1: flags, arguments or local files. 2: server or network. 3: a key for an import. 126 and 127: as in
 * shells, a command that cannot be executed or is not found.
 */
export type FailureCode = 1 | 2 | 3 | 126 | 127;

/** Exits with a message on stderr and an exit code. */
export class CliError extends Error {
  readonly exitCode: FailureCode;

  constructor(message: string, exitCode: FailureCode = 1, cause?: unknown) {
    super(message, { cause });
    this.name = "CliError";
    this.exitCode = exitCode;
  }
}
