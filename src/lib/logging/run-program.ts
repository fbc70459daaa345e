// The entry point of programs configured only by flags: help, a one-line error and an exit code.

/** @param name the command. @param run resolves with what to print, or the help. @returns the exit code */
export async function runProgram(name: string, run: (program: string) => Promise<string>): Promise<number> {
  const program = process.env.COFFER_PROGRAM ?? "coffer";
  try {
    process.stdout.write(await run(program));
    return 0;
  } catch (error) {
    process.stderr.write(`${(error as Error).message}; see ${program} ${name} -help\n`);
    return 1;
  }
}
