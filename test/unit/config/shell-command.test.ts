import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, test } from "node:test";
import { programDirectory, shellCommand } from "#config/installation.ts";
import { shellWord } from "#lib/base/shell-word.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-shell-"));
after(() => rmSync(folder, { recursive: true, force: true }));
const launcher = join(programDirectory(), "bin/vault");

function link(path: string): string {
  mkdirSync(join(folder, dirname(path)), { recursive: true });
  symlinkSync(launcher, join(folder, path));
  return join(folder, dirname(path));
}

test("in a checkout it is called by its path from there, elsewhere by its whole path", () => {
  assert.equal(shellCommand("vault", { workingDirectory: programDirectory(), searchPath: "" }), "bin/vault");
  assert.equal(shellCommand("vault", { workingDirectory: "/", searchPath: "/bin" }), shellWord(launcher));
});

test("on the search path it is called by its name, but not if another Vault is found first", () => {
  const ours = link("global/bin/vault");
  const theirs = join(folder, "theirs");
  mkdirSync(theirs);
  writeFileSync(join(theirs, "vault"), "#!/bin/sh\n", { mode: 0o755 });
  const called = (searchPath: string) => shellCommand("vault", { workingDirectory: "/", searchPath });
  assert.equal(called(`/nowhere:${ours}:${theirs}`), "vault");
  assert.equal(called(`${theirs}:${ours}`), shellWord(launcher));
});

test("installed in a folder it is called by npx, which may fetch nothing; npm's own search path counts for nothing", () => {
  const searchPath = link("project/node_modules/.bin/vault");
  const workingDirectory = join(folder, "project/deep/below");
  assert.equal(shellCommand("vault", { workingDirectory, searchPath }), "npx --no vault");
});

test("paths are quoted where a shell would read more than the text", () => {
  assert.equal(shellWord("/opt/a-b_c"), "/opt/a-b_c");
  assert.equal(shellWord("/my data/it's"), "'/my data/it'\\''s'");
});
