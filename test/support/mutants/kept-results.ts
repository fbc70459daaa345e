// Results of `npm run sim -- mutants`, kept for the next one: a run that was ended goes on where it was, and
// after a change of what judges or is judged it begins anew.
import { appendFileSync, existsSync, globSync, mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { sha256 } from "#lib/crypto/sha256.ts";

/** The judged sources, and the simulator that judges them. */
const SOURCES = [
  "src/{raft,storage}/**/*.ts",
  "test/support/{log-thread,mutants,simulated-disk,simulation}/**/*.ts",
  "scripts/test/sim.ts",
];

interface Line {
  readonly id: string;
  readonly result: unknown;
}

export class KeptResults {
  readonly #path: string;
  readonly #sources: string;
  readonly #results = new Map<string, unknown>();

  /** Reads `path`, which need not be there. */
  constructor(repository: string, path: string) {
    this.#path = join(repository, path);
    const files = globSync(SOURCES, { cwd: repository }).sort();
    this.#sources = files.map((file) => file + readFileSync(join(repository, file), "utf8")).join("\0");
    if (!existsSync(this.#path)) return;
    for (const line of readFileSync(this.#path, "utf8").split("\n")) {
      if (!line.endsWith("}")) continue;
      const { id, result } = JSON.parse(line) as Line;
      this.#results.set(id, result);
    }
  }

  /**
   * Finds it out, unless it is known for these very sources. `name` says all that the result depends on beside them.
   */
  async once<T extends object>(name: string, findOut: () => Promise<T>): Promise<T> {
    const id = sha256(`${name}\0${this.#sources}`).toHex();
    const known = this.#results.get(id) as T | undefined;
    if (known !== undefined) return known;
    const result = await findOut();
    this.#results.set(id, result);
    mkdirSync(dirname(this.#path), { recursive: true });
    appendFileSync(this.#path, `${JSON.stringify({ id, result } satisfies Line)}\n`);
    return result;
  }
}
