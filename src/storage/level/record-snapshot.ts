// A point-in-time copy of the store, in pages of bounded size, for members that lag behind.
import type { RawRecord } from "../state/applied-state.ts";
import { type LevelDatabase, type PageSize, pagesOf, upTo } from "./level-ranges.ts";

/** For the stream to a peer. */
const SMALL_PAGES: PageSize = { bytes: 48 * 1024, records: 512 };

export class RecordSnapshot implements AsyncDisposable {
  readonly #database: LevelDatabase;
  readonly #snapshot: ReturnType<LevelDatabase["snapshot"]>;

  constructor(database: LevelDatabase) {
    this.#database = database;
    this.#snapshot = database.snapshot();
  }

  getRaw(key: string): Uint8Array | undefined {
    return this.#database.getSync(key, { snapshot: this.#snapshot });
  }

  /** @param prefix of the keys; all by default */
  pages(size: PageSize = SMALL_PAGES, prefix?: string): AsyncIterable<readonly RawRecord[]> {
    const range = prefix === undefined ? {} : { gt: prefix, ...upTo(prefix) };
    return pagesOf(this.#database, { snapshot: this.#snapshot, ...range }, size);
  }

  async close(): Promise<void> {
    await this.#snapshot.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
