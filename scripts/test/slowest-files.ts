// `npm test -- --slowest [filter ...]`: the most expensive files in the last run of each suite.
import { globSync, readFileSync } from "node:fs";
import { isAbsolute } from "node:path";

const SHOWN = 25;

const filters = process.argv.slice(2);
const runs = globSync(".cache/test-times/*.tsv").sort();
if (runs.length === 0) console.log("No times are recorded. Run npm test first.");

for (const run of runs) {
  const files = Array.from(
    readFileSync(run, "utf8").matchAll(/^(.+)\t(.+)\t(.+)$/gm),
    ([, cpu, elapsed, file = ""]) => ({
      cpu: Number(cpu),
      elapsed: Number(elapsed),
      file: isAbsolute(file) ? "(loading a shared process)" : file,
    }),
  ).filter(({ file }) => filters.length === 0 || filters.some((word) => file.includes(word)));
  const total = files.reduce((sum, { cpu }) => sum + cpu, 0);
  console.log(`\n${run}: ${Math.round(total)} s of CPU time\n    CPU  Elapsed`);
  for (const { cpu, elapsed, file } of files.toSorted((a, b) => b.cpu - a.cpu).slice(0, SHOWN))
    console.log(`${cpu.toFixed(1).padStart(7)}${elapsed.toFixed(1).padStart(9)}  ${file}`);
}
