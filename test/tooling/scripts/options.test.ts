// Commands for developers explain their options. A mistyped number of rounds must not pass as a run that found nothing.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { test } from "node:test";

function run(...words: string[]): { status: number | null; stdout: string; stderr: string } {
  return spawnSync(process.execPath, ["--no-warnings", ...words], { encoding: "utf8" });
}

test("--help says how a command is called", () => {
  for (const file of ["scripts/test/chaos.ts", "scripts/test/sim.ts", "bench/beside.ts"]) {
    const { status, stdout, stderr } = run(file, "--help");
    assert.deepEqual([status, stderr], [0, ""], file);
    assert.match(stdout, /npm run [a-z]+ -- .*\[--/, file);
  }
});

test("a number that is none, an unknown option and an unknown name end a command in one line, before anything runs", () => {
  const wrong = [
    ["scripts/test/catch-up.ts", "--mib=ten", /^--mib takes a number from 0 on/],
    ["scripts/test/catch-up.ts", "--mb=10", /^Unknown option '--mb'/],
    ["bench/beside.ts", "--only=kv2 reads", /^--only takes kv2 read, .*; there is no "kv2 reads"/],
  ] as const;
  for (const [file, word, says] of wrong) {
    const { status, stdout, stderr } = run(file, word);
    assert.deepEqual([status, stdout, stderr.trimEnd().split("\n").length], [2, "", 1], `${file} ${word}`);
    assert.match(stderr, says);
  }
});

test("a benchmark rejects an empty program name", () => {
  const { status, stderr } = run("bench/beside.ts", "", "--help");
  assert.equal(status, 2);
  assert.match(stderr, /^an argument is empty/);
});
