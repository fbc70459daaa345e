import assert from "node:assert/strict";
import {
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { test } from "node:test";
import {
  adoptStateDirectory,
  keepDamagedState,
  newStateDirectory,
  removeOtherStates,
  requireNamedState,
  stateDirectory,
} from "#storage/disk/state-directory.ts";
import { UnknownFormatError } from "#storage/entry-payload.ts";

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

test("a pointer that is newer, ambiguous or outside the data directory is rejected", () => {
  using data = aDirectory();
  for (const name of ["state-1", "state-11"]) mkdirSync(join(data.path, name));
  for (const [format, folder, error] of [
    [2, "state-1", UnknownFormatError],
    [1, "1", /does not name/],
    [1, "../state", /does not name/],
  ] as const) {
    writeFileSync(join(data.path, "state.json"), JSON.stringify({ format, folder }));
    assert.throws(() => stateDirectory(data.path), error);
  }
});

test("cleanup deletes only leftovers, and other states only if the one in use has data", () => {
  using data = aDirectory();
  const kept = ["import-notes", `loaded-${Date.now() + 3_600_000}-a`, "log", "state", "state.damaged"];
  const leftovers = ["import-0123456789abcdef", "loaded-0-a", `daily-${"1".repeat(19)}.snap.part`];
  for (const name of [...kept, ...leftovers, "state-1"]) mkdirSync(join(data.path, name));
  for (const [file, others] of [
    ["LOCK", ["state-1"]],
    ["CURRENT", []],
  ] as const) {
    writeFileSync(join(data.path, "state", file), "");
    removeOtherStates(data.path);
    assert.deepEqual(readdirSync(data.path).sort(), [...kept, ...others].sort());
  }
});

test("an interrupted switch of states leaves the old one in use, and can be repeated", () => {
  using data = aDirectory();
  for (const name of ["state", "state-1"]) mkdirSync(join(data.path, name));
  for (const name of ["state/CURRENT", "state.json.new"]) writeFileSync(join(data.path, name), "{");
  requireNamedState(data.path);
  assert.equal(stateDirectory(data.path), join(data.path, "state"));
  adoptStateDirectory(data.path, join(data.path, "state-1"));
  assert.equal(stateDirectory(data.path), join(data.path, "state-1"));
});

test("only the last damaged state is kept, with the time of its repair, even if it was missing", async () => {
  using data = aDirectory();
  const [state, copy] = [join(data.path, "state"), join(data.path, "state.damaged")];
  mkdirSync(state);
  writeFileSync(join(state, "CURRENT"), "");
  utimesSync(state, 0, 0);
  for (const files of [["CURRENT"], []]) {
    await keepDamagedState(data.path, state);
    assert.deepEqual([readdirSync(data.path), readdirSync(copy)], [["state.damaged"], files]);
    assert.ok(statSync(copy).mtimeMs > 0);
  }
});
