// Records the CPU time of long event loop turns inside the request threads of a server. A ping from outside
// would also count the time in which its sender waits for a core.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

/** JavaScript, because stripping types would add to the memory of each thread. */
const METER = `
import { appendFileSync } from "node:fs";
import { threadName } from "node:worker_threads";
let before;
function measure() {
  const { user, system } = process.threadCpuUsage();
  const ms = (user + system - before) / 1000;
  before = user + system;
  if (ms > 10) appendFileSync(new URL("turns", import.meta.url), ms + "\\n");
}
if (threadName.includes("request")) setInterval(measure, 5).unref();
`;

export class LongTurns {
  /** For the server. */
  readonly env: Readonly<Record<string, string>>;
  readonly #file: string;

  constructor(folder: string) {
    const meter = join(folder, "meter.mjs");
    writeFileSync(meter, METER);
    this.env = { NODE_OPTIONS: `--import=${pathToFileURL(meter)}` };
    this.#file = join(folder, "turns");
  }

  reset(): void {
    writeFileSync(this.#file, "");
  }

  get longestMs(): number {
    return Math.max(...readFileSync(this.#file, "utf8").split("\n").map(Number));
  }
}
