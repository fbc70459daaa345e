import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

test("the process exits although a file operation hangs", () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), "coffer-exit-"));
  const pipe = join(directory.path, "pipe");
  execFileSync("mkfifo", [pipe]);
  // Opening a pipe without a writer hangs. The I/O threads begin it before the later `stat`.
  const script = `
    import { open, stat } from "node:fs/promises";
    import { exitNow } from ${JSON.stringify(import.meta.resolve("#apps/server/main/process.ts"))};
    open(process.argv[1]);
    await stat(process.argv[1]);
    exitNow(3);`;
  const { status } = spawnSync(process.execPath, ["--input-type=module", "--eval", script, pipe], {
    timeout: 20_000,
    killSignal: "SIGKILL",
  });
  assert.equal(status, 3);
});
