import { mkdir, readdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";

/** Empty files that take up inodes in the data directory, until others have used up the rest. */
export class InodeReserve {
  readonly #path: string;

  constructor(dataDirectory: string) {
    this.#path = join(dataDirectory, "reserve-inodes");
  }

  async size(): Promise<number> {
    return (await this.#names()).length;
  }

  /** @throws the system's error on a full disk */
  async resize(count: number): Promise<void> {
    const names = new Set(await this.#names());
    for (const name of [...names].slice(count)) await rm(join(this.#path, name), { force: true });
    // Not recursive: a data directory that was removed must not come back.
    if (names.size === 0 && count > 0) await mkdir(this.#path, { mode: 0o700 }).catch(ignoreExisting);
    for (let number = 0; names.size < count; number++) {
      await writeFile(join(this.#path, `${number}`), "", { mode: 0o600 });
      names.add(`${number}`);
    }
  }

  #names(): Promise<string[]> {
    return readdir(this.#path).catch(() => []);
  }
}

function ignoreExisting(error: NodeJS.ErrnoException): void {
  if (error.code !== "EEXIST") throw error;
}
