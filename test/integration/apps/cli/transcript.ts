// A transcript: a shell session as text, replayed in a real shell and compared. `$ ` begins a command; what follows is
// its standard output, lines after `! ` its standard error, `? N` its exit code when that is not 0. `# ` is a remark.
// In the expected text `<time>`, `<uuid>`, `<token>`, `<accessor>`, `<number>` and `<any>` stand for what varies.
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createInterface, type Interface } from "node:readline";
import type { Readable } from "node:stream";
import { runCommand } from "#test/run-command.ts";

export interface Step {
  readonly line: number;
  readonly command: string;
  readonly stdout: string;
  readonly stderr: string;
  readonly code: number;
}

export function parseTranscript(text: string): Step[] {
  const steps: { line: number; command: string; stdout: string[]; stderr: string[]; code: number }[] = [];
  for (const [index, line] of text.split("\n").entries()) {
    const step = steps.at(-1);
    if (line.startsWith("$ "))
      steps.push({ line: index + 1, command: line.slice(2), stdout: [], stderr: [], code: 0 });
    else if (line.startsWith("# ") || line === "#") continue;
    else if (step === undefined) assert.equal(line, "", `line ${index + 1} stands before the first command`);
    else if (line.startsWith("! ") || line === "!") step.stderr.push(line.slice(2));
    else if (/^\? \d+$/.test(line)) step.code = Number(line.slice(2));
    else if (line.startsWith("> ")) step.command += `\n${line.slice(2)}`;
    else step.stdout.push(line);
  }
  return steps.map((step) => ({ ...step, stdout: joined(step.stdout), stderr: joined(step.stderr) }));
}

const PLACEHOLDERS: Readonly<Record<string, string>> = {
  time: String.raw`\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?(?:Z| \+0000 UTC)`,
  uuid: "[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}",
  token: String.raw`(?:hv)?[sb]\.[A-Za-z0-9_-]{20,}`,
  accessor: "[A-Za-z0-9_-]{8,}",
  number: String.raw`\d+`,
  any: ".*",
};

/** @throws AssertionError that shows both texts */
export function assertMatches(actual: string, expected: string, what: string): void {
  const pattern = expected.split(/(<[a-z]+>)/).map((part) => {
    const placeholder = PLACEHOLDERS[part.slice(1, -1)];
    return part.startsWith("<") && placeholder !== undefined ? placeholder : escaped(part);
  });
  if (new RegExp(`^${pattern.join("")}$`).test(actual)) return;
  assert.equal(actual, expected, what);
}

/** A shell would change none of these words, and none names a file. */
const PLAIN = /^vault [\w/:=, -]+$/;
/** From then on only the shell knows the variables. */
const CHANGES_VARIABLES = /^(unset|export) /;

type Run = Pick<Step, "stdout" | "stderr" | "code">;

/**
 * One shell for a whole transcript: variables and directories last. Commands that need no shell run in the test's own process,
 * which saves half of the time; the others show that pipes, files and exit codes work.
 */
export class Shell implements AsyncDisposable {
  readonly #process: ChildProcess;
  readonly #codes: Interface;
  readonly #directory: string;
  readonly #environment: Record<string, string>;
  #knowsVariables = true;

  constructor(directory: string, environment: Record<string, string>) {
    this.#directory = directory;
    this.#environment = environment;
    this.#process = spawn("sh", {
      env: environment,
      cwd: directory,
      stdio: ["pipe", "inherit", "inherit", "pipe"],
    });
    this.#codes = createInterface(this.#process.stdio[3] as Readable);
  }

  async run(command: string): Promise<Run> {
    if (CHANGES_VARIABLES.test(command)) this.#knowsVariables = false;
    return this.#knowsVariables && PLAIN.test(command) ? this.#runHere(command) : this.#runInShell(command);
  }

  async #runHere(command: string): Promise<Run> {
    const environment = this.#environment;
    const options = { environment, homeDirectory: environment.HOME ?? this.#directory };
    const { stdout, stderr, code } = await runCommand(command.split(" ").slice(1), options);
    return { stdout: joined(stdout.split("\n")), stderr: joined(stderr.split("\n")), code };
  }

  async #runInShell(command: string): Promise<Run> {
    const [out, err, script] = ["out", "err", "script"].map((name) => join(this.#directory, `.${name}`));
    await writeFile(script ?? "", `${command}\n`);
    const code = once(this.#codes, "line");
    this.#process.stdin?.write(`. ./.script >.out 2>.err </dev/null; echo $? >&3\n`);
    const [text] = await code;
    return {
      code: Number(text),
      stdout: joined((await readFile(out ?? "", "utf8")).split("\n")),
      stderr: joined((await readFile(err ?? "", "utf8")).split("\n")),
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#process.stdin?.end();
    await once(this.#process, "close");
  }
}

/** Runs a whole transcript. @param name of its file @throws AssertionError at the first command that answers otherwise */
export async function replay(shell: Shell, text: string, name: string): Promise<void> {
  for (const step of parseTranscript(text)) {
    const run = await shell.run(step.command);
    const place = `${name}:${step.line}: $ ${step.command}`;
    assertMatches(run.stdout, step.stdout, `${place}\nstandard output\n${run.stderr}`);
    assertMatches(run.stderr, step.stderr, `${place}\nstandard error`);
    assert.equal(run.code, step.code, `${place}\nexit code`);
  }
}

/** Empty lines at the end say nothing. */
function joined(lines: readonly string[]): string {
  return lines.join("\n").replace(/\n+$/, "");
}

function escaped(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
}
