// `npm run nightly [-- stage ...]`: runs everything that CI does not, continues after a failure, and prints a table.
//
//   --list         lists the stages
//   --resume       runs only the stages that have not passed with these sources
//   --minutes 120  stops a stage after this time
import { execFileSync, spawnSync } from "node:child_process";
import { homedir } from "node:os";
import { sha256 } from "#lib/crypto/sha256.ts";
import { leave } from "#test/command/leave.ts";
import { readOptions } from "#test/command/read-options.ts";
import { missingExternalData } from "#test/external-data.ts";
import { missingForCluster } from "#test/kubernetes/node/whole-cluster.ts";
import { describeSkips } from "./results.ts";
import { runStages, type Stage, type StageResult } from "./stages.ts";

const STAGES: readonly Stage[] = [
  { name: "files", command: "npm test -- --nightly" },
  {
    name: "external-data",
    command:
      "npm test -- core/traces core/purity injector/charts recorded-reviews compatibility/templates compatibility/terraform",
    missing: missingExternalData(),
  },
  { name: "released-tests", command: "npm test -- --released", missing: missingExternalData() },
  { name: "chaos", command: "npm run chaos -- --minutes 15" },
  { name: "chaos-released", command: "npm run chaos -- --minutes 5 --released" },
  { name: "chaos-peer", command: "npm run chaos -- --minutes 10 --peer" },
  { name: "chaos-postgresql", command: "npm run chaos -- --minutes 10 --storage postgresql" },
  { name: "chaos-sites", command: "npm run chaos -- sites" },
  { name: "kill-loop", command: "npm run chaos -- kill-loop" },
  { name: "seal-storm", command: "npm run chaos -- seal-storm" },
  { name: "catch-up", command: "npm run chaos -- catch-up" },
  { name: "soak", command: "npm run chaos -- soak" },
  { name: "self-init", command: "COFFER_SEEDS=50 COFFER_TEST_FILE_SECONDS=3600 npm test -- self-init-kills" },
  { name: "dead-members", command: "npm test -- --dead-members" },
  { name: "aws-crashes", command: "COFFER_ALL_CRASHES=1 npm test -- cluster/aws.test" },
  { name: "sim", command: "npm run sim" },
  { name: "sim-effects", command: "npm run sim -- effects" },
  { name: "sim-sites", command: "npm run sim -- sites" },
  { name: "sim-stores", command: "npm run sim -- stores" },
  { name: "crash-matrix", command: "npm run sim -- crash-matrix" },
  { name: "sim-mutants", command: "npm run sim -- mutants" },
  { name: "mutants", command: "npm test -- --mutants" },
  { name: "guard", command: "npm run guard -- --minutes 10" },
  { name: "speed", command: "npm run bench -- beside --short" },
  {
    name: "openbao",
    command: "npm test -- --openbao",
    missing: missing(process.env.COFFER_OPENBAO ?? "bao"),
  },
  {
    name: "containers",
    command: "npm test -- --containers",
    missing: missing("docker") ?? missingExternalData(),
  },
  { name: "packages", command: "npm test -- --packages", missing: missing("docker", "mmdebstrap", "rpm") },
  { name: "fresh-clone", command: "npm test -- --fresh-clone" },
  { name: "kubernetes", command: "npm test -- --kubernetes", missing: missingForCluster() },
  {
    name: "kubernetes-overview",
    command: "npm test -- --kubernetes --overview",
    missing: missingForCluster(),
  },
  {
    name: "kubernetes-starts",
    command: "npm test -- --kubernetes --starts=10",
    missing: missingForCluster(),
  },
];

const names: string[] = [];
const { list, resume, minutes } = readOptions({ list: false, resume: false, minutes: 120 }, names);
const unknown = names.find((name) => !STAGES.some((stage) => stage.name === name));
if (unknown) leave(2, `unknown stage "${unknown}"; --list shows the stages`);
const stages = STAGES.filter(({ name }) => names.length === 0 || names.includes(name));
if (list) leave(0, stages.map(({ name, command }) => name.padEnd(19) + command).join("\n"));

// `.ci/install --nightly` puts Go there.
process.env.PATH += `:${homedir()}/.cache/coffer-tests/go/bin`;
const interrupt = new AbortController();
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => interrupt.abort());
const folder = `.cache/nightly/${sourceVersion()}`;
console.log(`${stages.length} stage(s), with logs in ${folder}`);

const results: StageResult[] = [];
const limitMs = Math.ceil(minutes * 60_000);
for await (const result of runStages(stages, { folder, resume, limitMs, interrupt: interrupt.signal }))
  console.log(`${results.push(result)}/${stages.length} ${result.name}: ${result.outcome}`);

console.log(`\n${"Stage".padEnd(19)}${"Result".padEnd(12)}Minutes  Skipped tests`);
for (const { name, outcome, seconds, detail, skippedTests } of results) {
  const note = outcome === "passed" ? "" : `  ${detail.replaceAll("\n", "; ")}`;
  const figures = (seconds / 60).toFixed(1).padStart(7) + String(skippedTests.length).padStart(15);
  console.log(name.padEnd(19) + outcome.padEnd(12) + figures + note);
}
for (const line of describeSkips(results.flatMap(({ skippedTests }) => skippedTests))) console.log(line);
// A skipped stage makes the run incomplete.
if (results.filter(({ outcome }) => outcome === "passed").length < stages.length) process.exitCode = 1;

function missing(...programs: string[]): string | undefined {
  const absent = programs.filter((program) => spawnSync(program, ["--version"]).error);
  return absent.length > 0 ? `not installed: ${absent.join(", ")}` : undefined;
}

/** Ignores Markdown, because the sim-mutants stage rewrites a table in the manual. */
function sourceVersion(): string {
  const git = (...args: string[]): string =>
    execFileSync("git", args, { encoding: "utf8", maxBuffer: 2 ** 28 });
  const changes = git("diff", "HEAD", "--", ":!*.md");
  return git("rev-parse", "--short", "HEAD").trim() + (changes && `-${sha256(changes).toHex().slice(0, 8)}`);
}
