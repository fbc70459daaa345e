// The tables of a LevelDB directory, as its manifest lists them: a crash may leave half-written files.
import { join } from "node:path";
import { concatBytes } from "#lib/base/bytes.ts";
import type { Disk, DiskFile } from "../disk/disk.ts";
import { hasChecksum, VarintReader } from "./table-bytes.ts";
import { type KeyVersion, keyVersionOf } from "./table-format.ts";

// The manifest is a log of edits (LevelDB's doc/log_format.md, db/version_edit.cc).
const BLOCK_BYTES = 32_768;
const HEADER_BYTES = 7;
const FULL = 1;
const LAST = 4;

const COMPARATOR = 1;
const LOG_NUMBER = 2;
const COMPACT_POINTER = 5;
const DELETED_FILE = 6;
const NEW_FILE = 7;

export interface LiveTable {
  readonly path: string;
  /** Files are numbered in the order of their creation. */
  readonly number: number;
  readonly level: number;
  readonly first: KeyVersion;
  readonly last: KeyVersion;
}

interface Tables {
  readonly tables: readonly LiveTable[];
  /** A manifest that lost its last edits names a log or a table that LevelDB has deleted. */
  readonly log?: string;
  readonly isComplete: boolean;
  /** The manifest or the file that names it, if it is missing or corrupt. */
  readonly damagedFile: string | undefined;
}

/** `undefined`: the file that names the manifest is missing. */
export function manifestName(disk: Disk, directory: string): string | undefined {
  const current = join(directory, "CURRENT");
  if (!disk.exists(current)) return undefined;
  // A corrupt file may not be valid UTF-8.
  return new TextDecoder().decode(contentOf(disk, current, fileReader())).trim();
}

export function tablesOf(disk: Disk, directory: string): Tables {
  const name = manifestName(disk, directory);
  if (name === undefined || !/^MANIFEST-\d+$/.test(name))
    return { tables: [], isComplete: name === undefined, damagedFile: join(directory, "CURRENT") };
  const manifest = join(directory, name);
  if (!disk.exists(manifest)) return { tables: [], isComplete: false, damagedFile: manifest };
  const { tables, log = 0, manifest: condition } = liveTables(contentOf(disk, manifest, fileReader()));
  const stemOf = (number: number): string => join(directory, String(number).padStart(6, "0"));
  return {
    tables: [...tables.values()].map((table) => ({ ...table, path: `${stemOf(table.number)}.ldb` })),
    log: `${stemOf(log)}.log`,
    isComplete: condition === "complete",
    damagedFile: condition === "corrupt" ? manifest : undefined,
  };
}

interface LiveFiles {
  readonly tables: Map<number, Omit<LiveTable, "path">>;
  /** Number of the oldest log whose writes are not in a table yet. */
  log?: number;
}

interface LiveTables extends LiveFiles {
  readonly manifest: ManifestCondition;
}

/** LevelDB ignores a truncated last edit, and then shows an older state. It may also still be writing it. */
type ManifestCondition = "complete" | "truncated" | "corrupt";

/** For a damaged manifest, which LevelDB does not open, returns the tables before the damage. */
function liveTables(manifest: Uint8Array): LiveTables {
  const live: LiveFiles = { tables: new Map() };
  const edits = editsOf(manifest);
  let next = edits.next();
  for (; !next.done; next = edits.next()) applyEdit(live, new VarintReader(next.value));
  // LevelDB uses a manifest only after the edit that names its log is durable.
  return { ...live, manifest: live.log === undefined ? "corrupt" : next.value };
}

function* editsOf(manifest: Uint8Array): Generator<Uint8Array, ManifestCondition> {
  let edit: Uint8Array[] = [];
  let at = 0;
  while (at + HEADER_BYTES <= manifest.length) {
    const left = BLOCK_BYTES - (at % BLOCK_BYTES);
    if (left < HEADER_BYTES) {
      at += left;
      continue;
    }
    const end = at + HEADER_BYTES + ((manifest[at + 4] ?? 0) | ((manifest[at + 5] ?? 0) << 8));
    if (end - at > left) return "corrupt";
    if (end > manifest.length) return "truncated";
    if (!hasChecksum(manifest, at, [at + 6, end])) return "corrupt";
    edit.push(manifest.subarray(at + HEADER_BYTES, end));
    const kind = manifest[at + 6];
    at = end;
    if (kind !== FULL && kind !== LAST) continue;
    yield concatBytes(...edit);
    edit = [];
  }
  return at === manifest.length && edit.length === 0 ? "complete" : "truncated";
}

function applyEdit(live: LiveFiles, edit: VarintReader): void {
  while (!edit.isAtEnd) {
    const field = edit.integer();
    if (field === COMPARATOR) {
      edit.skipString();
      continue;
    }
    // A level, a file's number or a sequence number.
    const number = edit.integer();
    if (field === LOG_NUMBER) live.log = number;
    else if (field === COMPACT_POINTER) edit.skipString();
    else if (field === DELETED_FILE) live.tables.delete(edit.integer());
    else if (field === NEW_FILE) {
      const file = edit.integer();
      edit.integer(); // its size
      const [first, last] = [keyVersionOf(edit.text()), keyVersionOf(edit.text())];
      live.tables.set(file, { number: file, level: number, first, last });
    }
  }
}

type FileReader = (file: DiskFile) => Uint8Array;

/** Reads whole files, reusing one buffer. */
export function fileReader(): FileReader {
  let memory = new Uint8Array(0);
  return (file) => {
    const bytes = file.size();
    if (bytes > memory.length) memory = new Uint8Array(bytes);
    return memory.subarray(0, file.read(memory.subarray(0, bytes), 0));
  };
}

export function contentOf(disk: Disk, path: string, read: FileReader): Uint8Array {
  const file = disk.open(path, "read");
  try {
    return read(file);
  } finally {
    file.close();
  }
}
