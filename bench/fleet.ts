// A fleet starts. Each pod opens a TLS connection to one of three audited nodes, logs in, reads three secrets
// and leaves. Needs Linux and Go.
//
// `npm run bench -- fleet [COMMIT or PROGRAM …] [--login jwt,approle,kubernetes] [--http 2,1.1] [--stdout]
// [--waves cold,burst,warm,step-down,flood,ingress] [--scale 1] [--quick] [--json FILE] [--directory D]`
//
// Each program, login and protocol gets a new cluster, which serves the waves in the given order. `cold` and
// `warm` run 32 pods at a time. `burst` starts 3,000 at once, `step-down` also moves the leader, and `flood`
// starts 30,000. In `ingress`, those share 180 HTTP/2 connections. `kubernetes` starts a real API server.
// `--stdout` audits to a pipe instead of a file. Exits with 1 if a target is missed.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { choose } from "#test/command/choose.ts";
import { readOptions } from "#test/command/read-options.ts";
import { type Program, programOf } from "./beside/entrants.ts";
import { limitGates, speedGates } from "./fleet/fleet-gates.ts";
import { LOGIN_METHODS, loginsOf } from "./fleet/fleet-logins.ts";
import { type FleetPlan, runFleet, WAVES, type WaveName } from "./fleet/fleet-run.ts";
import { buildGenerator } from "./fleet/pod-generator.ts";
import { VaultCluster } from "./process/vault-cluster.ts";
import { finishReport } from "./report/finish-report.ts";
import { newReport, type Row } from "./report/report.ts";

const others: string[] = [];
const options = readOptions(
  {
    login: "jwt",
    http: "2",
    waves: "cold,burst,warm",
    stdout: false,
    scale: undefined,
    quick: false,
    json: "",
    directory: tmpdir(),
  },
  others,
);
const methods = choose(LOGIN_METHODS, options.login);
const protocols = choose(["2", "1.1"], options.http);
const waves = options.waves.split(",").flatMap((name) => choose(Object.keys(WAVES) as WaveName[], name));
const scale = options.scale ?? (options.quick ? 0.02 : 1);
const scratch = mkdtempSync(join(options.directory, "coffer-bench-fleet-"));
const report = newReport("fleet", { methods, protocols, waves, scale, others, stdout: options.stdout });

async function compare(programs: readonly Program[], plan: FleetPlan, workload: string): Promise<void> {
  let ours: Row[] | undefined;
  for (const { name, path } of programs) {
    await using cluster = await VaultCluster.start({
      program: path,
      folder: mkdtempSync(join(scratch, "cluster-")),
      nodes: 3,
      isDeployed: true,
      auditsToStdout: options.stdout,
    });
    const rows = await runFleet(cluster, plan);
    const program = basename(name) || "this checkout";
    const gates = ours ? speedGates(ours, rows, program) : limitGates(rows);
    ours ??= rows;
    report.rows.push(...rows.map((row) => ({ ...row, name: `${workload}, ${row.name}, ${program}` })));
    report.gates.push(...gates.map((gate) => ({ ...gate, name: `${workload}, ${gate.name}` })));
  }
}

try {
  const generate = await buildGenerator(scratch);
  const programs = ["", ...others].map((name) => programOf(name, scratch));
  for (const method of methods) {
    await using services = new AsyncDisposableStack();
    const plan = { generate, method, configure: await loginsOf(method, services), waves, scale };
    for (const protocol of protocols)
      await compare(programs, { ...plan, http2: protocol === "2" }, `${method}, HTTP/${protocol}`);
  }
  finishReport(report, { json: options.json, isQuick: options.quick });
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
