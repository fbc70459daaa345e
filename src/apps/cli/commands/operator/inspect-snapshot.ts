// `operator raft snapshot inspect`: summarizes a snapshot file with the fields and columns of Vault's client.
// Only record names are readable; values stay encrypted.
import { createReadStream } from "node:fs";
import { integerFlag, maybeFlag, textFlag } from "#lib/base/flags/flag.ts";
import type { Json, JsonObject } from "#lib/client/json-text.ts";
import { ContentReader } from "#storage/snapshot/content-reader.ts";
import type { ArchiveVisitor } from "#storage/snapshot/read-archive.ts";
import { CONTENT_NAME, recordSize } from "#storage/snapshot/state-content.ts";
import { EntryReader } from "#vault-import/reader/snapshot-entries.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { printData, printValue } from "../../output/print.ts";
import { megabytes, Progress } from "../../output/progress.ts";
import { escapeControls, plainText } from "../../output/text.ts";
import { checkArchive, findFile } from "./snapshot-file.ts";

const DEFAULT_DEPTH = 2;

export const inspect = defineCommand({
  summary: "Inspect and verify a snapshot file",
  usage: "[options] SNAPSHOT_FILE",
  description:
    "Verifies a Coffer or Vault snapshot file without a server. Shows when it was taken, and counts its records by key prefix. Values stay encrypted.",
  examples: [
    ["Inspect a snapshot:", "operator raft snapshot inspect backup.snap"],
    ["Show which mounts are large:", "operator raft snapshot inspect -filter=logical/ -depth=3 backup.snap"],
  ],
  flags: {
    depth: integerFlag(
      "Number of key segments to group records by; 0 means whole keys. The default is 2, or 1 where the table would be too long.",
    ),
    details: maybeFlag("Count the records. The default is true."),
    filter: textFlag("Count only records whose keys begin with this prefix."),
  },
  predict: ["file"],
  async run(call) {
    const path = call.argument(0);
    const { depth = DEFAULT_DEPTH, details = true, filter = "" } = call.flags;
    if (depth < 0) throw new CliError("Depth must be equal to or greater than 0");
    const { size } = await findFile(path, 1);
    const file = createReadStream(path);
    using _progress = new Progress(
      call.terminal,
      () => `Checking the snapshot: ${megabytes(file.bytesRead)} of ${megabytes(size)}`,
    );
    const groups = new RecordGroups({ depth, filter });
    const archive = await checkArchive(file, details ? groups.visitor : {})
      .then((checked) => {
        if (details) groups.end();
        return checked;
      })
      .catch((error: Error) => {
        throw new CliError(`Error checking the snapshot ${path}: ${error.message}`, 1, error);
      });
    const { meta, stateBytes, hasSealedSums } = archive;
    const { ID = "", Size = stateBytes, Index = 0, Term = 0, Version = 0 } = meta;
    const shown: Inspected = { meta: { ID, Size, Index, Term, Version }, groups: groups.sorted() };
    if (call.isHumanReadable) {
      const groups = call.flags.depth === undefined ? condensed(shown.groups) : shown.groups;
      call.terminal.out(tableOf({ ...shown, groups }));
      return;
    }
    // Vault's fields come first, then those of earlier Coffer releases.
    const data = { ...membersOf(shown), ...meta, StateBytes: stateBytes, SealedSums: hasSealedSums };
    if (call.field !== undefined) return await printData(call, data);
    return await printValue(call, data, "fixed");
  },
});

interface Inspected {
  readonly meta: JsonObject;
  readonly groups: RecordGroup[];
}

function membersOf({ meta, groups }: Inspected): JsonObject {
  const { count, bytes } = totalOf(groups);
  const stats = groups.map(({ name, count, bytes }): Json => ({ Name: name, Count: count, Size: bytes }));
  return {
    Meta: meta,
    StatsKV: groups.length === 0 ? null : stats,
    TotalCountKV: count,
    TotalSizeKV: bytes,
  };
}

function totalOf(groups: readonly RecordGroup[]): { count: number; bytes: number } {
  const total = { count: 0, bytes: 0 };
  for (const { count, bytes } of groups) {
    total.count += count;
    total.bytes += bytes;
  }
  return total;
}

/** Columns are six spaces apart, as in Vault's table, and lines begin with a space. */
const BETWEEN = 6;
const RULE = "----";

function tableOf({ meta, groups }: Inspected): string {
  const entries = Object.entries(meta).map(([name, value]) => [name, escapeControls(plainText(value))]);
  const head = aligned(entries);
  if (groups.length === 0) return `${head}\n`;
  const rows = groups.map(({ name, count, bytes }) => [escapeControls(name), String(count), sizeText(bytes)]);
  const body = [["Key Name", "Count", "Size"], [RULE, RULE, RULE], ...rows, [RULE, RULE]];
  const total = ["Total Size", "", sizeText(totalOf(groups).bytes)];
  return `${head}\n\n${aligned([...body, total])}`;
}

function aligned(rows: readonly (readonly string[])[]): string {
  const widthOf = (column: number): number =>
    BETWEEN + Math.max(...rows.map((row) => row[column]?.length ?? 0));
  const widths = [widthOf(0), widthOf(1)];
  const lineOf = (row: readonly string[]): string =>
    row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join("");
  return rows.map((row) => ` ${lineOf(row).trimEnd()}\n`).join("");
}

const UNITS = ["B", "KB", "MB", "GB", "TB"];

/** `0`, `864B`, `3.5KB`. */
function sizeText(bytes: number): string {
  if (bytes === 0) return "0";
  const power = Math.min(UNITS.length - 1, Math.floor(Math.log2(bytes) / 10));
  return `${(bytes / 1024 ** power).toFixed(1).replace(/\.0$/, "")}${UNITS[power]}`;
}

const ROWS_TO_READ = 100;

interface RecordGroup {
  readonly name: string;
  count: number;
  /** Includes names and values. */
  bytes: number;
}

interface Wanted {
  /** The number of name segments to group by; 0: all. */
  readonly depth: number;
  /** Only names with this prefix are counted. */
  readonly filter: string;
}

class RecordGroups {
  readonly #wanted: Wanted;
  readonly #groups = new Map<string, RecordGroup>();
  #reader: EntryReader | ContentReader = new EntryReader();
  #fault: Error | undefined;

  constructor(wanted: Wanted) {
    this.#wanted = wanted;
  }

  readonly visitor: ArchiveVisitor = {
    meta: (text) => {
      // Archives of earlier releases have a different format.
      if (text.includes(`"${CONTENT_NAME}/`)) this.#reader = new ContentReader();
    },
    state: (part) => {
      if (this.#fault) return;
      try {
        for (const { key, value } of this.#reader.take(part)) this.#add(key, value);
      } catch (error) {
        // The checksums, which come last, tell whether the file is damaged.
        this.#fault = error as Error;
      }
    },
  };

  /** @throws ArchiveError when the state is not that of a cluster */
  end(): void {
    if (this.#fault) throw this.#fault;
    this.#reader.end();
  }

  sorted(): RecordGroup[] {
    return largestFirst(this.#groups);
  }

  #add(key: string, value: Uint8Array): void {
    const { depth, filter } = this.#wanted;
    if (!key.startsWith(filter)) return;
    const name = depth === 0 ? key : key.split("/", depth).join("/");
    const group = this.#groups.get(name) ?? { name, count: 0, bytes: 0 };
    group.count++;
    group.bytes += recordSize(key, value);
    this.#groups.set(name, group);
  }
}

/** Groups by the first name segment if the table would be too long to read. */
export function condensed(groups: RecordGroup[]): RecordGroup[] {
  if (groups.length <= ROWS_TO_READ) return groups;
  const fewer = new Map<string, RecordGroup>();
  for (const { name, count, bytes } of groups) {
    const [first = ""] = name.split("/", 1);
    const group = fewer.get(first);
    fewer.set(first, {
      name: first,
      count: count + (group?.count ?? 0),
      bytes: bytes + (group?.bytes ?? 0),
    });
  }
  return largestFirst(fewer);
}

function largestFirst(groups: ReadonlyMap<string, RecordGroup>): RecordGroup[] {
  return [...groups.values()].sort((a, b) => b.count - a.count || (a.name < b.name ? -1 : 1));
}
