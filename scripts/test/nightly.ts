// `npm run nightly [-- stage ...]`: runs everything that CI does not, continues after a failure, and prints a table.
//
//   --list         lists the stages
//   --resume       runs only the stages that have not passed with these sources
//   --minutes 120  stops a stage after this time
import { execFileSync } from "node:child_process";
import { homedir } from "node:os";
import { sha256 } from "#lib/crypto/sha256.ts";
import { leave } from "#test/command/leave.ts";
import { readOptions } from "#test/command/read-options.ts";
import { nightlyStages } from "./nightly-stages.ts";
import { describeSkips } from "./results.ts";
import { runStages, type StageResult } from "./stages.ts";

const names: string[] = [];
const options = readOptions({ list: false, resume: false, minutes: 120 }, names);
const { list, resume, minutes } = options;
// `.ci/install` puts Go there.
process.env.PATH += `:${homedir()}/.cache/coffer-tests/go/bin`;
const all = nightlyStages();
const unknown = names.find((name) => !all.some((stage) => stage.name === name));
if (unknown) leave(2, `unknown stage "${unknown}"; --list shows the stages`);
const stages = all.filter(({ name }) => names.length === 0 || names.includes(name));
if (list) leave(0, stages.map(({ name, command }) => name.padEnd(21) + command).join("\n"));

const interrupt = new AbortController();
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => interrupt.abort());
const folder = `.cache/nightly/${sourceVersion()}`;
console.log(`${stages.length} stage(s), with logs in ${folder}`);

const startedAt = performance.now();
const results: StageResult[] = [];
const limitMs = Math.ceil(minutes * 60_000);
const run = { folder, resume, limitMs, interrupt: interrupt.signal };
for await (const result of runStages(stages, run))
  console.log(`${results.push(result)}/${stages.length} ${result.name}: ${result.outcome}`);

console.log(`\n${"Stage".padEnd(21)}${"Result".padEnd(12)}Minutes  Skipped tests`);
for (const { name, outcome, seconds, detail, skippedTests } of results) {
  const note = outcome === "passed" ? "" : `  ${detail.replaceAll("\n", "; ")}`;
  const figures = (seconds / 60).toFixed(1).padStart(7) + String(skippedTests.length).padStart(15);
  console.log(name.padEnd(21) + outcome.padEnd(12) + figures + note);
}
console.log(`The run took ${Math.round((performance.now() - startedAt) / 60_000)} min.`);
for (const line of describeSkips(results.flatMap(({ skippedTests }) => skippedTests))) console.log(line);
// A skipped stage makes the run incomplete.
if (results.filter(({ outcome }) => outcome === "passed").length < stages.length) process.exitCode = 1;

/** Ignores Markdown, so that editing the manual does not discard the results of an interrupted run. */
function sourceVersion(): string {
  const git = (...args: string[]): string =>
    execFileSync("git", args, { encoding: "utf8", maxBuffer: 2 ** 28 });
  const changes = git("diff", "HEAD", "--", ":!*.md");
  return git("rev-parse", "--short", "HEAD").trim() + (changes && `-${sha256(changes).toHex().slice(0, 8)}`);
}
