// A process that runs test files for many mutants, because starting one costs several times more than a file.
// Its limits are in CPU time, which a busy machine does not use up.
import { type ChildProcess, fork } from "node:child_process";
import { join } from "node:path";
import { processMicros } from "../../../../bench/process/usage.ts";

export interface Job {
  readonly file: string;
  readonly mutant: number | undefined;
  /** The index of the only test to run. */
  readonly only?: number | undefined;
}

export interface Failure {
  readonly name: string;
  /** Of the test in its file. Absent: not known. */
  readonly index?: number;
  readonly message: string;
}

export type Report =
  | { readonly kind: "started"; readonly name: string }
  | { readonly kind: "ended"; readonly failure: Failure | undefined };

export const ENDLESS = "it does not end";
const LOAD_SECONDS = 60;
/** Even a process that others starve does something in this time. */
const IDLE_MS = 15_000;
const IDLE_MICROS = 30_000;

export class ReusedProcess {
  readonly #root: string;
  #child: ChildProcess | undefined;

  constructor(root: string) {
    this.#root = root;
  }

  /** @param testSeconds the CPU time that each test may take */
  run(job: Job, testSeconds: number): Promise<Failure | undefined> {
    this.#child ??= fork(join(this.#root, "test/support/mutants/generated/test-worker.ts"), {
      cwd: this.#root,
      execArgv: ["--no-warnings", "--disable-proto=delete", "--import=./test/support/resolve-modules.ts"],
      env: { ...process.env, NODE_COMPILE_CACHE: join(this.#root, ".cache/compile") },
      stdio: ["ignore", "ignore", "ignore", "ipc"],
    });
    const child = this.#child;
    const used = () => processMicros(child.pid ?? 0);
    const { promise, resolve } = Promise.withResolvers<Failure | undefined>();
    let step = { name: "loading", untilMicros: used() + LOAD_SECONDS * 1e6 };
    let active = { micros: used(), atMs: performance.now() };
    const abandon = (message: string): void => {
      this.close();
      resolve({ name: step.name, message });
    };
    const onExit = () => abandon("the process crashed");
    const onReport = (report: Report): void => {
      if (report.kind === "ended") resolve(report.failure);
      else step = { name: report.name, untilMicros: used() + testSeconds * 1e6 };
      active = { ...active, atMs: performance.now() };
    };
    const watch = setInterval(() => {
      const micros = used();
      if (Math.abs(micros - active.micros) > IDLE_MICROS) active = { micros, atMs: performance.now() };
      if (micros > step.untilMicros) abandon(ENDLESS);
      else if (performance.now() - active.atMs > IDLE_MS) abandon("the process timed out");
    }, 500);
    child.on("message", onReport).on("exit", onExit).send(job);
    return promise.finally(() => {
      clearInterval(watch);
      child.off("message", onReport).off("exit", onExit);
    });
  }

  /** The next run starts a new process. */
  close(): void {
    this.#child?.on("error", () => {}).kill("SIGKILL");
    this.#child = undefined;
  }
}
