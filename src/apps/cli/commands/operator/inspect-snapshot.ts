// `operator raft snapshot inspect`: what a snapshot file holds, with the members and columns of Vault's
// client. Only the names of records are readable; their values stay encrypted.
import { createReadStream } from "node:fs";
import { integerFlag, maybeFlag, textFlag } from "#lib/base/flags/flag.ts";
import type { Json, JsonObject } from "#lib/client/json-text.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { printData, printValue } from "../../output/print.ts";
import { megabytes, Progress } from "../../output/progress.ts";
import { escapeControls, plainText } from "../../output/text.ts";
import { checkArchive, findFile } from "./snapshot-file.ts";
import { condensed, type RecordGroup, RecordGroups } from "./snapshot-records.ts";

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
    // Vault's members come first. The others are those of Coffer's earlier releases.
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
