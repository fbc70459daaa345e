// `npm run check`: style, types, layers, unused exports and generated code. Every step runs; any failure fails the whole.
// `npm run check -- layers`: the steps whose names contain a word.
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";

interface Step {
  name: string;
  args: string[];
}

const MAX_OUTPUT = 10_000_000;

const steps: Step[] = [
  { name: "style (Biome)", args: ["node_modules/@biomejs/biome/bin/biome", "check", "."] },
  { name: "comment width", args: ["scripts/build/check-comment-width.ts"] },
  { name: "types (tsc)", args: ["node_modules/typescript/bin/tsc", "-p", "."] },
  {
    name: "types of the web UI (tsc)",
    args: ["node_modules/typescript/bin/tsc", "-p", "src/apps/ui"],
  },
  {
    name: "layers (dependency-cruiser)",
    args: [
      "node_modules/dependency-cruiser/bin/dependency-cruiser.mjs",
      "src",
      "--config",
      ".dependency-cruiser.cjs",
      "--output-type",
      "err",
    ],
  },
  {
    name: "unused files and exports (Knip)",
    args: ["node_modules/knip/bin/knip.js", "--config", "scripts/build/knip.json"],
  },
  { name: "one authorization path", args: ["scripts/build/check-authorization.ts"] },
  { name: "optional features load on first use", args: ["scripts/build/bundle.ts", "--check"] },
  { name: "generated code is up to date", args: ["scripts/build/generate-proto.ts", "--check"] },
  { name: "the list of engines is up to date", args: ["scripts/build/generate-engines.ts", "--check"] },
];

const words = process.argv.slice(2);
const chosen = steps.filter(({ name }) => words.length === 0 || words.some((word) => name.includes(word)));

// Side by side, since most steps use one core. The longest takes half of the time.
const results = await Promise.all(chosen.map(run));
process.exitCode = results.every((isGood) => isGood) ? 0 : 1;

function run({ name, args }: Step): Promise<boolean> {
  const [program = ""] = args;
  if (!existsSync(program)) {
    console.error(`✗ ${name}: ${program} is missing: run npm ci first`);
    return Promise.resolve(false);
  }
  const startedAt = performance.now();
  return new Promise((resolve) => {
    execFile(process.execPath, args, { maxBuffer: MAX_OUTPUT }, (error, stdout, stderr) => {
      const seconds = ((performance.now() - startedAt) / 1000).toFixed(1);
      console.log(`${error === null ? "✓" : "✗"} ${name} (${seconds} s)`);
      if (error !== null) process.stdout.write(stdout + stderr);
      resolve(error === null);
    });
  });
}
