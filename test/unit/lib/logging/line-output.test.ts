// The log's reader, such as a container engine, may fall behind or stop.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { test } from "node:test";

const PROGRAM = join(import.meta.dirname, "stage/flooding-program.ts");
const LINES = 20_000;

function flood() {
  const program = spawn(process.execPath, ["--no-warnings", PROGRAM, String(LINES)]);
  return { program, done: once(program.stdout, "data") };
}

test("no line of a flood is lost or torn", async () => {
  const { program } = flood();
  program.stdin.end("go on");
  const lines = (await text(program.stderr)).trimEnd().split("\n");
  const numbers = lines.map((line) => Number(/flood: line (\d+)\.$/.exec(line)?.[1]));
  assert.deepEqual(numbers.slice(0, LINES), [...Array(LINES).keys()]);
});

test("a reader that has stopped does not stop the program, and finds later what it has missed", async () => {
  const { program, done } = flood();
  await done;
  const log = text(program.stderr);
  await once(program.stderr, "readable");
  program.stdin.end("go on");
  assert.match(
    await log,
    /log lines were dropped: standard error was not being read: lines=\d+\n.*the last one\n$/,
  );
});
