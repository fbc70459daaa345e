// Runs the operator's fault command without a shell. A name from the server is only ever part of one
// argument.
import { type ChildProcess, spawn } from "node:child_process";
import { ChaosError, UsageError } from "../chaos-error.ts";
import { nodeNameOf } from "../cluster-watch.ts";
import { pause } from "../pause.ts";

const PLACEHOLDER = /\{leader[a-z_]*\}/g;
const PLACEHOLDERS = ["{leader}", "{leader_port}"];
/** One part of a word: quoted, escaped or plain text, or else the character that cannot be read. */
const PART = /'([^']*)'|"((?:[^"\\]|\\[\s\S])*)"|\\([\s\S])|([^\s'"\\|&;<>()$`]+)|([ \t]+)|([\s\S])/g;
/** Cannot be mistaken for an option, nor for syntax if the command passes it to a shell or to ssh. */
const SAFE_NAME = /^[A-Za-z0-9:][A-Za-z0-9._:-]{0,252}$/;
const LIMITS = { timeoutMs: 300_000, graceMs: 30_000 };
const FORWARDED_SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP", "SIGQUIT"] as const;

/** Splits the command into words with a shell's quoting rules. @throws UsageError */
export function parseFaultCommand(text: string): string[] {
  const words: string[] = [];
  let isInWord = false;
  for (const [, single, double, escaped, plain, space, other] of text.matchAll(PART)) {
    if (other !== undefined) {
      throw new UsageError(
        `-fault-command runs without a shell, so it cannot contain an unquoted or unmatched ${JSON.stringify(other)}: use a script`,
      );
    }
    const part = single ?? double?.replace(/\\(["\\$`])/g, "$1") ?? escaped ?? plain ?? "";
    if (space === undefined) words.push((isInWord ? words.pop() : "") + part);
    isInWord = space === undefined;
  }
  const [program = ""] = words;
  if (program === "") throw new UsageError("-fault-command is empty");
  if (program.match(PLACEHOLDER)) throw new UsageError("-fault-command: the program cannot be a placeholder");
  const unknown = text.match(PLACEHOLDER)?.find((name) => !PLACEHOLDERS.includes(name));
  if (unknown) throw new UsageError(`-fault-command: ${unknown} is not one of ${PLACEHOLDERS.join(", ")}`);
  return words;
}

export function needsLeader(words: readonly string[]): boolean {
  return words.some((word) => word.match(PLACEHOLDER));
}

/** @param address the leader's API address. @throws ChaosError if the server reported an unsafe name */
export function withLeader(words: readonly string[], address: string): string[] {
  if (!needsLeader(words)) return [...words];
  const url = URL.parse(address);
  const name = nodeNameOf(address);
  if (url === null || !SAFE_NAME.test(name))
    throw new ChaosError(
      `the leader's address ${JSON.stringify(address.slice(0, 300))} has no valid host name`,
    );
  const port = url.port || (url.protocol === "https:" ? "443" : "80");
  return words.map((word) => word.replace(PLACEHOLDER, (found) => (found === "{leader}" ? name : port)));
}

/** @throws ChaosError unless it exits with 0 or the run was interrupted */
export async function runFaultCommand(
  [program = "", ...args]: readonly string[],
  interrupted: AbortSignal,
  limits = LIMITS,
): Promise<void> {
  if (interrupted.aborted) return;
  using _forwarding = forwardSignals((signal) => signalGroup(child, signal));
  // A server that the command restarts must outlive the run. It would die of SIGPIPE if stderr were a pipe,
  // and of a later Ctrl-C if it were in this process group.
  const child = spawn(program, args, { stdio: ["ignore", "ignore", "inherit"], detached: true });
  const exited = new AbortController();
  const wasStopped = stopWhenOverdue(child, limits, { interrupted, exited: exited.signal });
  const problem = await problemOf(child);
  exited.abort();
  if (interrupted.aborted) return;
  if (await wasStopped)
    throw new ChaosError(`the fault command did not finish within ${limits.timeoutMs / 1000} s`);
  if (problem !== undefined) throw new ChaosError(`the fault command ${problem}`);
}

/** Includes the command's children, because a shell runs its trap only after the current one exits. */
function signalGroup({ pid }: ChildProcess, signal: NodeJS.Signals): void {
  try {
    if (pid !== undefined) process.kill(-pid, signal);
  } catch {
    // The group has exited, or belongs to another user.
  }
}

/** Passes signals on to the command, without changing their effect on this process. */
function forwardSignals(send: (signal: NodeJS.Signals) => void): Disposable {
  const listeners = new DisposableStack();
  for (const signal of FORWARDED_SIGNALS) {
    const forward = (): void => {
      send(signal);
      if (process.listenerCount(signal) === 0) process.kill(process.pid, signal);
    };
    process.prependOnceListener(signal, forward);
    listeners.defer(() => process.off(signal, forward));
  }
  return listeners;
}

/**
 * Leaves the command time to undo its fault, such as a firewall rule that a script removes in a trap.
 * @returns whether it had to be stopped
 */
async function stopWhenOverdue(
  child: ChildProcess,
  { timeoutMs, graceMs }: typeof LIMITS,
  { interrupted, exited }: Readonly<Record<"interrupted" | "exited", AbortSignal>>,
): Promise<boolean> {
  await pause(timeoutMs, AbortSignal.any([interrupted, exited]));
  // The interrupting signal was forwarded, and a second one would abort the command's cleanup.
  if (interrupted.aborted) await pause(graceMs, exited);
  if (exited.aborted) return false;
  signalGroup(child, "SIGTERM");
  await pause(graceMs, exited);
  if (!exited.aborted) signalGroup(child, "SIGKILL");
  return true;
}

/** Resolves when the command exits. @returns why it failed, if it did */
function problemOf(child: ChildProcess): Promise<string | undefined> {
  return new Promise((resolve) => {
    child.on("error", ({ message }) => resolve(`could not start: ${message}`));
    child.once("exit", (code, signal) => resolve(code === 0 ? undefined : `exited with ${code ?? signal}`));
  });
}
