// A whole Kubernetes on this machine, with one node whose pods run: for root. It has a network of its own without a way out, and ends with
// the process that started it.
import { type ChildProcess, spawn } from "node:child_process";
import { accessSync, chmodSync, constants, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { findProgram, PROGRAM_FOLDERS } from "../programs.ts";
import { removeCgroups } from "./cgroups.ts";
import { ClusterShell } from "./cluster-shell.ts";

const CNI = process.env.CNI_BIN ?? "/usr/lib/cni";
/** Programs, and how to install them. */
const NEEDED: readonly [install: string, ...programs: string[]][] = [
  [
    "micromamba create -y -p FOLDER -c conda-forge kubernetes-server kubernetes-client kubernetes-helm etcd, and KUBERNETES_BIN=FOLDER/bin",
    ...["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy"],
    ...["kubectl", "helm"],
  ],
  [
    "apt-get install busybox containerd containernetworking-plugins iproute2 iptables runc util-linux",
    ...["busybox", "containerd", `${CNI}/ptp`, "ip", "iptables", "runc", "unshare"],
  ],
];
/** Reaps the processes of pods, which only the first process in a place of its own can. */
const FIRST_PROCESS = 'exec 3<&0; "$@" <&3 & wait $!';

/** What there must be; undefined: all of it is here. */
export function missingForCluster(): string | undefined {
  if (process.getuid?.() !== 0) return "only root can start a node";
  const reasons = NEEDED.flatMap(([install, ...programs]) => {
    const missing = programs.filter((program) => !isHere(program));
    return missing.length > 0 ? [`there is no ${missing.join(", ")}: ${install}`] : [];
  });
  return reasons.length > 0 ? reasons.join("\n") : undefined;
}

function isHere(program: string): boolean {
  if (!program.startsWith("/")) return findProgram(program) !== undefined;
  try {
    accessSync(program, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

export class WholeCluster implements AsyncDisposable {
  readonly folder = mkdtempSync(join(tmpdir(), "coffer-node-"));
  readonly shell = new ClusterShell(this.folder);
  readonly #child: ChildProcess;
  readonly #ended: Promise<void>;

  private constructor() {
    const own = ["--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"];
    const inside = join(import.meta.dirname, "inside.ts");
    const command = ["sh", "-c", FIRST_PROCESS, "sh", process.execPath, "--no-warnings", inside, this.folder];
    this.#child = spawn("unshare", [...own, ...command], {
      stdio: ["pipe", "pipe", "inherit"],
      env: { ...process.env, PATH: PROGRAM_FOLDERS.join(delimiter) },
    });
    this.#ended = new Promise((resolve) => this.#child.once("exit", () => resolve()));
  }

  /** @throws Error when it does not start: what failed is on stderr */
  static async start(): Promise<WholeCluster> {
    const cluster = new WholeCluster();
    const ready = new Promise((resolve) => cluster.#child.stdout?.once("data", resolve));
    await Promise.race([ready, cluster.#ended]);
    if (cluster.#child.exitCode === null && cluster.#child.signalCode === null) {
      cluster.#writeEntrance();
      return cluster;
    }
    await cluster[Symbol.asyncDispose]();
    throw new Error("the cluster did not start");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.stdin?.end();
    await this.#ended;
    removeCgroups(this.folder);
    rmSync(this.folder, { recursive: true, force: true });
  }

  #writeEntrance(): void {
    const variables = {
      KUBECONFIG: join(this.folder, "kubeconfig"),
      KUBECACHEDIR: join(this.folder, "kubectl"),
      CONTAINERD_ADDRESS: join(this.folder, "containerd.sock"),
      CONTAINERD_NAMESPACE: "k8s.io",
      // The volumes are mounted only in the node's mount namespace.
      NODE_ROOT: `/proc/${this.#child.pid}/root`,
      PATH: PROGRAM_FOLDERS.join(delimiter),
    };
    const exports = Object.entries(variables).map(([name, value]) => `export ${name}='${value}'\n`);
    writeFileSync(
      this.shell.entrance,
      `#!/bin/sh\n${exports.join("")}exec nsenter --target ${this.#child.pid} --net "$@"\n`,
    );
    chmodSync(this.shell.entrance, 0o755);
  }
}
