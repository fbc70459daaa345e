// Saves the results of a mutation run, so that an interrupted run resumes until its sources or tests change.
import { appendFileSync, existsSync, globSync, mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { sha256 } from "#lib/crypto/sha256.ts";

interface Line {
  readonly id: string;
  readonly result: unknown;
}

export class KeptResults {
  readonly #path: string;
  readonly #sources: string;
  readonly #results = new Map<string, unknown>();

  /** @param sources globs of the files that the results depend on */
  constructor(repository: string, path: string, sources: readonly string[]) {
    this.#path = join(repository, path);
    const files = globSync(sources, { cwd: repository }).sort();
    this.#sources = sha256(
      files.map((file) => file + readFileSync(join(repository, file), "utf8")).join("\0"),
    ).toHex();
    if (!existsSync(this.#path)) return;
    for (const line of readFileSync(this.#path, "utf8").split("\n")) {
      if (!line.endsWith("}")) continue;
      const { id, result } = JSON.parse(line) as Line;
      this.#results.set(id, result);
    }
  }

  /** @param name everything besides the sources that the result depends on */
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
