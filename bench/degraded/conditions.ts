// The conditions that the benchmark imposes on a running cluster.
import { execFileSync, spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { until } from "#test/until.ts";
import type { VaultCluster } from "../process/vault-cluster.ts";
import type { NameServers } from "./name-servers.ts";

interface Stage {
  readonly cluster: VaultCluster;
  /** The leader's index. */
  readonly leader: number;
  readonly dns: NameServers;
  readonly busy: number;
  /** Helper processes exit after this time, even if the benchmark is killed. */
  readonly maxSeconds: number;
  /** Ends the condition. */
  readonly undo: DisposableStack;
}

const CUT_MS = 5000;

export const CONDITIONS = {
  /** The first name server is silent, and the network between the nodes is down for the first 5 s. */
  "slow-dns": ({ cluster, dns, undo }) => {
    dns.isFirstSilent = true;
    const cut = undo.use(new DisposableStack());
    for (const node of cluster.pids.keys()) dropIncoming(cluster, node, cut);
    undo.adopt(
      setTimeout(() => cut.dispose(), CUT_MS),
      clearTimeout,
    );
    undo.defer(() => {
      dns.isFirstSilent = false;
    });
  },

  /** All nodes share one core with busy processes. */
  cpu: (stage) => {
    const core = /Cpus_allowed_list:\s*(\d+)/.exec(readFileSync("/proc/self/status", "utf8"))?.[1] ?? "0";
    for (const pid of stage.cluster.pids) execFileSync("taskset", ["-apc", core, String(pid)]);
    const loops = `for i in $(seq ${stage.busy}); do while :; do :; done & done; wait`;
    startHelper(stage, ["taskset", "-c", core, "sh", "-c", loops]);
  },

  /** Each sync of the first leader takes 2 s. */
  "slow-disk": async (stage) => {
    const pid = String(stage.cluster.pids[stage.leader]);
    const delay = ["-e", "trace=fsync,fdatasync", "-e", "inject=fsync,fdatasync:delay_enter=2s"];
    startHelper(stage, ["strace", "-f", "-p", pid, ...delay]);
    const isTraced = () => /TracerPid:\s*[1-9]/.test(readFileSync(`/proc/${pid}/status`, "utf8"));
    await until("strace has attached", () => isTraced() || undefined);
  },

  /** The first leader can connect to the other nodes, but they cannot connect to it. */
  "one-way": ({ cluster, leader, undo }) => dropIncoming(cluster, leader, undo),
} satisfies Record<string, (stage: Stage) => void | Promise<void>>;

export type ConditionName = keyof typeof CONDITIONS;
export const CONDITION_NAMES = Object.keys(CONDITIONS) as ConditionName[];

/** Drops the packets to a node's cluster and forwarding ports. */
function dropIncoming(cluster: VaultCluster, node: number, undo: DisposableStack): void {
  const { port } = cluster.targetOf(node);
  const rule = ["INPUT", "-p", "tcp", "--dport", `${port + 1}:${port + 2}`, "-j", "DROP"];
  execFileSync("iptables", ["-A", ...rule]);
  undo.defer(() => execFileSync("iptables", ["-D", ...rule]));
}

/** `timeout` passes its signal on to the command's whole process group. */
function startHelper({ maxSeconds, undo }: Stage, command: readonly string[]): void {
  const child = spawn("timeout", [String(maxSeconds), ...command], { stdio: "ignore" });
  undo.defer(() => child.kill());
}
