// The disk of a simulated machine. Names are durable at once, and contents only after a sync.
import { dirname } from "node:path";
import type { CrashPolicy } from "#test/simulated-disk/crash-policy.ts";
import { SimulatedInode } from "#test/simulated-disk/simulated-inode.ts";
import type { LevelData } from "./level.ts";

export interface Entry {
  readonly ino: number;
  readonly isDirectory: boolean;
  content: SimulatedInode;
  mode: number;
  mtimeMs: number;
  path: string;
  /** The records of the LevelDB in this directory. */
  level?: LevelData;
}

/** Each is on a volume of its own. No other volume can fill up. */
export const DATA_DIRECTORY = "/data";
export const LOG_DIRECTORY = "/var/log";
export const CAPACITY_BYTES = 8 * 2 ** 30;
/** Enough for one log segment. */
const SMALL_FILE_BYTES = 256 * 2 ** 10;
const ZEROS = Buffer.alloc(4 * 2 ** 20);

export function systemError(code: string, operation: string, path: string): Error {
  return Object.assign(new Error(`${code}: ${operation} '${path}'`), { code, syscall: operation, path });
}

export class FileSystem {
  readonly #entries = new Map<string, Entry>();
  readonly #wallMs: () => number;
  #inodes = 0;
  #changes = 0;
  /** What other programs have stored. */
  foreignBytes = 0;
  isLogVolumeFull = false;
  /** Sees all bytes that reach the disk. */
  onWrite: (path: string, bytes: Uint8Array) => void = () => {};
  /** Called before each sync, where a power loss has the most to take. */
  beforeSync: () => void = () => {};

  constructor(wallMs: () => number) {
    this.#wallMs = wallMs;
    this.#add("/", true, 0o755);
  }

  get freeBytes(): number {
    const used = this.#below(DATA_DIRECTORY).reduce((sum, { content }) => sum + content.current.size, 0);
    return Math.max(0, CAPACITY_BYTES - used - this.foreignBytes);
  }

  get newestLevel(): LevelData | undefined {
    return [...this.#entries.values()].findLast(({ level }) => level)?.level;
  }

  /** If the data volume is full, another program deletes a small file. @returns whether it has */
  freeSome(): boolean {
    if (this.freeBytes >= SMALL_FILE_BYTES) return false;
    this.foreignBytes -= SMALL_FILE_BYTES;
    return true;
  }

  freeBytesAt(path: string): number {
    if (path.startsWith(LOG_DIRECTORY)) return this.isLogVolumeFull ? 0 : CAPACITY_BYTES;
    return path.startsWith(DATA_DIRECTORY) ? this.freeBytes : CAPACITY_BYTES;
  }

  find(path: string): Entry | undefined {
    return this.#entries.get(path);
  }

  get(path: string, operation: string): Entry {
    const entry = this.find(path);
    if (entry === undefined) throw systemError("ENOENT", operation, path);
    return entry;
  }

  create(path: string, isDirectory: boolean, mode: number): Entry {
    const operation = isDirectory ? "mkdir" : "open";
    if (this.find(path)) throw systemError("EEXIST", operation, path);
    if (!this.find(dirname(path))?.isDirectory) throw systemError("ENOENT", operation, path);
    return this.#add(path, isDirectory, mode);
  }

  makeDirectories(path: string): Entry {
    if (!this.find(dirname(path))) this.makeDirectories(dirname(path));
    return this.find(path) ?? this.create(path, true, 0o700);
  }

  /** Writes a durable file, as an installer would. */
  install(path: string, content: string | Uint8Array): void {
    this.makeDirectories(dirname(path));
    const entry = this.#add(path, false, 0o600);
    entry.content.current.write(Buffer.from(content), 0);
    entry.content.durable.write(Buffer.from(content), 0);
  }

  list(directory: string): string[] {
    this.get(directory, "scandir");
    const names = this.#below(directory).map(({ path }) => path.slice(directory.length + 1));
    return names.filter((name) => !name.includes("/")).sort();
  }

  remove(path: string): void {
    for (const entry of [this.get(path, "unlink"), ...this.#below(path)]) this.#entries.delete(entry.path);
  }

  rename(from: string, to: string): void {
    const moved = [this.get(from, "rename"), ...this.#below(from)];
    if (this.#below(to).length > 0) throw systemError("ENOTEMPTY", "rename", to);
    this.remove(from);
    for (const entry of moved) {
      entry.path = to + entry.path.slice(from.length);
      this.#entries.set(entry.path, entry);
    }
  }

  write(entry: Entry, bytes: Uint8Array, offset: number): void {
    const growth = offset + bytes.length - entry.content.current.size;
    if (growth > 0 && growth > this.freeBytesAt(entry.path)) throw systemError("ENOSPC", "write", entry.path);
    // Log segments and the reserve file only take up space, so their many megabytes are not copied.
    const isFilling = entry.path.endsWith("/reserve") || ZEROS.subarray(0, bytes.length).equals(bytes);
    if (growth === bytes.length && isFilling) this.truncate(entry, offset + bytes.length);
    else {
      const copy = new Uint8Array(bytes);
      entry.content.apply({ kind: "write", file: entry.ino, offset, bytes: copy }, this.#changes++);
      entry.mtimeMs = this.#wallMs();
      this.onWrite(entry.path, copy);
    }
  }

  truncate(entry: Entry, size: number): void {
    entry.content.apply({ kind: "truncate", file: entry.ino, size }, this.#changes++);
  }

  sync(entry: Entry): void {
    entry.content.apply({ kind: "sync", file: entry.ino }, this.#changes++);
  }

  losePower(policy: CrashPolicy): void {
    for (const entry of this.#entries.values()) {
      entry.content = entry.content.crash(policy, (order) => order);
      entry.level?.losePower(policy.random);
    }
  }

  #add(path: string, isDirectory: boolean, mode: number): Entry {
    const content = new SimulatedInode();
    const entry = { ino: ++this.#inodes, isDirectory, content, mode, mtimeMs: this.#wallMs(), path };
    this.#entries.set(path, entry);
    return entry;
  }

  #below(directory: string): Entry[] {
    return [...this.#entries.values().filter(({ path }) => path.startsWith(`${directory}/`))];
  }
}
