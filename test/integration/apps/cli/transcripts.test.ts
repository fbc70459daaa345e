import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { after, test } from "node:test";
import { startServer } from "#test/server-for-tests.ts";
import { assertMatches, parseTranscript, replay, Shell } from "./transcript.ts";

const here = import.meta.dirname;
const server = await startServer();
after(() => server[Symbol.asyncDispose]());

const files = globSync(join(here, "transcripts/*.txt")).sort();
assert.ok(files.length > 0, "no transcripts were found");

for (const file of files) {
  test(`session ${basename(file, ".txt")}`, async (t) => {
    const directory = await mkdtemp(join(tmpdir(), "coffer-session-"));
    t.after(() => rm(directory, { recursive: true }));
    await using shell = new Shell(directory, {
      PATH: `${join(here, "../../../../bin")}:${process.env.PATH}`,
      HOME: directory,
      VAULT_ADDR: server.address,
      VAULT_TOKEN: server.rootToken,
    });
    await replay(shell, readFileSync(file, "utf8"), basename(file));
  });
}

test("a transcript is read as commands, outputs and exit codes", () => {
  const steps = parseTranscript("# remark\n$ a\nout\n\nmore\n! err\n? 2\n\n$ b\n> c\n");
  assert.deepEqual(steps, [
    { line: 2, command: "a", stdout: "out\n\nmore", stderr: "err", code: 2 },
    { line: 9, command: "b\nc", stdout: "", stderr: "", code: 0 },
  ]);
});

test("placeholders match what varies and nothing else", () => {
  assertMatches("at 2026-01-02T03:04:05.678Z", "at <time>", "");
  assertMatches("a 42 b", "a <number> b", "");
  assert.throws(() => assertMatches("a x b", "a <number> b", ""));
  assert.throws(() => assertMatches("a.b", "a+b", ""));
});
