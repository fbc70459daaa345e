// Runs `policy test` in this process, on a temporary directory.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { Report } from "#apps/policy-test/report.ts";
import { type CommandRun, runCommand } from "#test/run-command.ts";

export type Files = Readonly<Record<string, string | Uint8Array>>;

/** Replays the files named `audit*`. The output has relative file names. */
export async function runPolicyTest(files: Files, ...flags: string[]): Promise<CommandRun> {
  const directory = mkdtempSync(join(tmpdir(), "coffer-policy-test-"));
  try {
    for (const [name, content] of Object.entries(files)) {
      mkdirSync(dirname(join(directory, name)), { recursive: true });
      writeFileSync(join(directory, name), content);
    }
    if (Object.keys(files).some((name) => name.startsWith("audit")))
      flags.push(`-audit-log=${directory}/audit*`);
    const run = await runCommand(["policy", "test", ...flags, directory]);
    return { ...run, stdout: run.stdout.replaceAll(`${directory}/`, "") };
  } finally {
    rmSync(directory, { recursive: true });
  }
}

export async function policyReport(files: Files): Promise<Report> {
  const { stdout, stderr } = await runPolicyTest(files, "-format=json");
  if (stdout === "") throw new Error(stderr);
  return JSON.parse(stdout);
}

/** Such as `now_denied read kv/a`. */
export function findingsOf({ replay, errors }: Report): string[] {
  if (!replay || errors.length > 0) throw new Error(JSON.stringify(errors));
  return Object.entries(replay.findings).flatMap(([kind, { groups }]) =>
    groups.map(({ operation, path }) => `${kind} ${operation} ${path}`),
  );
}
