// How long users wait for a process: a dev server, `vault status`, and three killed nodes with transit unseal.
// `npm run bench -- start [--runs 10] [--quick] [--json FILE]`. Exits with 1 when a median misses its gate.
import { execFileSync } from "node:child_process";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { UnsealPeer } from "#test/cluster/unseal-peer.ts";
import { readOptions } from "#test/command/read-options.ts";
import { ServerProcess } from "#test/server/server-process.ts";
import { until } from "#test/until.ts";
import { THIS_CHECKOUT } from "./beside/entrants.ts";
import { finishReport } from "./report/finish-report.ts";
import { atMost, median, newReport, rounded } from "./report/report.ts";

const options = readOptions({ runs: 10, quick: false, json: "" });
const runs = options.quick ? 1 : options.runs;
const report = newReport("start", { runs });

await timeOneNode();
await timeCluster();
finishReport(report, { json: options.json, isQuick: options.quick });

async function timeOneNode(): Promise<void> {
  await using server = await ServerProcess.start({ dev: [] });
  const stop = (): Promise<unknown> => server.end("SIGTERM");
  await measure("server -dev", 1000, () => server.start(), stop);
  const env = { ...process.env, VAULT_ADDR: server.address };
  await measure("vault status", 300, () => execFileSync(THIS_CHECKOUT, ["status"], { env }));
}

async function timeCluster(): Promise<void> {
  await using peer = await UnsealPeer.startByScript();
  await using cluster = await startCluster({ nodes: 3, seal: { hcl: peer.seal() } });
  const root = cluster.root(cluster.node(1));
  const restart = async (): Promise<void> => {
    await Promise.all(cluster.nodes.map((node) => node.start()));
    await until("a read is answered", async () => (await root.get("/v1/sys/mounts")).status === 200);
  };
  const kill = async (): Promise<void> => {
    await cluster.whole();
    await Promise.all(cluster.nodes.map((node) => node.end("SIGKILL")));
  };
  await measure("three killed nodes", 3000, restart, kill);
}

async function measure(
  name: string,
  limitMs: number,
  work: () => unknown,
  prepare?: () => Promise<unknown>,
): Promise<void> {
  const times: number[] = [];
  for (let run = 0; run < runs; run++) {
    await prepare?.();
    const startedMs = performance.now();
    await work();
    times.push(performance.now() - startedMs);
  }
  const medianMs = rounded(median(times));
  report.rows.push({ name, figures: { medianMs } });
  report.gates.push(atMost(`${name}: medianMs`, medianMs, limitMs));
}
