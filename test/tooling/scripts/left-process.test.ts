// A server that a failed test leaves behind: it would keep `npm test` from ever ending.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { until } from "#test/until.ts";

const PRINTING_PROCESS = join(import.meta.dirname, "../../support/server/printing-process.ts");

test("a test that leaks a child process still exits, and kills it", {
  skip: process.platform !== "linux" && "needs /proc",
}, async () => {
  for (const options of ["{}", "{ isGroup: true }"]) {
    const script = `import { PrintingProcess } from "${PRINTING_PROCESS}";
      console.log(new PrintingProcess("sleep", ["600"], ${options}).pid);`;
    const words = ["--no-warnings", "--input-type=module", "-e", script];
    const { status, stdout } = spawnSync(process.execPath, words, { encoding: "utf8", timeout: 60_000 });
    assert.equal(status, 0);
    await until("the program's end", () => !isRunning(stdout.trim()) || undefined);
  }
});

/** Who has ended has no command line any more, even if nobody has asked how it ended. */
function isRunning(pid: string): boolean {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8") !== "";
  } catch {
    return false;
  }
}
