// Collects the results of several runs of Node's test runner, and summarizes them.
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

export interface Results {
  passed: number;
  readonly failed: string[];
  readonly skipped: { readonly file: string; readonly reason: string }[];
}

export const REPORTER = join(import.meta.dirname, "reporter.ts");

export function appendResults(file: string, results: Results): void {
  appendFileSync(file, `${JSON.stringify(results)}\n`);
}

export function readResults(file: string): Results {
  const lines = existsSync(file) ? readFileSync(file, "utf8").split("\n").filter(Boolean) : [];
  const runs = lines.map((line) => JSON.parse(line) as Results);
  return {
    passed: runs.reduce((sum, { passed }) => sum + passed, 0),
    failed: runs.flatMap(({ failed }) => failed),
    skipped: runs.flatMap(({ skipped }) => skipped),
  };
}

/** One line for each reason. */
export function describeSkips(skipped: Results["skipped"]): string[] {
  return Array.from(
    Map.groupBy(skipped, ({ reason }) => reason),
    ([reason, tests]) => {
      const [first, ...others] = new Set(tests.map(({ file }) => file));
      return `Skipped ${tests.length}: ${reason} (${first}${others.length > 0 ? ` and ${others.length} more` : ""})`;
    },
  );
}

export function summarize({ passed, failed, skipped }: Results): string {
  return [
    ...describeSkips(skipped),
    ...failed.map((test) => `Failed: ${test}`),
    `${passed} passed, ${failed.length} failed, ${skipped.length} skipped`,
  ].join("\n");
}

// CI prints the totals of all its stages.
if (import.meta.main) console.log(summarize(readResults(process.argv[2] ?? "")));
