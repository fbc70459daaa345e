// Loaded by each process of `npm test`: writes down what its file cost. Processor time, since what else the machine does moves
// the clock's time by a multiple.
import { appendFileSync, readFileSync } from "node:fs";
import { isMainThread } from "node:worker_threads";

/** Linux tells it in these, whatever the processor's rate. */
const TICKS_PER_SECOND = 100;

const book = process.env.COFFER_TEST_TIMES;
const [, entry = ""] = process.argv;
// The runner itself has the same options as its files, and their threads are counted with the process.
if (book !== undefined && isMainThread && !process.execArgv.includes("--test")) {
  process.on("exit", () =>
    appendFileSync(book, `${(ownSeconds() + childrenSeconds()).toFixed(2)}\t${entry}\n`),
  );
}

function ownSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

/** Of the servers that the file started and that have ended. Without Linux's files they are left out. */
function childrenSeconds(): number {
  try {
    // proc_pid_stat(5): behind the name in parentheses, cutime and cstime.
    const stat = readFileSync("/proc/self/stat", "utf8");
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    return (Number(fields[13]) + Number(fields[14])) / TICKS_PER_SECOND;
  } catch {
    return 0;
  }
}
