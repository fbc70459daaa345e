import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { WorkDirectory } from "#apps/chaos/local/work-directory.ts";

test("a local run deletes a crashed run's directory, but not a running run's, kept logs or a copy", async () => {
  using parent = mkdtempDisposableSync(join(tmpdir(), "coffer-work-"));
  // The lock excludes only other processes.
  const script = `const { WorkDirectory } = await import(process.argv[1]);
globalThis.held = await WorkDirectory.create(process.argv[2]);
process.send(held.path);
process.on("disconnect", () => process.exit());`;
  const module = import.meta.resolve("#apps/chaos/local/work-directory.ts");
  using other = spawn(process.execPath, ["-e", script, module, parent.path], {
    stdio: ["ignore", "ignore", "ignore", "ipc"],
  });
  const [running] = await once(other, "message");
  const kept = await WorkDirectory.create(parent.path);
  kept.keep();
  await kept[Symbol.asyncDispose]();
  const crashed = join(parent.path, "coffer-chaos-local-crashed");
  const copy = join(parent.path, "coffer-chaos-local-copy");
  for (const path of [crashed, copy]) {
    mkdirSync(path);
    writeFileSync(join(path, "delete-when-unlocked"), crashed);
  }
  await using _next = await WorkDirectory.create(parent.path);
  assert.deepEqual([crashed, running, kept.path, copy].map(existsSync), [false, true, true, true]);
});
