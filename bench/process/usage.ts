// Resources that another process has used: processor time by thread and memory that is its own, as Linux counts them.
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";

/** Microseconds on a processor since the start, by thread name and id; threads that have ended are not there. */
export function threadMicros(pid: number): Map<string, number> {
  const folder = `/proc/${pid}/task`;
  const found = new Map<string, number>();
  for (const thread of readdirSync(folder)) {
    try {
      const name = readFileSync(`${folder}/${thread}/comm`, "utf8").trim();
      const nanos = Number(readFileSync(`${folder}/${thread}/schedstat`, "utf8").split(" ")[0]);
      found.set(`${name}/${thread}`, nanos / 1000);
    } catch (error) {
      // A thread can end before its file is opened, or before it is read.
      if (!["ENOENT", "ESRCH"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
    }
  }
  return found;
}

/** Of one process or several. */
export function processMicros(pids: number | readonly number[]): number {
  let sum = 0;
  for (const pid of [pids].flat()) for (const micros of threadMicros(pid).values()) sum += micros;
  return sum;
}

/** Unlike `processMicros`, includes threads that have exited, but counts in steps of 10 ms. */
export function cpuSeconds(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1)?.split(" ") ?? [];
  return (Number(fields[11]) + Number(fields[12])) / 100;
}

/** Anonymous memory in MiB: LevelDB maps its tables, which the kernel may drop at any time. */
export function rssAnonMiB(pid: number): number {
  const kib = /^RssAnon:\s+(\d+) kB$/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1];
  return Number(kib) / 1024;
}

/** By the whole machine. A process's own count includes the unchanged parts of large cached pages. */
export function writtenBytes(): number {
  execFileSync("sync");
  return 1024 * Number(/^pgpgout (\d+)$/m.exec(readFileSync("/proc/vmstat", "utf8"))?.[1]);
}

export class PeakMemory implements Disposable {
  mib = 0;
  readonly #timer: NodeJS.Timeout;

  constructor(pids: readonly number[]) {
    this.#timer = setInterval(() => {
      this.mib = Math.max(this.mib, ...pids.map(rssAnonMiB));
    }, 100);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}
