// `npm test -- --released [chart|metrics]`: compares the chart and the metrics of HEAD with the previous release.
import { existsSync, mkdtempDisposableSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { checkOut } from "../../bench/beside/commit-tree.ts";
import { RELEASED } from "../release/previous-release.ts";
import { ACCEPTED } from "./released/accepted-differences.ts";
import { chartDifferences } from "./released/chart-differences.ts";
import { metricDifferences } from "./released/metric-differences.ts";
import { judge } from "./released/verdict.ts";

const ROOT = join(import.meta.dirname, "../..");
const LIST = "scripts/test/released/accepted-differences.ts";

const filters = process.argv.slice(2);
const isSelected = (source: string): boolean =>
  filters.length === 0 || filters.some((word) => source.includes(word));

using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-released-"));
const [released, current] = [join(folder.path, "released"), join(folder.path, "coffer")];
checkOut(RELEASED, released);
checkOut("HEAD", current);
for (const name of ["native", "dist"])
  if (existsSync(join(ROOT, name))) symlinkSync(join(ROOT, name), join(current, name));

const found = [
  ...(isSelected("chart") ? chartDifferences(released, current) : []),
  ...(isSelected("metrics") ? await metricDifferences(released, current) : []),
];
const { breaks, unused } = judge(
  found,
  ACCEPTED.filter(({ source }) => isSelected(source)),
  RELEASED,
);

if (breaks.length > 0) console.log(`\nRestore each behavior, or add its entry with a reason to ${LIST}:`);
for (const one of breaks)
  console.log(`${JSON.stringify({ baseline: RELEASED, ...one, reason: "" }, null, 2)},`);
if (unused.length > 0) console.log(`\nThese entries of ${LIST} match nothing, or lack a reason:`);
for (const { baseline, source, subject } of unused) console.log(`  ${baseline}, ${source}: ${subject}`);
console.log(
  `${RELEASED}: ${found.length - breaks.length} accepted differences, ${breaks.length} breaks, ${unused.length} unused entries`,
);
if (breaks.length + unused.length > 0) process.exitCode = 1;
