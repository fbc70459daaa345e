// Three nodes with TLS and audit under a light mixed load, on slow or unreliable infrastructure. Requires
// root, unshare, ip, iptables, strace and taskset, and runs in its own network and mount namespaces.
// `npm run bench -- degraded [PROGRAM...] [--only slow-dns,cpu,slow-disk,one-way] [--seconds 60]
// [--per-second 3] [--busy 50] [--json FILE] [--keep]`. PROGRAM, such as the path of vault, gets the same
// treatment. `--busy` counts the processes that compete for the nodes' core. Exits 1 when a gate is missed.
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readlinkSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { choose } from "#test/command/choose.ts";
import { readOptions } from "#test/command/read-options.ts";
import { THIS_CHECKOUT } from "./beside/entrants.ts";
import { CONDITION_NAMES } from "./degraded/conditions.ts";
import { runDegraded, SNAPSHOT_SECONDS } from "./degraded/degraded-run.ts";
import { NameServers } from "./degraded/name-servers.ts";
import { finishReport } from "./report/finish-report.ts";
import { atLeast, atMost, newReport } from "./report/report.ts";

const others: string[] = [];
const options = readOptions(
  { only: "", seconds: 60, "per-second": 3, busy: 50, json: "", keep: false },
  others,
);
const conditions = choose(CONDITION_NAMES, options.only);

// The conditions change the firewall and resolv.conf, which must not be the host's.
const namespace = readlinkSync("/proc/self/ns/net");
if ((process.env.COFFER_BENCH_HOST_NAMESPACE ?? namespace) === namespace) {
  const command = ["--net", "--mount", process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  const env = { ...process.env, COFFER_BENCH_HOST_NAMESPACE: namespace };
  process.exit(spawnSync("unshare", command, { stdio: "inherit", env }).status ?? 1);
}
execFileSync("ip", ["link", "set", "lo", "up"]);
// The resolver requests IPv4 addresses only if the host has one besides 127.0.0.1.
execFileSync("ip", ["address", "add", "192.0.2.1/32", "dev", "lo"]);

const settings = { seconds: options.seconds, perSecond: options["per-second"], busy: options.busy };
const report = newReport("degraded", { ...settings, conditions });
const scratch = mkdtempSync(join(tmpdir(), "coffer-bench-degraded-"));
try {
  using dns = await NameServers.start(scratch);
  for (const condition of conditions) {
    const run = (program: string) =>
      runDegraded({
        ...settings,
        condition,
        program,
        dns,
        folder: mkdtempSync(join(scratch, `${condition}-`)),
      });
    const own = await run(THIS_CHECKOUT);
    report.rows.push({ name: condition, figures: own });
    if (condition === "cpu") {
      const due = Math.floor(settings.seconds / SNAPSHOT_SECONDS);
      report.gates.push(atMost("cpu: new terms", own.newTerms, 1));
      // The last one may still be running.
      report.gates.push(atLeast("cpu: snapshots", own.snapshots, Math.max(0, due - 1)));
    }
    for (const program of others) {
      const theirs = await run(resolve(program));
      report.rows.push({ name: `${condition}: ${program}`, figures: theirs });
      report.gates.push(
        atLeast(`${condition}: success beside ${program}`, own.successShare, theirs.successShare),
      );
    }
  }
  finishReport(report, { json: options.json, isQuick: false });
} finally {
  if (options.keep) console.error(`the nodes' logs: ${scratch}`);
  else rmSync(scratch, { recursive: true, force: true });
}
