// Compares this checkout with other servers, one operation at a time: throughput, CPU time and allocated
// bytes, as ratios. All servers use TLS and a file audit device, unless `--plain` is given.
//
// `npm run bench -- beside [COMMIT or PROGRAM …] [--plain] [--short] [--json FILE] [--rounds N] [--slice-ms N]
// [--connections 1,32] [--only "kv2 read"] [--through spread,standby,leader,single] [--directory D]`
//
// By default, 32 connections are spread evenly over three nodes.
// A program is `vault`, `bao` or another one with their command line; name a Coffer by its commit, so that it
// is warmed up. The default is the last release, and the exit code is 1 if a request costs much more than in
// that release. `--short` is the nightly form. It passes with a message if a shallow clone lacks the release.
import { mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { choose } from "#test/command/choose.ts";
import { readOptions } from "#test/command/read-options.ts";
import { RELEASED } from "../scripts/release/previous-release.ts";
import { gatesOf } from "./beside/beside-gates.ts";
import { BESIDE_ROWS, type BesideRow, USUAL_ROWS } from "./beside/beside-requests.ts";
import {
  type BesideRunOptions,
  beside,
  type Entrant,
  LAYOUTS,
  type Layout,
  memoryBeside,
} from "./beside/beside-run.ts";
import { hasCommit } from "./beside/commit-tree.ts";
import { type Program, programOf, startEntrant } from "./beside/entrants.ts";
import { LOAD_OPTIONS } from "./load/load-options.ts";
import { loadPlan } from "./load/load-plan.ts";
import { finishReport } from "./report/finish-report.ts";
import { newReport, type Row } from "./report/report.ts";

const KEYS = 1000;
/** By numbers of answers, so that a busy machine compares code that is as warm as on an idle one. */
const SHORT = { rounds: 3, sliceMs: 0, responses: 1500, warmupResponses: 6000, connections: [32] };
/** Three nodes write slowly on two processors: the gate has no minutes for them. */
const SHORT_OF_CLUSTERS = { responses: 500, warmupResponses: 2000 };

const others: string[] = [];
const options = readOptions(
  { ...LOAD_OPTIONS, short: false, plain: false, only: "", connections: "32", through: "" },
  others,
);
const { short: isShort, quick: isQuick, json, directory } = options;
if (others.length === 0) others.push(RELEASED);
if (isShort && others.includes(RELEASED) && !hasCommit(RELEASED)) {
  console.log(
    `This clone lacks the release ${RELEASED}, so nothing is compared. \`git fetch --unshallow\` brings it.`,
  );
  process.exit();
}
const rows = options.only ? choose(BESIDE_ROWS, options.only) : USUAL_ROWS;
const layouts = choose(LAYOUTS, options.through || (isShort ? "spread,single" : "spread"));
const plan = { ...(isShort ? SHORT : loadPlan(options)), rows, layouts };

/** What else the machine does may spoil one measurement, and hardly two. */
async function measured(run: BesideRunOptions, row: BesideRow, connections: number): Promise<Row[]> {
  const rows = await beside(run, row, connections);
  return gatesOf({ rows }).every(({ pass }) => pass) ? rows : beside(run, row, connections);
}

/** All programs as so many nodes, up at once. */
async function compare(programs: readonly Program[], nodes: number, through: readonly Layout[]) {
  if (through.length === 0) return;
  await using servers = new AsyncDisposableStack();
  const entrants: Entrant[] = [];
  // Counting costs memory and time, so all servers pay for it or none.
  const countsAllocations = programs.every((program) => program.isCoffer);
  for (const [at, program] of programs.entries()) {
    const folder = join(scratch, `${nodes}-${at}`);
    const setup = { folder, nodes, keys: KEYS, isDeployed: !options.plain, countsAllocations };
    const entrant = await startEntrant(program, setup);
    servers.use(entrant.cluster);
    entrants.push(entrant);
  }
  const [here, ...others] = entrants;
  if (here === undefined) throw new TypeError("this checkout takes part");
  const run = { ...plan, ...(isShort && nodes > 1 && SHORT_OF_CLUSTERS), keys: KEYS, here, others };
  for (const connections of plan.connections) {
    for (const row of rows)
      for (const layout of through)
        report.rows.push(...(await measured({ ...run, layout }, row, connections)));
  }
  report.rows.push(...memoryBeside(run));
}

const scratch = mkdtempSync(join(directory, "coffer-bench-beside-"));
const report = newReport("beside", { ...plan, others, plain: options.plain });

try {
  const programs = ["", ...others].map((name) => programOf(name, scratch));
  await compare(
    programs,
    3,
    layouts.filter((layout) => layout !== "single"),
  );
  await compare(
    programs,
    1,
    layouts.filter((layout) => layout === "single"),
  );
  report.gates = gatesOf(report);
  finishReport(report, { json, isQuick });
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
