// Runs the operator's fault command without a shell. A name from the server is only ever part of one
// argument.
import { spawn } from "node:child_process";
import type { Socket } from "node:net";
import { ChaosError, UsageError } from "../chaos-error.ts";
import { nodeNameOf } from "../cluster-watch.ts";

const PLACEHOLDER = /\{leader[a-z_]*\}/g;
const PLACEHOLDERS = ["{leader}", "{leader_port}"];
/** One part of a word: quoted, escaped or plain text, or else the character that cannot be read. */
const PART = /'([^']*)'|"((?:[^"\\]|\\[\s\S])*)"|\\([\s\S])|([^\s'"\\|&;<>()$`]+)|([ \t]+)|([\s\S])/g;
/** Cannot be mistaken for an option, nor for syntax if the command passes it to a shell or to ssh. */
const SAFE_NAME = /^[A-Za-z0-9:][A-Za-z0-9._:-]{0,252}$/;
const TIMEOUT_MS = 300_000;
const KEPT_OUTPUT = 500;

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

/** @throws ChaosError unless it exits with 0 */
export function runFaultCommand(
  [program = "", ...args]: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, {
      stdio: ["ignore", "ignore", "pipe"],
      signal,
      timeout: TIMEOUT_MS,
      killSignal: "SIGKILL",
    });
    let output = "";
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      output = (output + text).slice(-KEPT_OUTPUT);
    });
    const fail = (why: string): void =>
      signal.aborted ? resolve() : reject(new ChaosError(`the fault command ${why}`));
    child.once("error", ({ message }) => fail(`could not start: ${message}`));
    // Not "close": a server that the command restarts in the background keeps the pipe open.
    child.once("exit", (code, killedBy) =>
      setImmediate(() => {
        (child.stderr as Socket).unref();
        if (code === 0) resolve();
        else if (child.killed) fail(`did not finish within ${TIMEOUT_MS / 1000} s`);
        else fail(`exited with ${code ?? killedBy}: ${output.trim() || "no error output"}`);
      }),
    );
  });
}
