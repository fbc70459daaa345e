// `npm run bench -- <name> [options]`: runs one bench in a process of its own, so that none warms another up.
// `npm run bench -- --compare before.json after.json` shows what changed between two reports. Without a name it runs
// `beside`, and `--help` lists all benchmarks.
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { compareReports } from "./report/compare-reports.ts";
import type { Report } from "./report/report.ts";

interface Bench {
  says: string;
  file: string;
}

const BENCHES: Record<string, Bench> & { beside: Bench } = {
  beside: {
    file: "beside.ts",
    says: "the default: three nodes with TLS and audit, beside the last release, Vault or OpenBao",
  },
  features: {
    file: "features.ts",
    says: "every feature for one client, by HTTP or CLI, beside Vault or OpenBao",
  },
  fleet: { file: "fleet.ts", says: "thousands of pods connect, log in and read, beside Vault or OpenBao" },
  "agent-start": { file: "agent-start.ts", says: "CPU time of an init container, beside Vault Agent" },
  start: {
    file: "start.ts",
    says: "how long a dev server, a command and a restarted cluster take to answer",
  },
  everyday: { file: "everyday.ts", says: "the cost of 30 requests per second, beside Vault or OpenBao" },
  failover: {
    file: "failover.ts",
    says: "three nodes lose their leader: how long nobody's write is acknowledged",
  },
  "lost-leader": {
    file: "lost-leader.ts",
    says: "three nodes lose their leader: failed requests at the standbys, beside Vault or OpenBao",
  },
  degraded: {
    file: "degraded.ts",
    says: "three nodes with slow DNS, too little CPU, a slow disk or a one-way partition",
  },
  sites: { file: "sites.ts", says: "three nodes with and without a second site 80 ms away: writes" },
  bulk: {
    file: "bulk.ts",
    says: "large data: snapshot, restore, node replacement, start and expiry, beside Vault or OpenBao",
  },
  scale: {
    file: "scale.ts",
    says: "large data and stalled clients within 1 GiB, idle costs, expiring tokens",
  },
  overload: { file: "overload.ts", says: "three nodes under a login storm: what other clients see" },
  queues: { file: "queues.ts", says: "a burst of 20 seconds' work for each queue, without retries" },
  memory: { file: "memory.ts", says: "full caches, idle connections and a fleet's burst within 1 GiB" },
  bodies: { file: "bodies.ts", says: "many large bodies at once: memory, and reads beside them" },
  revocation: {
    file: "revocation.ts",
    says: "one node with 100,000 revoked certificates: revocations, lists, OCSP",
  },
};

const [name = "", ...rest] = process.argv.slice(2);
const bench = BENCHES[name];
const compareAt = process.argv.indexOf("--compare");
if (compareAt >= 0) compare(process.argv.slice(compareAt + 1));
else if (bench) run(bench, rest);
else if (name === "--help" || !(name === "" || name.startsWith("-"))) list(name);
else run(BENCHES.beside, process.argv.slice(2));

function run({ file }: Bench, options: readonly string[]): void {
  const program = join(import.meta.dirname, file);
  const { status } = spawnSync(process.execPath, ["--no-warnings", program, ...options], {
    stdio: "inherit",
  });
  process.exitCode = status ?? 1;
}

function compare(files: readonly string[]): void {
  const [before, after] = files.map((file) => JSON.parse(readFileSync(file, "utf8")) as Report);
  if (!before || !after) throw new Error("--compare takes two files");
  console.log(compareReports(before, after));
}

function list(asked: string): void {
  if (asked !== "--help") {
    console.error(`there is no bench ${asked}`);
    process.exitCode = 1;
  }
  console.log(
    "npm run bench -- <name> [--quick] [--json FILE] [--help]   (or --compare before.json after.json)\n",
  );
  for (const [each, { says }] of Object.entries(BENCHES)) console.log(`  ${each.padEnd(12)} ${says}`);
}
