// Measures the rate of each queue of three audited nodes, and then sends it 20 seconds' work at once. Clients
// do not retry. Exits with 1 if a request fails. `external_call` needs PostgreSQL, and `hsm` SoftHSM.
//
// `npm run bench -- queues [--only login,key_use] [--seconds 20] [--limit MIB] [--quick] [--json FILE]
// [--directory D]`
//
// `--limit` enforces a memory limit on each node, and needs root.

import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { choose } from "#test/command/choose.ts";
import { readOptions } from "#test/command/read-options.ts";
import { Exposition } from "#test/exposition.ts";
import { SoftHsm } from "#test/pkcs11/soft-hsm.ts";
import { THIS_CHECKOUT } from "./beside/entrants.ts";
import { repeat, SingleRequests } from "./load/single-requests.ts";
import { MemoryLimit } from "./process/memory-limit.ts";
import { PeakMemory } from "./process/usage.ts";
import { VaultCluster } from "./process/vault-cluster.ts";
import { BURSTS, type Burst } from "./queues/bursts.ts";
import { finishReport } from "./report/finish-report.ts";
import { atMost, newReport } from "./report/report.ts";

const CONNECTIONS = 96;
/** Go's client gives a handshake only 10 s, and the kernel's backlog holds 4,096 connections. */
const HANDSHAKES = { seconds: 5, most: 3000 };
const QUEUES = Object.keys(BURSTS) as (keyof typeof BURSTS)[];

const options = readOptions({
  only: QUEUES.join(),
  seconds: undefined,
  limit: 0,
  quick: false,
  json: "",
  directory: tmpdir(),
});
const seconds = options.seconds ?? (options.quick ? 1 : 20);
const report = newReport("queues", { seconds });
using folder = mkdtempDisposableSync(join(options.directory, "coffer-bench-queues-"));
const queues = choose(QUEUES, options.only);
using hsm = queues.includes("hsm") ? new SoftHsm("coffer") : undefined;
using cgroup = options.limit > 0 ? new MemoryLimit(options.limit * 2 ** 20, "") : undefined;
await using cluster = await VaultCluster.start({
  program: cgroup?.wrap(THIS_CHECKOUT, folder.path) ?? THIS_CHECKOUT,
  folder: folder.path,
  nodes: 3,
  isDeployed: true,
  ...(hsm && {
    env: hsm.environment,
    settings: `kms_library "pkcs11" {\nname = "soft"\nlibrary = "${hsm.library}"\n}\n`,
  }),
});
using root = cluster.root;

async function measure(queue: string, { prepare, width, nodes = [0, 1, 2] }: Burst): Promise<void> {
  await using services = new AsyncDisposableStack();
  const write = async (path: string, body: object) => (await root.put(`/v1/${path}`, body)).expect(200, 204);
  const request = await prepare({ write, services, token: cluster.rootToken, ca: String(cluster.target.ca) });
  using clients = new SingleRequests(cluster, nodes);
  using memory = new PeakMemory(cluster.pids);
  let sent = 0;
  const send = (): Promise<void> =>
    clients.send(queue === "handshake" ? sent++ : sent++ % CONNECTIONS, request);
  const rate = async (): Promise<number> => {
    const startedMs = performance.now();
    const count = await repeat(width, () => performance.now() < startedMs + seconds * 150, send);
    return (count * 1000) / (performance.now() - startedMs);
  };
  // The first run opens connections and compiles code.
  const perSecond = await rate().then(rate);
  const most =
    queue === "handshake"
      ? Math.min(HANDSHAKES.most, perSecond * HANDSHAKES.seconds)
      : Number.POSITIVE_INFINITY;
  const requests = Math.ceil(Math.min(perSecond * seconds, most));
  const startedMs = performance.now();
  await Promise.all(Array.from({ length: requests }, send));
  const tookSeconds = (performance.now() - startedMs) / 1000;
  using node = root.with({ address: cluster.addresses[nodes[0] ?? 0] ?? "" });
  const metrics = new Exposition((await node.get("/v1/sys/metrics?format=prometheus")).expect(200).text);
  const waited = metrics
    .family("coffer_queue_wait_seconds")
    ?.samples.find(({ name, labels }) => name.endsWith("_sum") && labels.queue === queue);
  const meanWaitSeconds = (waited?.value ?? 0) / requests;
  report.rows.push({
    name: queue,
    figures: { requests, tookSeconds, meanWaitSeconds, peakMiB: memory.mib, ...clients.failures },
  });
  report.gates.push(atMost(`${queue}: failed requests`, clients.failed, 0));
}

for (const queue of queues) await measure(queue, BURSTS[queue]);
finishReport(report, { json: options.json, isQuick: options.quick });
