// `node:fs` and `node:fs/promises` on a simulated disk, as far as a server uses them.
import { constants } from "node:fs";
import { resolve } from "node:path";
import { Readable, Writable } from "node:stream";
import { CAPACITY_BYTES, type Entry, type FileSystem, systemError } from "./file-system.ts";
import { type Thread, ThreadEnded } from "./thread.ts";

const { O_APPEND, O_CREAT, O_EXCL, O_TRUNC, S_IFDIR, S_IFREG } = constants;
const FLAGS: Readonly<Record<string, number>> = { r: 0, w: O_CREAT | O_TRUNC, a: O_CREAT | O_APPEND };
const BLOCK_BYTES = 4096;
export const USER_ID = 1000;

type Data = string | Uint8Array;
type Position = number | null | undefined;

interface Options {
  readonly encoding?: BufferEncoding;
  readonly mode?: number;
  readonly flag?: string;
  readonly flags?: string;
  readonly flush?: boolean;
  readonly force?: boolean;
  readonly recursive?: boolean;
  readonly throwIfNoEntry?: boolean;
}

function pathOf(path: string | URL): string {
  return path instanceof URL ? path.pathname : resolve("/", path);
}

function flagsOf(flags: string | number): number {
  return typeof flags === "number"
    ? flags
    : (FLAGS[flags.charAt(0)] ?? 0) | (flags.includes("x") ? O_EXCL : 0);
}

function syncCallsOf(thread: Thread) {
  const open = new Map<number, { readonly entry: Entry; readonly appends: boolean; position: number }>();
  let descriptors = 2;
  const files = (): FileSystem => {
    if (!thread.isAlive) throw new ThreadEnded();
    return thread.process.machine.files;
  };
  const fileOf = (descriptor: number) => {
    const file = open.get(descriptor);
    if (file === undefined) throw systemError("EBADF", "use", String(descriptor));
    return file;
  };
  const statsOf = (entry: Entry) => ({
    ...{ size: entry.content.current.size, ino: entry.ino, dev: 1, uid: USER_ID, gid: USER_ID },
    ...{ mtimeMs: entry.mtimeMs, ctimeMs: entry.mtimeMs, mtime: new Date(entry.mtimeMs) },
    blocks: Math.ceil(entry.content.current.size / 512),
    mode: entry.mode | (entry.isDirectory ? S_IFDIR : S_IFREG),
    nlink: Number(files().find(entry.path) === entry),
    isFile: () => !entry.isDirectory,
    isDirectory: () => entry.isDirectory,
    isSymbolicLink: () => false,
  });
  const statSync = (path: string, options?: Options) =>
    options?.throwIfNoEntry === false && !files().find(pathOf(path))
      ? undefined
      : statsOf(files().get(pathOf(path), "stat"));
  const write = (descriptor: number, bytes: Uint8Array, position: Position): number => {
    if (descriptor <= 2) thread.process.onOutput(Buffer.from(bytes).toString());
    else {
      const file = fileOf(descriptor);
      files().write(
        file.entry,
        bytes,
        file.appends ? file.entry.content.current.size : (position ?? file.position),
      );
      if (typeof position !== "number") file.position += bytes.length;
    }
    return bytes.length;
  };
  const fsyncSync = (descriptor: number): void => {
    files().beforeSync();
    files().sync(fileOf(descriptor).entry);
  };
  const calls = {
    statSync,
    lstatSync: statSync,
    fsyncSync,
    fdatasyncSync: fsyncSync,
    fstatSync: (descriptor: number) =>
      statsOf(descriptor <= 2 ? files().get("/", "stat") : fileOf(descriptor).entry),
    existsSync: (path: string) => files().find(pathOf(path)) !== undefined,
    accessSync: (path: string) => void files().get(pathOf(path), "access"),
    realpathSync: (path: string) => files().get(pathOf(path), "realpath").path,
    readdirSync: (path: string) => files().list(pathOf(path)),
    renameSync: (from: string, to: string) => files().rename(pathOf(from), pathOf(to)),
    unlinkSync: (path: string) => files().remove(pathOf(path)),
    closeSync: (descriptor: number) => void open.delete(descriptor),
    chmodSync: (path: string, mode: number) =>
      void Object.assign(files().get(pathOf(path), "chmod"), { mode }),
    fchmodSync: (descriptor: number, mode: number) => void Object.assign(fileOf(descriptor).entry, { mode }),
    utimesSync: (path: string, _: Date, time: Date) =>
      void Object.assign(files().get(pathOf(path), "utime"), { mtimeMs: Number(time) }),
    truncateSync: (path: string, size = 0) => files().truncate(files().get(pathOf(path), "open"), size),
    ftruncateSync: (descriptor: number, size = 0) => files().truncate(fileOf(descriptor).entry, size),
    writevSync: (descriptor: number, parts: readonly Uint8Array[], position: Position) =>
      write(descriptor, parts.length === 1 && parts[0] ? parts[0] : Buffer.concat(parts), position),
    statfsSync(path: string) {
      files().get(pathOf(path), "statfs");
      const free = Math.floor(files().freeBytesAt(pathOf(path)) / BLOCK_BYTES);
      return { bsize: BLOCK_BYTES, blocks: CAPACITY_BYTES / BLOCK_BYTES, bavail: free, bfree: free };
    },
    mkdirSync(path: string, options: number | Options = {}): void {
      const { recursive, mode = 0o700 }: Options = typeof options === "number" ? { mode: options } : options;
      if (recursive) files().makeDirectories(pathOf(path));
      else files().create(pathOf(path), true, mode);
    },
    mkdtempSync: (prefix: string) => files().makeDirectories(prefix + thread.process.machine.starts).path,
    rmSync(path: string, options?: Options): void {
      if (!options?.force || files().find(pathOf(path))) files().remove(pathOf(path));
    },
    openSync(path: string, given: string | number = "r", mode = 0o600): number {
      const flags = flagsOf(given);
      const creates = flags & O_CREAT && (flags & O_EXCL || !files().find(pathOf(path)));
      const entry = creates ? files().create(pathOf(path), false, mode) : files().get(pathOf(path), "open");
      if (flags & O_TRUNC) files().truncate(entry, 0);
      open.set(++descriptors, { entry, appends: (flags & O_APPEND) !== 0, position: 0 });
      return descriptors;
    },
    readSync(descriptor: number, target: Uint8Array, ...[offset = 0, length, position]: Position[]): number {
      const file = fileOf(descriptor);
      const part = target.subarray(offset ?? 0).subarray(0, length ?? undefined);
      const count = file.entry.content.current.read(part, position ?? file.position);
      if (typeof position !== "number") file.position += count;
      return count;
    },
    writeSync(descriptor: number, data: Data, ...[offset = 0, length, position]: Position[]): number {
      if (typeof data === "string") return write(descriptor, Buffer.from(data), undefined);
      return write(descriptor, data.subarray(offset ?? 0).subarray(0, length ?? undefined), position);
    },
    readFileSync(path: string | URL, options?: BufferEncoding | Options): Buffer | string {
      const { current } = files().get(pathOf(path), "open").content;
      const bytes = Buffer.alloc(current.size);
      current.read(bytes, 0);
      const encoding = typeof options === "string" ? options : options?.encoding;
      return encoding ? bytes.toString(encoding) : bytes;
    },
    writeFileSync(path: string, data: Data, options?: Options): void {
      const descriptor = calls.openSync(path, options?.flag ?? "w", options?.mode);
      calls.writeSync(descriptor, data);
      if (options?.flush) fsyncSync(descriptor);
      calls.closeSync(descriptor);
    },
  };
  return calls;
}

export function fsModulesOf(thread: Thread) {
  const sync = syncCallsOf(thread);
  const { process } = thread;
  const later = <T>(work: () => T): Promise<T> => thread.later(process.jitter(process.machine.diskMs), work);
  const handleOf = (fd: number) => {
    const close = () => later(() => sync.closeSync(fd));
    const flush = () => later(() => sync.fsyncSync(fd));
    return {
      ...{ fd, close, [Symbol.asyncDispose]: close, sync: flush, datasync: flush },
      stat: () => later(() => sync.fstatSync(fd)),
      writeFile: (data: Data) => later(() => void sync.writeSync(fd, data)),
      write: (data: Data, ...range: Position[]) =>
        later(() => ({ bytesWritten: sync.writeSync(fd, data, ...range) })),
      read: (buffer: Uint8Array, ...range: Position[]) =>
        later(() => ({ buffer, bytesRead: sync.readSync(fd, buffer, ...range) })),
    };
  };
  const promises = {
    ...Object.fromEntries(
      Object.entries(sync).map(([name, call]) => [
        name.replace(/Sync$/, ""),
        (...args: unknown[]) => later(() => Reflect.apply(call, undefined, args)),
      ]),
    ),
    open: (...args: Parameters<typeof sync.openSync>) => later(() => handleOf(sync.openSync(...args))),
  };
  async function* contentOf(path: string): AsyncGenerator<Buffer | string> {
    yield await later(() => sync.readFileSync(path));
  }
  const createWriteStream = (path: string, options?: Options): Writable => {
    const fd = sync.openSync(path, options?.flags ?? "w", options?.mode);
    return new Writable({
      write: (data, _, done) => void later(() => sync.writeSync(fd, data)).then(() => done(), done),
      final: (done) => void later(() => options?.flush && sync.fsyncSync(fd)).then(() => done(), done),
    });
  };
  const createReadStream = (path: string): Readable => Readable.from(contentOf(path), { objectMode: false });
  return { fs: { ...sync, constants, promises, createReadStream, createWriteStream }, promises };
}
