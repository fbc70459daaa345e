// Without the Node.js that npm installs, `scripts/node` runs the system's.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

function runWith(major: number) {
  using root = mkdtempDisposableSync(join(tmpdir(), "coffer-system-node-"));
  const launcher = join(root.path, "scripts/node");
  cpSync(join(import.meta.dirname, "../../../scripts/node"), launcher);
  const fake = `#!/bin/sh\nif [ "$1" = -p ]; then echo ${major}; else echo ran; fi\n`;
  writeFileSync(join(root.path, "node"), fake, { mode: 0o755 });
  const env = { PATH: `${root.path}:${process.env.PATH}` };
  const { stdout, stderr } = spawnSync(launcher, { env, encoding: "utf8" });
  return { stdout, stderr };
}

test("the tested major version runs silently", () => {
  assert.deepEqual(runWith(26), { stdout: "ran\n", stderr: "" });
});

test("a later major version runs, with a warning", () => {
  const { stdout, stderr } = runWith(27);
  assert.equal(stdout, "ran\n");
  assert.match(stderr, /is Node 27, but Coffer was tested only with Node 26/);
});
