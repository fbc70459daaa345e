// Preloaded by each test process to record what its files cost. Unlike elapsed time, CPU time is comparable
// on a busy machine.
import { appendFileSync, readFileSync } from "node:fs";
import { isMainThread, setEnvironmentData } from "node:worker_threads";

/** Linux's USER_HZ. */
const TICKS_PER_SECOND = 100;

const output = process.env.COFFER_TEST_TIMES;
let current = { file: process.argv[1] ?? "", cpu: 0, elapsed: 0 };

// Lets the mutation run attribute code to a file, also in threads.
if (isMainThread) setEnvironmentData("test file", current.file);
// The runner has the same options as its files, and threads are counted with their process.
if (isMainThread && !process.execArgv.includes("--test")) process.on("exit", () => startTiming(""));

/** Records the time of the previous file, and charges what follows to `file`. */
export function startTiming(file: string): void {
  if (output === undefined) return;
  const next = { file, cpu: ownSeconds() + childrenSeconds(), elapsed: process.uptime() };
  const seconds = [next.cpu - current.cpu, next.elapsed - current.elapsed].map((time) => time.toFixed(2));
  appendFileSync(output, `${seconds.join("\t")}\t${current.file.replace(`${process.cwd()}/`, "")}\n`);
  current = next;
  setEnvironmentData("test file", file);
}

function ownSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

/** Counts child processes that have exited, and only on Linux. */
function childrenSeconds(): number {
  try {
    // proc_pid_stat(5): cutime and cstime, counted from the name in parentheses.
    const stat = readFileSync("/proc/self/stat", "utf8");
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    return (Number(fields[13]) + Number(fields[14])) / TICKS_PER_SECOND;
  } catch {
    return 0;
  }
}
