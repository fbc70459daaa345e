// Finds an audit log's rotated files.
import { readdirSync, statSync } from "node:fs";
import { basename, dirname, join, parse } from "node:path";
import { startTimeOf } from "./read-lines.ts";

export interface LogFile {
  readonly path: string;
  /** The time of the first entry, or else `modifiedMs`. */
  readonly startMs: number;
  /** No entry is newer. All can be much older, because copying a file resets this time. */
  readonly modifiedMs: number;
  readonly format: "plain" | "gzip" | "unknown";
}

/** Suffixes of rotated files: `audit.log.1`, `audit.log.gz`, `audit.log.2.gz`, `audit.log-20261201.gz`. */
const ROTATED = /^(?:[._-](?:old|\d[\dTZ:+._-]*)(?:\.backup)?(?:\.([a-z]\w{1,3}))?|\.(gz))$/;
const COMPRESSED = /\.(?:t?gz|bz2|xz|zst|zip|lz4|7z)$/;

/** A number after a dot, or a date. `audit-2.log` is more likely the log of another node. */
const INFIX = /^(?:\.\d+|[._-]\d{4}-?\d\d-?\d\d[\dTZ:+._-]*)$/;

/** `.1.gz` for both `audit.log.1.gz` and, as with logrotate's `extension`, `audit.1.log.gz`. */
function suffixOf(entry: string, name: string): string {
  if (entry.startsWith(name)) return entry.slice(name.length);
  const { name: stem, ext } = parse(name);
  const at = entry.indexOf(ext, stem.length);
  const infix = entry.slice(stem.length, at);
  return entry.startsWith(stem) && at >= 0 && INFIX.test(infix) ? infix + entry.slice(at + ext.length) : "";
}

/** The log and its rotated files, newest first. @throws Error when the directory cannot be read */
export function logFiles(path: string): LogFile[] {
  const [folder, name] = [dirname(path), basename(path)];
  const found = readdirSync(folder).flatMap((entry) => {
    const suffix = suffixOf(entry, name);
    return entry === name || suffix !== "" ? (logFileAt(join(folder, entry), suffix) ?? []) : [];
  });
  return found.sort((a, b) => b.startMs - a.startMs);
}

export interface LogPart extends LogFile {
  /** When the device's next file begins. Unless the two overlap, no entry is newer. */
  readonly nextStartMs: number;
}

/** Newest first. Every device counts, because any of them may have been down while another was not. */
export function partsToSearch(devices: readonly (readonly LogFile[])[]): LogPart[] {
  const parts = new Map<string, LogPart>();
  for (const files of devices) {
    let nextStartMs = Number.POSITIVE_INFINITY;
    for (const file of files) {
      const isKnown = file.format !== "unknown";
      // One device's log can have an unknown suffix for another.
      if (isKnown || !parts.has(file.path)) parts.set(file.path, { ...file, nextStartMs });
      if (isKnown) nextStartMs = file.startMs;
    }
  }
  return [...parts.values()].sort((a, b) => b.startMs - a.startMs);
}

function logFileAt(path: string, suffix: string): LogFile | undefined {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!stats?.isFile()) return undefined;
  const format = formatOf(suffix);
  const startMs = startTimeOf(path, format === "gzip");
  // Log collectors keep files such as `audit.log.pos` here.
  if (format === undefined && startMs === undefined && !COMPRESSED.test(suffix)) return undefined;
  return { path, startMs: startMs ?? stats.mtimeMs, modifiedMs: stats.mtimeMs, format: format ?? "unknown" };
}

/** @returns undefined for other names, which may be those of a copy or of another device's log */
function formatOf(suffix: string): LogFile["format"] | undefined {
  if (suffix === "") return "plain";
  const rotated = ROTATED.exec(suffix);
  if (!rotated) return undefined;
  const extension = rotated[1] ?? rotated[2];
  return extension === undefined ? "plain" : extension === "gz" ? "gzip" : "unknown";
}
