// The peak anonymous memory of the largest node, under a limit that the kernel enforces. 1,000 users with 50
// policies each read from the leader, 5,000 clients stay connected to it, and then 3,000 pods start at once.
//
// `npm run bench -- memory [--threads 5] [--limit 1024] [--nodes 3] [--cgroup DIR] [--quick] [--json FILE]
// [--directory D]`
//
// Needs root or a delegated cgroup, unless the limit is 0. The pods need Go and three nodes.

import { randomInt } from "node:crypto";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readOptions } from "#test/command/read-options.ts";
import { THIS_CHECKOUT } from "./beside/entrants.ts";
import { loginsOf } from "./fleet/fleet-logins.ts";
import { runFleet } from "./fleet/fleet-run.ts";
import { buildGenerator } from "./fleet/pod-generator.ts";
import { repeat, SingleRequests } from "./load/single-requests.ts";
import { logInTeamMembers } from "./memory/team-members.ts";
import { MemoryLimit } from "./process/memory-limit.ts";
import { PeakMemory, rssAnonMiB } from "./process/usage.ts";
import { VaultCluster } from "./process/vault-cluster.ts";
import { finishReport } from "./report/finish-report.ts";
import { atMost, newReport } from "./report/report.ts";

const READERS = 100;
const READS_PER_USER = 6;
/** Leaves room for a burst. */
const STEADY_SHARE = 700 / 1024;

const options = readOptions({
  threads: 5,
  limit: 1024,
  nodes: 3,
  cgroup: "",
  quick: false,
  json: "",
  directory: tmpdir(),
});
const { threads, limit, nodes } = options;
const scale = options.quick ? 0.02 : 1;
const report = newReport("memory", { threads, limit, nodes, scale });
using folder = mkdtempDisposableSync(join(options.directory, "coffer-bench-memory-"));
using cgroup = limit > 0 ? new MemoryLimit(limit * 2 ** 20, options.cgroup) : undefined;
await using cluster = await VaultCluster.start({
  program: cgroup?.wrap(THIS_CHECKOUT, folder.path) ?? THIS_CHECKOUT,
  folder: folder.path,
  nodes,
  isDeployed: true,
  settings: `request_threads = ${threads}\n`,
});
const { pids } = cluster;
using root = cluster.root;
using memory = new PeakMemory(pids);
using clients = new SingleRequests(cluster, [0]);
const note = (name: string, peakMiB = memory.mib) => report.rows.push({ name, figures: { peakMiB } });

note("empty", Math.max(...pids.map(rssAnonMiB)));
const path = "v2/data/shared";
(await root.put(`/v1/${path}`, { data: { password: "example" } })).expect(200);
const tokens = await logInTeamMembers(root, 1000 * scale);
await repeat(
  32,
  (at) => at < READS_PER_USER * tokens.length,
  (at) => clients.send(randomInt(READERS), { path, token: tokens[at % tokens.length] }),
);
note("full caches");
await repeat(
  16,
  (at) => at < 5000 * scale,
  (at) => clients.send(READERS + at, { path, token: tokens[0] }),
);
note("idle connections");
report.gates.push(atMost("failed reads", clients.failed, 0));
if (limit > 0) report.gates.push(atMost("MiB before the burst", memory.mib, limit * STEADY_SHARE));

if (nodes >= 3) {
  await using services = new AsyncDisposableStack();
  const [generate, configure] = [await buildGenerator(folder.path), await loginsOf("jwt", services)];
  report.rows.push(
    ...(await runFleet(cluster, {
      generate,
      configure,
      method: "jwt",
      http2: true,
      waves: ["burst"],
      scale,
    })),
  );
  // This restarts any node that has exited.
  await cluster.recover();
  report.gates.push(atMost("killed nodes", pids.filter((pid) => !cluster.pids.includes(pid)).length, 0));
}
finishReport(report, { json: options.json, isQuick: options.quick });
