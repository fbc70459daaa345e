import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { runProgram } from "#apps/cli/run-program.ts";
import { until } from "#test/until.ts";

const environment = { PATH: process.env.PATH };

test("the exit code is the child's, or follows the shell's convention after a signal", async () => {
  const run = (script: string) => runProgram(["sh", "-c", script], { environment });
  assert.deepEqual([await run("exit 5"), await run("kill -9 $$")], [5, 137]);
  const missing = runProgram(["no-such-program"], { environment });
  await assert.rejects(missing, { message: /cannot be started/, exitCode: 127 });
  await assert.rejects(runProgram([tmpdir()], { environment }), { exitCode: 126 });
});

for (const [signal, isInForeground] of [
  ["SIGTERM", true],
  ["SIGINT", false],
] as const) {
  test(`${signal} reaches the program, in the ${isInForeground ? "foreground" : "background"}`, async () => {
    const folder = mkdtempSync(join(tmpdir(), "coffer-run-"));
    const ready = join(folder, "ready");
    const script = `trap "exit 3" ${signal.slice(3)}; : > ${ready}; while :; do sleep 0.01; done`;
    const ended = runProgram(["sh", "-c", script], { environment }, () => isInForeground);
    await until("the program listens", () => existsSync(ready) || undefined);
    process.emit(signal, signal);
    assert.equal(await ended, 3);
    rmSync(folder, { recursive: true });
  });
}
