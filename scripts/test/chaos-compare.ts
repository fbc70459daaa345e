// `npm run chaos -- compare [--rounds N] [--against vault,bao]`: measures the failover of three-node Raft clusters of this
// checkout and of other servers with `coffer chaos`, one product after another, with default settings.
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { table } from "#apps/cli/output/table.ts";
import { readOptions } from "#test/command/read-options.ts";
import { runCommand } from "#test/run-command.ts";
import { VaultCluster } from "../../bench/process/vault-cluster.ts";

const COFFER = join(import.meta.dirname, "../../bin/coffer");
const FAULTS: Readonly<Record<string, (pid: number) => string>> = {
  SIGKILL: (pid) => `-fault-command=kill -KILL ${pid}`,
  SIGTERM: (pid) => `-fault-command=kill -TERM ${pid}`,
  "step-down": () => "-fault=step-down",
};

interface Measured {
  readonly verdict: string;
  readonly summary: readonly string[];
  readonly longest_gap_ms: number;
  readonly outage_resolution_ms: number;
  readonly checks: readonly { readonly name: string; readonly violations: readonly string[] }[];
}

const { rounds, against } = readOptions({ rounds: 5, against: "" });

async function measure(cluster: VaultCluster, fault: (pid: number) => string): Promise<Measured> {
  const leader = await cluster.recover();
  const flags = [
    `-addresses=${cluster.addresses}`,
    "-scratch=mount",
    "-duration=8s",
    "-rate=200",
    "-format=json",
  ];
  const environment = { VAULT_TOKEN: cluster.rootToken };
  const { stdout, stderr } = await runCommand(["chaos", ...flags, fault(leader)], { environment });
  if (stdout === "") throw new Error(stderr);
  return JSON.parse(stdout);
}

const rows = [["Server", "Fault", "Median pause", "Longest pause", "Runs passed", "Checks that failed"]];
for (const program of [COFFER, ...against.split(",").filter(Boolean)]) {
  using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-compare-"));
  await using cluster = await VaultCluster.start({ program, folder: folder.path, nodes: 3 });
  for (const [name, fault] of Object.entries(FAULTS)) {
    const runs: Measured[] = [];
    for (let round = 0; round < rounds; round++) {
      const run = await measure(cluster, fault);
      const examples = run.checks.flatMap(({ violations }) => violations.slice(0, 1));
      console.error([`${basename(program)}, ${name}: ${run.summary.join(" ")}`, ...examples].join("\n  "));
      runs.push(run);
    }
    runs.sort((a, b) => a.longest_gap_ms - b.longest_gap_ms);
    const pauses = runs.map((run) =>
      run.longest_gap_ms ? `${run.longest_gap_ms} ms` : `< ${run.outage_resolution_ms} ms`,
    );
    const passed = runs.filter(({ verdict }) => verdict === "passed").length;
    const failed = new Set(
      runs.flatMap(({ checks }) =>
        checks.flatMap((check) => (check.violations.length > 0 ? check.name : [])),
      ),
    );
    rows.push([
      basename(program),
      name,
      pauses[runs.length >> 1] ?? "",
      pauses.at(-1) ?? "",
      `${passed} of ${rounds}`,
      [...failed].join(", ") || "none",
    ]);
  }
}
console.log(table(rows));
