// What three audited nodes cost at a few dozen requests per second, with probes and scrapes. Needs Linux.
//
// `npm run bench -- everyday [COMMIT, PROGRAM or floor …] [--seconds 120] [--warm-up 60]
// [--rows mixed,read,login,renewal,certificate,groups,idle] [--quick] [--json FILE] [--directory D]`
//
// `mixed` lasts `--seconds`, `idle` a quarter of that, and the rows of one kind of request a twelfth. Each
// row first gets the requests of `--warm-up` seconds at once. `floor` is the same traffic in bare Node.js.
// The targets apply to the first other program, which should be Vault. Exits with 1 if one is missed.
import { mkdtempDisposableSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { choose } from "#test/command/choose.ts";
import { readOptions } from "#test/command/read-options.ts";
import { programOf } from "./beside/entrants.ts";
import { FLOOR_REQUESTS, startFloor } from "./everyday/floor/floor-cluster.ts";
import { prepareRequests } from "./everyday/requests.ts";
import { runWorkloads, WORKLOADS, type WorkloadName } from "./everyday/workloads.ts";
import { VaultCluster } from "./process/vault-cluster.ts";
import { finishReport } from "./report/finish-report.ts";
import { atMost, newReport, type Row } from "./report/report.ts";

const NAMES = Object.keys(WORKLOADS) as WorkloadName[];
const others: string[] = [];
const options = readOptions(
  {
    rows: NAMES.join(),
    seconds: undefined,
    "warm-up": undefined,
    quick: false,
    json: "",
    directory: tmpdir(),
  },
  others,
);
const names = choose(NAMES, options.rows);
const seconds = options.seconds ?? (options.quick ? 2 : 120);
const warmUp = options["warm-up"] ?? seconds / 2;
const report = newReport("everyday", { seconds, warmUp, others });
using scratch = mkdtempDisposableSync(join(options.directory, "coffer-bench-everyday-"));

async function measure(name: string): Promise<Row[]> {
  await using cleanup = new AsyncDisposableStack();
  const folder = mkdtempSync(join(scratch.path, "cluster-"));
  const run = { names, seconds, warmUp };
  if (name === "floor") return await runWorkloads(await startFloor(folder, cleanup), FLOOR_REQUESTS, run);
  const cluster = cleanup.use(
    await VaultCluster.start({
      program: programOf(name, scratch.path).path,
      folder,
      nodes: 3,
      isDeployed: true,
      settings: 'telemetry { prometheus_retention_time = "24h" }\n',
    }),
  );
  return await runWorkloads(cluster, await prepareRequests(cluster, cleanup), run);
}

const results: Row[][] = [];
for (const name of ["", ...others]) {
  const rows = await measure(name);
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
