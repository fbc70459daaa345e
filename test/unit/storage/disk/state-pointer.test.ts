import assert from "node:assert/strict";
import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { test } from "node:test";
import {
  adoptStateDirectory,
  newStateDirectory,
  requireNamedState,
  stateDirectory,
} from "#storage/disk/state-directory.ts";

const aDirectory = () => mkdtempDisposableSync(join(tmpdir(), "coffer-state-pointer-"));

test("the pointer names the state for any spelling of the data directory", () => {
  using data = aDirectory();
  for (const path of [`${data.path}/`, `./${relative(".", data.path)}`]) {
    adoptStateDirectory(path, newStateDirectory(path));
    assert.equal(JSON.parse(readFileSync(join(path, "state.json"), "utf8")).folder, "state-1");
  }
});

test("a truncated name that 0.2.0 stored is found", () => {
  using data = aDirectory();
  for (const name of ["state", "state-1", "state-11"]) mkdirSync(join(data.path, name));
  writeFileSync(join(data.path, "state.json"), '{"format":1,"folder":"ate-1"}');
  assert.equal(stateDirectory(data.path), join(data.path, "state-1"));
});

test("an empty directory does not replace a state whose pointer is lost", () => {
  using data = aDirectory();
  for (const name of ["state", "state-1"]) mkdirSync(join(data.path, name));
  assert.throws(() => requireNamedState(data.path), /rename state-1 /);
});
