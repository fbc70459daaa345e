import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { type ChildProcess, spawnNode, spawnProgram } from "#lib/process/spawn-child.ts";
import { LevelStore } from "#storage/level/level-store.ts";

const onLinux = { skip: process.platform !== "linux" };
const LIST = ["-l", "/proc/self/fd/"];

function outputOf({ stdout }: ChildProcess): Promise<string> {
  assert.ok(stdout);
  return text(stdout);
}

function start(path: string, args: string[], env: Record<string, string> = {}): ChildProcess {
  return spawnProgram(path, args, { env, cwd: "/", stdio: ["ignore", "pipe", "inherit"] });
}

/** The state files in a child's listing of its descriptors. A flush opens more files during the spawn. */
async function stateFilesOf(startChild: () => ChildProcess): Promise<string[]> {
  using directory = mkdtempDisposableSync(join(tmpdir(), "coffer-spawn-"));
  await using store = await LevelStore.open({
    directory: directory.path,
    cacheBytes: 1024,
    mustExist: false,
  });
  await store.write([{ key: "key", value: new Uint8Array(1_000_000) }]);
  const [, listing] = await Promise.all([store.flush(), outputOf(startChild())]);
  assert.match(listing, / 1 -> /);
  return listing.split("\n").filter((line) => line.includes(directory.path));
}

test("a plain spawn leaks LevelDB's files", onLinux, async () => {
  assert.notDeepEqual(await stateFilesOf(() => spawn("/bin/ls", LIST)), []);
});

test("a program inherits no state file", onLinux, async () => {
  assert.deepEqual(await stateFilesOf(() => start("/bin/ls", LIST)), []);
});

test("a Node process inherits no state file", onLinux, async () => {
  const list =
    'child_process.execFileSync("/bin/ls", ["-l", "/proc/" + process.pid + "/fd/"], { stdio: "inherit" })';
  assert.deepEqual(await stateFilesOf(() => spawnNode(["--eval", list], { env: {} })), []);
});

test("the environment reaches the program unchanged, and does not affect the launcher", async () => {
  const env = { NODE_OPTIONS: "--require=/missing", "a.b": "c=d ü" };
  assert.equal(
    await outputOf(start("/usr/bin/env", [], env)),
    "NODE_OPTIONS=--require=/missing\na.b=c=d ü\n",
  );
});

test("a program has the child's process ID and its own arguments", async () => {
  const child = start("/bin/sh", ["-c", 'printf "%s|" $$ "$@"', "sh", "--version", "", "--", "a b"]);
  assert.equal(await outputOf(child), `${child.pid}|--version||--|a b|`);
});

test("a program's signals are as after a plain spawn", onLinux, async () => {
  const args = ["-E", "^Sig(Blk|Ign)", "/proc/self/status"];
  assert.equal(await outputOf(start("/bin/grep", args)), await outputOf(spawn("/bin/grep", args)));
});
