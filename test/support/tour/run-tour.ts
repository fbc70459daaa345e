// The manual's tour, run as a reader would: its commands, word for word, in a shell, against `npm start`'s server.
import assert from "node:assert/strict";
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { commandsOf } from "./page-commands.ts";
import { assertShown } from "./shown-output.ts";

const START_MS = 150_000;
const MAX_COMMANDS_MS = 150_000;

/** The commands of docs/get-started/quick-start.md, with another port: 8200 may be in use. */
export function tourCommands(repository: string, port: number): string {
  const commands = commandsOf("get-started/quick-start.md", repository);
  assert.ok(commands.includes("http://127.0.0.1:8200"), "which goes to the standard address");
  return commands.replaceAll(":8200", `:${port}`);
}

export interface LocalCluster {
  child: ChildProcess;
  output(): string;
  /** SIGTERM, as Ctrl-C. @returns the exit code */
  stop(): Promise<number | null>;
}

/** Runs a command that is to start a local cluster, until it says that it runs. */
export async function startLocal(command: readonly string[], folder: string): Promise<LocalCluster> {
  const [program = "", ...args] = command;
  const child = spawn(program, args, { cwd: folder, stdio: ["ignore", "pipe", "pipe"] });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (output += chunk));
  const exited = new Promise<number | null>((resolve) => child.once("exit", (code) => resolve(code)));
  const stop = (): Promise<number | null> => {
    child.kill("SIGTERM");
    return exited;
  };
  const deadlineMs = performance.now() + START_MS;
  while (!/Coffer is running at/.test(output)) {
    const isLate = performance.now() > deadlineMs;
    if (isLate || child.exitCode !== null) {
      await stop();
      throw new Error(`${isLate ? "it does not say that it runs" : "it ended"}:\n${output}`);
    }
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  return { child, output: () => output, stop };
}

/** @returns what the commands printed. @throws AssertionError when one of them fails */
export function runInShell(commands: string, folder: string): string {
  const run = spawnSync("sh", ["-eu"], {
    cwd: folder,
    input: commands,
    encoding: "utf8",
    env: { PATH: process.env.PATH ?? "", HOME: folder },
    // A command that waits forever would hold up the whole process of the test.
    timeout: MAX_COMMANDS_MS,
  });
  assert.equal(run.status, 0, `${run.stdout}\n${run.stderr}`);
  return run.stdout;
}

export function assertTour(printed: string): void {
  assert.match(printed, /^Sealed +false$/m);
  assertShown(printed);
}
