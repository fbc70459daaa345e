// The CPU time of an init container: an agent logs in with a JWT over TLS, writes one file and exits. This
// checkout runs with the standard image's layout and a filled compile cache. Needs Linux.
//
// `npm run bench -- agent-start [COMMIT or PROGRAM …] [--runs 30] [--quick] [--json FILE] [--directory D]`
//
// The programs take turns against one Coffer node. Exits with 1 if another program needs less CPU time.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readOptions } from "#test/command/read-options.ts";
import { layOutImage, programOf, THIS_CHECKOUT } from "./beside/entrants.ts";
import { loginsOf } from "./fleet/fleet-logins.ts";
import { VaultCluster } from "./process/vault-cluster.ts";
import { finishReport } from "./report/finish-report.ts";
import { atMost, median, newReport, rounded } from "./report/report.ts";

const PASSWORD = "correct horse";
/** The unit of times in /proc. */
const TICK_MS = 10;

const others: string[] = [];
const options = readOptions({ runs: 30, quick: false, json: "", directory: tmpdir() }, others);
const runs = options.quick ? 2 : options.runs;
const scratch = mkdtempSync(join(options.directory, "coffer-bench-agent-start-"));
const destination = join(scratch, "password");
const report = newReport("agent-start", { runs, others });
const env = {
  PATH: process.env.PATH,
  HOME: scratch,
  NODE_COMPILE_CACHE: join(scratch, "compiled"),
  NODE_COMPILE_CACHE_PORTABLE: "1",
};

try {
  await using cluster = await VaultCluster.start({
    program: THIS_CHECKOUT,
    folder: scratch,
    isDeployed: true,
  });
  const config = await writeConfig(cluster);
  const programs = [
    { name: "coffer", path: layOutImage(join(scratch, "image")) },
    ...others.map((name) => programOf(name, scratch)),
  ];
  // Fills the page cache and the compile cache.
  for (const { path } of programs) runAgent(path, config);
  const rounds = Array.from({ length: runs }, () => programs.map(({ path }) => runAgent(path, config)));
  const rows = programs.map(({ name }, at) => {
    const own = rounds.flatMap((round) => round[at] ?? []);
    const cpuMs = rounded(own.reduce((sum, run) => sum + run.cpuMs, 0) / runs);
    return { name, figures: { cpuMs, medianMs: rounded(median(own.map(({ tookMs }) => tookMs))) } };
  });
  const ownMs = rows[0]?.figures.cpuMs ?? Number.NaN;
  report.rows = rows;
  report.gates = rows
    .slice(1)
    .map(({ name, figures }) => atMost(`CPU time / ${name}`, ownMs / figures.cpuMs, 1));
  finishReport(report, { json: options.json, isQuick: options.quick });
} finally {
  rmSync(scratch, { recursive: true, force: true });
}

/** @returns the agent's configuration file */
async function writeConfig(cluster: VaultCluster): Promise<string> {
  using root = cluster.root;
  await using owner = new AsyncDisposableStack();
  (await root.put("/v1/sys/auth/jwt", { type: "jwt" })).expect(204);
  (await root.put("/v1/v2/data/app", { data: { password: PASSWORD } })).expect(200);
  const [login] = await (await loginsOf("jwt", owner))(root);
  const path = join(scratch, "jwt");
  writeFileSync(path, (login as { jwt: string }).jwt);
  const config = {
    exit_after_auth: true,
    vault: { address: cluster.addresses[0], ca_cert: join(scratch, "tls.crt") },
    auto_auth: {
      method: { type: "jwt", config: { role: "app", path, remove_jwt_after_reading: false } },
      sink: [{ type: "file", config: { path: join(scratch, "token") } }],
    },
    template: [
      { destination, contents: '{{ with secret "v2/data/app" }}{{ .Data.data.password }}{{ end }}' },
    ],
  };
  const file = join(scratch, "agent.json");
  writeFileSync(file, JSON.stringify(config));
  return file;
}

function runAgent(program: string, config: string): { cpuMs: number; tookMs: number } {
  rmSync(destination, { force: true });
  const [beforeMs, startedMs] = [childrenCpuMs(), performance.now()];
  execFileSync(program, ["agent", `-config=${config}`], {
    env,
    stdio: "pipe",
    timeout: 60_000,
  });
  assert.equal(readFileSync(destination, "utf8"), PASSWORD);
  return { cpuMs: childrenCpuMs() - beforeMs, tookMs: performance.now() - startedMs };
}

/** Of the children that have exited: `cutime` and `cstime` in proc_pid_stat(5). */
function childrenCpuMs(): number {
  const fields = readFileSync("/proc/self/stat", "utf8").split(") ")[1]?.split(" ") ?? [];
  return (Number(fields[13]) + Number(fields[14])) * TICK_MS;
}
