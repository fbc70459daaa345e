// Without a bundled Node.js, `bin/coffer` runs the system's.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

function runWith(version: string) {
  using root = mkdtempDisposableSync(join(tmpdir(), "coffer-system-node-"));
  const launcher = join(root.path, "bin/coffer");
  cpSync(join(import.meta.dirname, "../../../bin/coffer"), launcher);
  mkdirSync(join(root.path, "dist"));
  writeFileSync(join(root.path, "dist/main.js"), "");
  const fake = `#!/bin/sh\nif [ "$1" = --version ]; then echo ${version}; else echo ran; fi\n`;
  writeFileSync(join(root.path, "node"), fake, { mode: 0o755 });
  const env = { PATH: `${root.path}:${process.env.PATH}` };
  const { status, stdout, stderr } = spawnSync(launcher, { env, encoding: "utf8" });
  return { status, stdout, stderr };
}

for (const version of ["v26.15.0", "v26.20.1"])
  test(`Node.js ${version} runs silently`, () => {
    assert.deepEqual(runWith(version), { status: 0, stdout: "ran\n", stderr: "" });
  });

test("a later major version runs, with a warning", () => {
  const { stdout, stderr } = runWith("v27.0.0");
  assert.equal(stdout, "ran\n");
  assert.match(stderr, /found Node\.js v27\.0\.0, but Coffer was tested only with Node\.js 26/);
});

for (const version of ["v26.14.9", "v26.2.0", "v8.17.0", ""])
  test(`the launcher rejects Node.js ${version || "that is missing"}`, () => {
    const { status, stdout, stderr } = runWith(version);
    assert.deepEqual([status, stdout], [1, ""]);
    assert.ok(stderr.includes(`requires Node.js 26.15 or later, but found ${version || "none"}`), stderr);
  });
