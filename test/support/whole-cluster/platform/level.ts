// The package `level` on a simulated disk. As in LevelDB, a power loss can take the batches since the last
// compaction, from some point on.
import { crc32c } from "node:zlib";
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import { type FileSystem, systemError } from "./file-system.ts";
import type { Thread } from "./thread.ts";

type Batch = readonly { readonly key: string; readonly value?: Uint8Array }[];

interface Range {
  readonly gte: string;
  readonly lt?: string;
  readonly limit: number;
  readonly reverse: boolean;
  readonly snapshot: Snapshot;
}

/** An operation that stays in memory. */
const CACHED_MS = 0.1;
const CONTEXT = Symbol("context");

export class LevelData {
  readonly records = new Map<string, Uint8Array>();
  /** For each batch that is not durable, the one that undoes it. */
  #undos: Batch[] = [];
  #sorted: string[] | undefined;

  /** In the order of their bytes, if they have no characters beyond U+FFFF. */
  get keys(): readonly string[] {
    this.#sorted ??= [...this.records.keys()].sort();
    return this.#sorted;
  }

  write(batch: Batch): void {
    this.#undos.push(batch.map(({ key }) => ({ key, ...this.#valueAt(key) })));
    this.#apply(batch);
  }

  flush(): void {
    this.#undos = [];
  }

  losePower(random: SeededRandom): void {
    for (const undo of this.#undos.slice(random.between(0, this.#undos.length)).reverse()) this.#apply(undo);
    this.flush();
  }

  #valueAt(key: string): { value?: Uint8Array } {
    const value = this.records.get(key);
    return value ? { value } : {};
  }

  #apply(batch: Batch): void {
    for (const { key, value } of batch) {
      if (this.records.has(key) !== (value !== undefined)) this.#sorted = undefined;
      if (value) this.records.set(key, value);
      else this.records.delete(key);
    }
  }
}

/** Has the two members by which the server checks its binding (level-database.ts). */
class Snapshot {
  readonly [CONTEXT] = {};

  _close(): void {
    void this[CONTEXT];
  }

  async close(): Promise<void> {
    this._close();
  }
}

/** Writes the files that the server inspects: an empty log, and a manifest that names it and no table. */
function beginLog(files: FileSystem, directory: string): void {
  const before = files.list(directory).find((name) => name.endsWith(".log"));
  const number = before === undefined ? 3 : Number.parseInt(before, 10) + 1;
  const manifest = Buffer.from([0, 0, 0, 0, 3, 0, 1, 2, 0x80 | (number % 128), number >> 7]);
  const crc = crc32c(manifest.subarray(6));
  manifest.writeUInt32LE((((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0);
  if (before !== undefined) files.remove(`${directory}/${before}`);
  files.install(`${directory}/${String(number).padStart(6, "0")}.log`, "");
  files.install(`${directory}/MANIFEST-000002`, manifest);
  files.install(`${directory}/CURRENT`, "MANIFEST-000002\n");
}

export function levelModuleOf(thread: Thread) {
  const { process } = thread;
  const { files } = process.machine;
  const soon = <T>(work: () => T): Promise<T> => thread.later(process.jitter(CACHED_MS), work);
  const onDisk = <T>(work: () => T): Promise<T> => thread.later(process.jitter(process.machine.diskMs), work);

  class Level {
    readonly location: string;
    readonly #options: { readonly createIfMissing: boolean; readonly errorIfExists?: boolean };
    #opened: LevelData | undefined;

    constructor(location: string, options: { createIfMissing: boolean }) {
      this.location = location;
      this.#options = options;
    }

    get #data(): LevelData {
      if (this.#opened) return this.#opened;
      throw Object.assign(new Error("Database is not open"), { code: "LEVEL_DATABASE_NOT_OPEN" });
    }

    open(): Promise<void> {
      return onDisk(() => {
        const directory = files.makeDirectories(this.location);
        if (directory.level ? this.#options.errorIfExists : !this.#options.createIfMissing)
          throw new Error("Database failed to open", { cause: systemError("EINVAL", "open", this.location) });
        if (directory.level === undefined) beginLog(files, this.location);
        directory.level ??= new LevelData();
        this.#opened = directory.level;
      });
    }

    close(): Promise<void> {
      return soon(() => {
        this.#opened = undefined;
      });
    }

    getSync(key: string): Uint8Array | undefined {
      const value = this.#data.records.get(key);
      return value && Buffer.from(value);
    }

    getProperty(): string {
      return "0";
    }

    snapshot(): Snapshot {
      return new Snapshot();
    }

    /** Other threads see the records before the writer learns that they are written. */
    async batch(batch: Batch): Promise<void> {
      const data = this.#data;
      const copy = batch.map(({ key, value }) => (value ? { key, value: new Uint8Array(value) } : { key }));
      await soon(() => {
        data.write(copy);
        for (const { key, value = new Uint8Array() } of copy)
          files.onWrite(this.location, Buffer.concat([Buffer.from(key), value]));
      });
      await soon(() => {});
    }

    async compactRange(): Promise<void> {
      const data = this.#data;
      await onDisk(() => {
        data.flush();
        if (files.find(this.location)) beginLog(files, this.location);
      });
    }

    iterator({ gte, lt, limit, reverse, snapshot }: Range) {
      void snapshot[CONTEXT];
      const { keys, records } = this.#data;
      const inRange = keys.filter((key) => key >= gte && (lt === undefined || key < lt));
      const all = (reverse ? inRange.reverse() : inRange).map((key) => ({
        key,
        value: records.get(key) ?? [],
      }));
      let [at, left] = [0, limit];
      return {
        seek(target: string): void {
          const found = all.findIndex(({ key }) => (reverse ? key <= target : key >= target));
          at = found < 0 ? all.length : found;
        },
        nextv: (count: number) =>
          soon(() => {
            const page = all.slice(at, at + Math.min(count, left));
            at += page.length;
            left -= page.length;
            return page.map(({ key, value }) => [key, Buffer.from(value)]);
          }),
        close: async (): Promise<void> => {},
      };
    }
  }
  return { Level };
}
