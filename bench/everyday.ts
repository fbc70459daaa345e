// What three audited nodes cost at a few dozen requests per second, with probes and scrapes. Needs Linux.
//
// `npm run bench -- everyday [COMMIT or PROGRAM …] [--rows mixed,read,login,renewal,certificate,groups,idle]
// [--seconds 120] [--quick] [--json FILE] [--directory D]`
//
// `mixed` lasts `--seconds`, `idle` a quarter of that, and the rows of one kind of request a twelfth. The
// targets apply to the first other program, which should be Vault. Exits with 1 if one is missed.
import { mkdtempDisposableSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { choose } from "#test/command/choose.ts";
import { readOptions } from "#test/command/read-options.ts";
import { programOf } from "./beside/entrants.ts";
import { runWorkloads, WORKLOADS, type WorkloadName } from "./everyday/workloads.ts";
import { VaultCluster } from "./process/vault-cluster.ts";
import { finishReport } from "./report/finish-report.ts";
import { atMost, newReport, type Row } from "./report/report.ts";

const NAMES = Object.keys(WORKLOADS) as WorkloadName[];
const others: string[] = [];
const options = readOptions(
  { rows: NAMES.join(), seconds: undefined, quick: false, json: "", directory: tmpdir() },
  others,
);
const names = choose(NAMES, options.rows);
const seconds = options.seconds ?? (options.quick ? 2 : 120);
const report = newReport("everyday", { seconds, others });
using scratch = mkdtempDisposableSync(join(options.directory, "coffer-bench-everyday-"));

const results: Row[][] = [];
for (const name of ["", ...others]) {
  await using cluster = await VaultCluster.start({
    program: programOf(name, scratch.path).path,
    folder: mkdtempSync(join(scratch.path, "cluster-")),
    nodes: 3,
    isDeployed: true,
    settings: 'telemetry { prometheus_retention_time = "24h" }\n',
  });
  const rows = await runWorkloads(cluster, names, seconds);
  const program = name.endsWith("coffer") ? name : basename(name) || "this checkout";
  const failed = rows.reduce((sum, { figures }) => sum + (figures.failed ?? 0), 0);
  results.push(rows);
  report.rows.push(...rows.map((row) => ({ ...row, name: `${row.name}, ${program}` })));
  report.gates.push(atMost(`${program}: failed requests`, failed, 0));
}
for (const [at, name] of names.entries()) {
  const [ours, theirs] = results.map((rows) => rows[at]?.figures.cpuPercent);
  if (ours && theirs)
    report.gates.push(atMost(`${name}: CPU ratio`, ours / theirs, WORKLOADS[name].maxRatio));
}
finishReport(report, { json: options.json, isQuick: options.quick });
