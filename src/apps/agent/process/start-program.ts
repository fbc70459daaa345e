// Starts and signals child processes. As in Vault Agent, a shell gets a separate process group; otherwise a
// signal would stop only the shell and leave its child running.
import { type ChildProcess, type SpawnOptions, spawn } from "node:child_process";
import { existsSync } from "node:fs";

export interface StartedProgram {
  readonly child: ChildProcess;
  signal(signal: NodeJS.Signals): void;
}

/** @param options for the terminal and the environment @throws Error */
export function startProgram(
  [program = "", ...words]: readonly string[],
  options: Pick<SpawnOptions, "env" | "stdio">,
): StartedProgram {
  // The error of `spawn` would quote the value, which may be a secret.
  const [invalid] = Object.entries(options.env ?? {}).find(([, value]) => value?.includes("\0")) ?? [];
  if (invalid !== undefined) throw new Error(`the environment variable ${invalid} contains a NUL character`);
  const isShell = /(?:^|\/)sh$/.test(program) && words[0] === "-c";
  const [, line = ""] = words;
  // Vault Agent runs a single word without a shell, so it also works in an image that has none.
  if (isShell && /^\S+$/.test(line) && program.startsWith("/") && !existsSync(program))
    return startProgram([line], options);
  const child = spawn(program, words, { ...options, detached: isShell });
  return {
    child,
    signal(signal) {
      if (isShell && child.pid !== undefined) signalGroup(child.pid, signal);
      else child.kill(signal);
    },
  };
}

function signalGroup(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(-pid, signal);
  } catch (error) {
    // All processes have exited.
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
  }
}
