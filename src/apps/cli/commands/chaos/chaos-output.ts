// The output of `chaos`: progress on stderr, the report on stdout, and the report files.
import { accessSync, constants, existsSync, statSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import type { Call as RecordedCall } from "#apps/chaos/history/run-history.ts";
import { htmlReport } from "#apps/chaos/report/html-report.ts";
import { headlineOf, type Report } from "#apps/chaos/report/report.ts";
import { tablesOf } from "#apps/chaos/report/report-tables.ts";
import { parseJson } from "#lib/client/json-text.ts";
import { CliError } from "../../cli-error.ts";
import { printValue } from "../../output/print.ts";
import { table } from "../../output/table.ts";
import { escapeControls } from "../../output/text.ts";
import type { ChaosCall } from "./chaos-settings.ts";

/** Replaces the live progress line, which the next refresh draws again. */
export function sayProgress({ terminal }: ChaosCall, line: string): void {
  terminal.err(`${terminal.stderrIsTty ? "\r\x1b[K" : ""}${escapeControls(line)}\n`);
}

/** Called before the run, so that a mistyped path does not waste it. @throws CliError */
export function checkFiles({ flags }: ChaosCall): void {
  if (flags.report && flags.history && resolve(flags.report) === resolve(flags.history))
    throw new CliError("-report and -history must be different files");
  for (const name of ["report", "history"] as const) {
    const path = flags[name];
    if (path === undefined) continue;
    try {
      if (path === "" || statSync(path, { throwIfNoEntry: false })?.isDirectory())
        throw new Error("expected a file");
      accessSync(existsSync(path) ? path : dirname(path), constants.W_OK);
    } catch (error) {
      throw new CliError(`-${name}: cannot write ${JSON.stringify(path)}: ${(error as Error).message}`);
    }
  }
}

export async function printReport(call: ChaosCall, report: Report): Promise<void> {
  const { terminal } = call;
  // The round trip drops undefined fields.
  if (call.format !== "table") return await printValue(call, parseJson(JSON.stringify(report, snakeCased)));
  const styleName = (text: string): string => terminal.styled(text, "heading", "out");
  for (const rows of tablesOf(report))
    terminal.out(`\n${table(rows, { width: terminal.columns, styleName })}`);
  const { summary } = report;
  const headline = headlineOf(report);
  const heading = terminal.styled(
    headline.toUpperCase(),
    headline === "passed" ? "heading" : "problem",
    "out",
  );
  call.say(`\n${heading}\n${escapeControls(summary.join("\n"))}`);
}

export async function writeFiles(
  { flags }: ChaosCall,
  report: Report,
  calls: readonly RecordedCall[],
): Promise<void> {
  if (flags.report !== undefined) await writeFile(flags.report, htmlReport(report, calls));
  if (flags.history === undefined) return;
  await writeFile(
    flags.history,
    Iterator.from(calls).map((call) => `${JSON.stringify(call, snakeCased)}\n`),
  );
}

/** Field names as in the HTTP API. */
function snakeCased(_key: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  const rename = (name: string): string =>
    name.replace(/[A-Z]| /g, (char) => `_${char.trim().toLowerCase()}`);
  return Object.fromEntries(Object.entries(value).map(([name, member]) => [rename(name), member]));
}
