// Programs that run together: each has a log in a file, and when one ends, the others are of no use.
import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, mkdirSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { until } from "#test/until.ts";
import { programPath } from "./programs.ts";

const START_MS = 120_000;
const SHOWN_CHARACTERS = 2000;
/** Clients of Kubernetes would first try what a fresh etcd cannot do yet, which costs seconds. */
const ENVIRONMENT = { KUBE_FEATURE_WatchListClient: "false" };

interface Logged {
  readonly name: string;
  readonly flags: Readonly<Record<string, string>>;
  readonly child: ChildProcess;
  readonly ended: Promise<void>;
  readonly log: string;
}

export class LoggedProcesses {
  readonly #folder: string;
  readonly #all: Logged[] = [];

  /** @param folder for the logs */
  constructor(folder: string) {
    mkdirSync(folder, { recursive: true });
    this.#folder = folder;
  }

  run(program: string, flags: Readonly<Record<string, string>>): void {
    const words = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    const log = join(this.#folder, `${program}.log`);
    const file = openSync(log, "a");
    const child = spawn(programPath(program), words, {
      stdio: ["ignore", file, file],
      env: { ...process.env, ...ENVIRONMENT },
    });
    closeSync(file);
    const ended = new Promise<void>((resolve) => {
      child.once("exit", () => resolve());
      child.once("error", () => resolve());
    });
    this.#all.push({ name: program, flags, child, ended, log });
  }

  async restart(program: string): Promise<void> {
    for (const old of this.#all.filter(({ name }) => name === program)) {
      this.#all.splice(this.#all.indexOf(old), 1);
      old.child.kill("SIGKILL");
      await old.ended;
      this.run(program, old.flags);
    }
  }

  /** Waits until `look` gives something. @throws Error with the end of its log when a program has ended */
  async soon(what: string, look: () => Promise<unknown>): Promise<void> {
    const endedOne = () =>
      this.#all.find(({ child }) => child.exitCode !== null || child.signalCode !== null);
    await until(what, async () => (endedOne() || (await look()) ? true : undefined), START_MS);
    const ended = endedOne();
    if (ended)
      throw new Error(`${ended.name} ended: ${readFileSync(ended.log, "utf8").slice(-SHOWN_CHARACTERS)}`);
  }

  async end(): Promise<void> {
    for (const { child, ended } of this.#all.reverse()) {
      child.kill("SIGKILL");
      await ended;
    }
  }
}
