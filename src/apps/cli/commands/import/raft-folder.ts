// Reads the data directory of a stopped server with Raft storage: a database and a log. A killed server has
// its last writes only in the log and replays them at startup, so this reader does the same.
import { access, readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { Message } from "#sdk/vault-format/message.ts";
import type { VaultEntry } from "#vault-import/reader/snapshot-entries.ts";
import { BoltFile } from "./bolt-file.ts";

export const RAFT_DATABASE = "vault.db";

/** Values by key; `undefined`: deleted. */
type Writes = ReadonlyMap<string, Uint8Array | undefined>;

/** @throws Error for an unsupported log entry */
export async function* raftEntries(folder: string): AsyncGenerator<VaultEntry> {
  const holder = await processLocking(join(folder, RAFT_DATABASE));
  if (holder !== undefined)
    throw new Error(
      `the old server is still running (process ${holder}), and its last writes would be missing: stop it first, or import a snapshot (vault operator raft snapshot save)`,
    );
  const late = await writesNotApplied(folder);
  await using database = await BoltFile.open(join(folder, RAFT_DATABASE));
  for await (const [key, value] of database.bucket("data")) {
    const name = key.toString();
    if (!late.has(name)) yield { key: name, value };
  }
  for (const [key, value] of late) if (value) yield { key, value };
}

/** Writes that are only in the log. */
async function writesNotApplied(folder: string): Promise<Writes> {
  const writes = new Map<string, Uint8Array | undefined>();
  const applied = (await hasLog(folder)) ? await appliedIndex(folder) : undefined;
  if (applied === undefined) return writes;
  await using log = await BoltFile.open(logPath(folder));
  for await (const [index, entry] of log.bucket("logs")) {
    if (index.readBigUInt64BE() <= applied) continue;
    for (const operation of operationsIn(entry)) {
      const [kind, key] = [operation.number(1), operation.text(3)];
      if (kind === PUT) writes.set(key, operation.bytes(4));
      else if (kind === DELETE) writes.set(key, undefined);
    }
  }
  return writes;
}

const DELETE = 1;
const PUT = 2;
/** MessagePack fields of an entry: `Data`, empty `Extensions`, and `Type` 0 for a write. */
const DATA = Buffer.from([0xa4, ...Buffer.from("Data")]);
const WHOLE = Buffer.from([0xaa, ...Buffer.from("Extensions"), 0xc0]);
const WRITE = Buffer.from([0xa4, ...Buffer.from("Type"), 0]);

function operationsIn(entry: Buffer): Message[] {
  const start = entry.indexOf(DATA) + DATA.length;
  const { from, to } = start < DATA.length ? { from: 0, to: 0 } : bytesAt(entry, start);
  const rest = entry.subarray(to);
  // Skips leader and membership changes.
  if (!rest.includes(WRITE)) return [];
  if (!rest.includes(WHOLE))
    throw new Error(
      "the log of the old server has a large write that is not in its database yet: start the server once more, stop it, and import again",
    );
  return new Message(entry.subarray(from, to)).messages(1);
}

/** Reads old and new bin and str formats (https://github.com/msgpack/msgpack/blob/master/spec.md). */
function bytesAt(entry: Buffer, at: number): { from: number; to: number } {
  const type = entry[at] ?? 0;
  const found = (width: number, length: number) => ({ from: at + 1 + width, to: at + 1 + width + length });
  if (type >= 0xa0 && type <= 0xbf) return found(0, type & 31);
  if (type === 0xd9 || type === 0xc4) return found(1, entry.readUInt8(at + 1));
  if (type === 0xda || type === 0xc5) return found(2, entry.readUInt16BE(at + 1));
  if (type === 0xdb || type === 0xc6) return found(4, entry.readUInt32BE(at + 1));
  return found(0, 0);
}

/** The index of the last write that `raftEntries` includes. */
export async function lastIndex(folder: string): Promise<number | undefined> {
  let last = await appliedIndex(folder);
  if (last === undefined) return undefined;
  if (!(await hasLog(folder))) return Number(last);
  await using log = await BoltFile.open(logPath(folder));
  for await (const [key] of log.bucket("logs"))
    if (key.readBigUInt64BE() > last) last = key.readBigUInt64BE();
  return Number(last);
}

function logPath(folder: string): string {
  return join(folder, "raft", "raft.db");
}

function hasLog(folder: string): Promise<boolean> {
  return access(logPath(folder)).then(
    () => true,
    (error: NodeJS.ErrnoException) => {
      // An unreadable log may hold the last writes.
      if (error.code !== "ENOENT") throw error;
      return false;
    },
  );
}

async function appliedIndex(folder: string): Promise<bigint | undefined> {
  await using database = await BoltFile.open(join(folder, RAFT_DATABASE));
  for await (const [key, value] of database.bucket("config"))
    if (key.toString() === "latest_indexes") return BigInt(new Message(value).number(2));
  return undefined;
}

/** Type, mode, access, process, device and inode (proc_locks(5)). */
const LOCK = /: FLOCK +\S+ +WRITE +(\d+) +([\da-f]+):([\da-f]+):(\d+) /g;

/** @returns its process id; `undefined`: none, or unknown */
async function processLocking(path: string): Promise<number | undefined> {
  const locks = await readFile("/proc/locks", "utf8").catch(() => "");
  const { dev, ino } = await stat(path, { bigint: true });
  // As in gnu_dev_major and gnu_dev_minor of the C library.
  const major = ((dev >> 8n) & 0xfffn) | ((dev >> 32n) & ~0xfffn);
  const minor = (dev & 0xffn) | ((dev >> 12n) & ~0xffn);
  const wanted = `${major}:${minor}:${ino}`;
  for (const [, holder, high, low, inode] of locks.matchAll(LOCK))
    if (`${Number(`0x${high}`)}:${Number(`0x${low}`)}:${inode}` === wanted) return Number(holder);
  return undefined;
}
