// deploy/docker/build on a host that cannot compile for Linux, such as a Mac. It needs Debian's packages.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempDisposableSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { makeBase } from "#test/containers/test-image.ts";

const IMAGE = "coffer:compiled-in-docker";

test("without a working compiler on the host, the image still verifies reads", { timeout: 900_000 }, () => {
  using programs = mkdtempDisposableSync(join(tmpdir(), "coffer-compiler-"));
  symlinkSync("/usr/bin/false", join(programs.path, "g++"));
  const base = makeBase("coffer-base:apt", "usr-is-merged,apt", process.env);
  const env = { ...process.env, BASE: base, PATH: `${programs.path}:${process.env.PATH}` };
  execFileSync("deploy/docker/build", [IMAGE], { env, stdio: "pipe" });

  const check = (...flags: string[]): Buffer =>
    execFileSync(
      "docker",
      ["run", "--rm", "--entrypoint=node", ...flags, IMAGE, "/opt/coffer/deploy/docker/require-binding.ts"],
      { stdio: "pipe" },
    );
  assert.doesNotThrow(() => check());
  assert.throws(() => check("--tmpfs=/opt/coffer/native"), /binding is not installed/);
});
