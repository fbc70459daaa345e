// What 32 clients of the standbys notice when three nodes with TLS and audit lose their leader.
// `npm run bench -- lost-leader [PROGRAM...] [--only kill,freeze,stop,step-down] [--rounds 20]
// [--their-rounds 3] [--quick] [--json FILE]`. PROGRAM, such as the path of vault, gets the same faults.
// Exits 1 if a request to this checkout fails or runs twice. --quick runs one round.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { choose } from "#test/command/choose.ts";
import { readOptions } from "#test/command/read-options.ts";
import { type ClientsResult, StandbyClients } from "#test/forwarding/standby-clients.ts";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { THIS_CHECKOUT } from "./beside/entrants.ts";
import { VaultCluster } from "./process/vault-cluster.ts";
import { finishReport } from "./report/finish-report.ts";
import { atMost, median, newReport } from "./report/report.ts";

const FAULTS = {
  kill: (pid: number) => process.kill(pid, "SIGKILL"),
  // Like a lost host, a stopped process sends no connection reset.
  freeze: (pid: number) => process.kill(pid, "SIGSTOP"),
  stop: (pid: number) => process.kill(pid, "SIGTERM"),
  "step-down": (_: number, leader: HttpClient) => leader.put("/v1/sys/step-down", {}),
};
type Fault = keyof typeof FAULTS;

/** Time for a graceful fault to take effect. */
const FAULT_MS = 700;

const others: string[] = [];
const given = readOptions({ only: "", rounds: 20, "their-rounds": 3, quick: false, json: "" }, others);
const options = given.quick ? { ...given, rounds: 1, "their-rounds": 1 } : given;
const faults = choose(Object.keys(FAULTS) as Fault[], options.only);
const report = newReport("lost-leader", { rounds: options.rounds, theirRounds: options["their-rounds"] });

async function round(cluster: VaultCluster, fault: Fault, name: string): Promise<ClientsResult> {
  const pid = await cluster.recover();
  using root = cluster.root;
  using stack = new DisposableStack();
  const standbys = cluster.addresses.map((address) => stack.use(root.with({ address, timeoutMs: 20_000 })));
  const [leader = root] = standbys.splice(cluster.pids.indexOf(pid), 1);
  using clients = new StandbyClients(standbys, `/v1/v2/data/${name}`);
  await clients.eachWrites(5);
  await FAULTS[fault](pid, leader);
  await delay(FAULT_MS);
  await clients.eachWrites(2);
  // The former leader now receives requests that were resent long ago.
  if (fault === "freeze") process.kill(pid, "SIGCONT");
  await clients.eachWrites(4);
  return await clients.stop();
}

async function measure(program: string, folder: string): Promise<void> {
  const isOwn = program === THIS_CHECKOUT;
  await using cluster = await VaultCluster.start({ program, folder, nodes: 3, isDeployed: true });
  for (const fault of faults) {
    const results: ClientsResult[] = [];
    while (results.length < (isOwn ? options.rounds : options["their-rounds"]))
      results.push(await round(cluster, fault, `${fault}-${results.length}`));
    const failures = results.flatMap((result) => result.failures);
    const pauses = results.map(({ pauseMs }) => pauseMs);
    const figures = {
      pauseMs: median(pauses),
      maxPauseMs: Math.max(...pauses),
      failedPerFault: failures.length / results.length,
      wrongVersions: results.flatMap((result) => result.wrongVersions).length,
    };
    report.rows.push({ name: isOwn ? fault : `${fault}: ${program}`, figures });
    console.error(`${fault}, ${program}:`, figures, [...new Set(failures)].slice(0, 3));
    if (!isOwn) continue;
    report.gates.push(atMost(`${fault}: failed requests`, failures.length, 0));
    report.gates.push(atMost(`${fault}: lost or repeated writes`, figures.wrongVersions, 0));
  }
}

const scratch = mkdtempSync(join(tmpdir(), "coffer-bench-lost-leader-"));
try {
  for (const program of [THIS_CHECKOUT, ...others])
    await measure(resolve(program), mkdtempSync(join(scratch, "run-")));
  finishReport(report, { json: options.json, isQuick: false });
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
