// The command of a template.
import assert from "node:assert/strict";
import { test } from "node:test";
import { runCommand } from "#apps/agent/process/run-command.ts";

const YEAR_MS = 365 * 86_400_000;

const command = (words: readonly string[], timeoutMs: number) => ({
  words,
  timeoutMs,
  killSignal: "SIGTERM" as const,
  killAfterMs: YEAR_MS,
  environment: { isPristine: false, allowed: [], denied: [], custom: [] },
});
const server = { address: "http://127.0.0.1:1", tls: {} };

test("a command may run for longer than a timer can wait", async () => {
  await runCommand(command(["sh", "-c", "sleep 0.1"], YEAR_MS), server);
});

test("a command that runs for too long is stopped", async () => {
  await assert.rejects(runCommand(command(["sleep", "30"], 1), server), /sleep was stopped: it took longer/);
});

test("a command with a timeout of 0 is not monitored", async () => {
  await runCommand(command(["false"], 0), server);
});

test("a command with a timeout of 0 that cannot start is reported", async () => {
  await assert.rejects(runCommand(command(["/nonexistent"], 0), server), /ENOENT/);
});
