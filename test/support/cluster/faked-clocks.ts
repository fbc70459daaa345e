// Wall clocks of real processes that a test moves while they run (Debian's package faketime). Monotonic time goes on as
// it does when a user sets a machine's clock.
import { existsSync, globSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const [LIBRARY] = globSync("/usr/lib/*/faketime/libfaketimeMT.so.1");

/** Why tests of clocks are skipped; the gate does without no test. @throws Error there */
export function missingClocks(): string | false {
  if (LIBRARY !== undefined && existsSync(LIBRARY)) return false;
  if (process.env.COFFER_CI) throw new Error("faketime is missing: CI needs it");
  return "faketime is not on this machine";
}

export class FakedClocks {
  readonly #folder: string;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** The environment with which a node is started. */
  environment(name: string, aheadSeconds = 0): Record<string, string> {
    this.set(name, aheadSeconds);
    return {
      LD_PRELOAD: LIBRARY ?? "",
      FAKETIME_TIMESTAMP_FILE: this.#path(name),
      FAKETIME_CACHE_DURATION: "1",
      FAKETIME_DONT_FAKE_MONOTONIC: "1",
      FAKETIME_DONT_RESET: "1",
    };
  }

  /** Counts within a second. */
  set(name: string, aheadSeconds: number): void {
    const sign = aheadSeconds < 0 ? "-" : "+";
    // Renamed into place: no node reads half of it.
    writeFileSync(`${this.#path(name)}.new`, `${sign}${Math.abs(aheadSeconds)}\n`);
    renameSync(`${this.#path(name)}.new`, this.#path(name));
  }

  #path(name: string): string {
    return join(this.#folder, `${name}.clock`);
  }
}
