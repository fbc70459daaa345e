// Decides how soon V8's top compiler takes a function (docs/decisions/threads.md). Steady clients run little
// code very often, so compiling early pays. A fleet that logs in runs much code for a short time, and
// compiling all of it would take a third of the CPU time.

/** Full speed after 15,000 requests instead of 50,000. */
export const COMPILE_EARLY = "--invocation-count-for-turbofan=800";
export const COMPILE_LATE = "--invocation-count-for-turbofan=20000";

const PERIOD_MS = 5000;
/** Per period. */
const FLEET_LOGINS = 20;

export interface CompilerPaceOptions {
  /** Affects all threads. */
  setFlag(flag: string): void;
  after(ms: number, callback: () => void): void;
}

export class CompilerPace {
  readonly #options: CompilerPaceOptions;
  #state: "idle" | "counting" | "late" = "idle";
  #logins = 0;

  constructor(options: CompilerPaceOptions) {
    this.#options = options;
  }

  noteLogin(): void {
    if (this.#state === "idle") {
      this.#state = "counting";
      this.#beginPeriod();
    }
    if (++this.#logins < FLEET_LOGINS || this.#state === "late") return;
    this.#state = "late";
    this.#options.setFlag(COMPILE_LATE);
  }

  #beginPeriod(): void {
    this.#logins = 0;
    this.#options.after(PERIOD_MS, () => {
      if (this.#logins >= FLEET_LOGINS) return this.#beginPeriod();
      if (this.#state === "late") this.#options.setFlag(COMPILE_EARLY);
      this.#state = "idle";
    });
  }
}
