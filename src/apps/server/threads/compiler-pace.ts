// Decides how soon V8's top compiler takes a function (docs/decisions/threads.md). Steady clients run little
// code very often, so compiling early pays. A fleet that logs in runs much code for a short time, and a quiet
// node runs its code so rarely that compiling it costs more than it saves.
import { setFlagsFromString } from "node:v8";
import { alignedInterval } from "#raft/grpc/aligned-interval.ts";

/** Full speed after 15,000 requests instead of 50,000. */
export const COMPILE_EARLY = "--invocation-count-for-turbofan=800";
export const COMPILE_LATE = "--invocation-count-for-turbofan=20000";

/** Both conditions look back this far. */
const WINDOW_SECONDS = 5;
const FLEET_LOGINS = 20;
/** Of a core, for the whole process. */
const BUSY_SHARE = 0.2;

export class CompilerPace {
  readonly #setFlag: (flag: string) => void;
  #flag = COMPILE_EARLY;
  #logins = 0;
  /** The total of logins at the start of each recent second. */
  readonly #earlierLogins: number[] = Array(WINDOW_SECONDS).fill(0);
  #quietSeconds = 0;

  /** @param setFlag affects all threads */
  constructor(setFlag: (flag: string) => void) {
    this.#setFlag = setFlag;
  }

  noteLogin(): void {
    this.#logins++;
    this.#decide();
  }

  noteSecond(cpuShare: number): void {
    this.#quietSeconds = cpuShare < BUSY_SHARE ? this.#quietSeconds + 1 : 0;
    this.#earlierLogins.shift();
    this.#earlierLogins.push(this.#logins);
    this.#decide();
  }

  #decide(): void {
    const hasFleet = this.#logins - (this.#earlierLogins[0] ?? 0) >= FLEET_LOGINS;
    const flag = hasFleet || this.#quietSeconds >= WINDOW_SECONDS ? COMPILE_LATE : COMPILE_EARLY;
    if (flag !== this.#flag) this.#setFlag(flag);
    this.#flag = flag;
  }
}

/** Runs for as long as the thread lives. */
export function paceCompiler(): CompilerPace {
  const pace = new CompilerPace(setFlagsFromString);
  let beforeMicros = 0;
  alignedInterval(1000, () => {
    const { user, system } = process.cpuUsage();
    pace.noteSecond((user + system - beforeMicros) / 1e6);
    beforeMicros = user + system;
  });
  return pace;
}
