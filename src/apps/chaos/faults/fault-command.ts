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
  // Not a pipe: a server that the command restarts would die of SIGPIPE after this process exits.
  const child = spawn(program, args, { stdio: ["ignore", "ignore", "inherit"] });
  const exited = new AbortController();
  void stopWhenOverdue(child, limits, { interrupted, exited: exited.signal });
  const problem = await problemOf(child);
  exited.abort();
  if (interrupted.aborted) return;
  if (child.killed)
    throw new ChaosError(`the fault command did not finish within ${limits.timeoutMs / 1000} s`);
  if (problem !== undefined) throw new ChaosError(`the fault command ${problem}`);
}

/** Leaves the command time to undo its fault, such as a firewall rule that a script removes in a trap. */
async function stopWhenOverdue(
  child: ChildProcess,
  { timeoutMs, graceMs }: typeof LIMITS,
  { interrupted, exited }: Readonly<Record<"interrupted" | "exited", AbortSignal>>,
): Promise<void> {
  await pause(timeoutMs, AbortSignal.any([interrupted, exited]));
  // Ctrl-C also reaches the command, and a second signal would abort its cleanup.
  if (interrupted.aborted) await pause(graceMs, exited);
  for (const signal of ["SIGTERM", "SIGKILL"] as const) {
    if (exited.aborted) return;
    child.kill(signal);
    await pause(graceMs, exited);
  }
}

/** Resolves when the command exits. @returns why it failed, if it did */
function problemOf(child: ChildProcess): Promise<string | undefined> {
  return new Promise((resolve) => {
    child.on("error", ({ message }) => resolve(`could not start: ${message}`));
    child.once("exit", (code, signal) => resolve(code === 0 ? undefined : `exited with ${code ?? signal}`));
  });
}
