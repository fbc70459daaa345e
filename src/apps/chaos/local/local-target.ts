// `-local`: starts a temporary cluster, and selects the faults that this machine allows.
import { existsSync } from "node:fs";
import { WHY_READS_ARE_UNVERIFIED } from "#storage/level/read-protection.ts";
import { ChaosError, UsageError } from "../chaos-error.ts";
import type { SkippedFault } from "../report/report.ts";
import type { Target } from "../target.ts";
import { canLimitFileSize, diskFaults } from "./faults/disk-faults.ts";
import type { Fault, Faults } from "./faults/fault.ts";
import { networkFaults } from "./faults/network-faults.ts";
import { processFaults } from "./faults/process-faults.ts";
import { stateFaults } from "./faults/state-faults.ts";
import { LocalCluster } from "./local-cluster.ts";
import { localDriver } from "./local-driver.ts";
import { WorkDirectory } from "./work-directory.ts";

/** Lets the project's own tests put the cluster on another seal or storage backend, and break those too. */
export interface Dependencies {
  readonly seal?: string | undefined;
  readonly storage?: string | undefined;
  readonly faults?: Faults;
}

export interface LocalOptions {
  /** Empty for all. */
  readonly faultNames: readonly string[];
  readonly durationMs: number | undefined;
  readonly seed: number;
  readonly port: number | undefined;
  readonly previousRelease: string | undefined;
  readonly dependencies: Dependencies;
  readonly interrupted: AbortSignal;
  readonly say: (line: string) => void;
}

/** @throws ChaosError */
export async function startLocalTarget(options: LocalOptions): Promise<Target> {
  const { dependencies, say, seed, durationMs } = options;
  const selected = select(options);
  const needs = (what: Fault["needs"]): boolean => selected.some(([, fault]) => fault.needs === what);
  await using resources = new AsyncDisposableStack();
  const directory = resources.use(await WorkDirectory.create());
  say(`Starting three nodes in ${directory.path} (-seed=${seed})`);
  const hasProxies = needs("proxies") && canPartition();
  const hasSmallDisks = needs("small disks") && dependencies.storage === undefined;
  const cluster = resources.use(
    await LocalCluster.start({
      ...options,
      ...dependencies,
      directory: directory.path,
      hasProxies,
      hasSmallDisks,
    }),
  );
  if (options.interrupted.aborted) throw new ChaosError("interrupted before the load started");
  const skipped = selected.flatMap(([name, fault]): SkippedFault[] => {
    const reason = obstacleTo(fault, cluster, options);
    return reason === undefined ? [] : [{ name, reason }];
  });
  const [impossible] = options.faultNames.length > 0 ? skipped : [];
  if (impossible) throw new UsageError(`-fault=${impossible.name}: ${impossible.reason}`);
  const possible = selected.filter(([name]) => !skipped.some((fault) => fault.name === name));
  const owned = resources.move();
  return {
    endpoints: cluster.nodes.map((node) => ({ name: node.name, client: cluster.root(node) })),
    namespace: "",
    driver: localDriver({ cluster, faults: Object.fromEntries(possible), seed, durationMs }),
    labelOf: (address) => cluster.nodes.find(({ node }) => node.apiAddress === address)?.name ?? address,
    skippedFaults: (injected) => [
      ...skipped,
      ...possible.flatMap(([name]) =>
        injected.has(name) ? [] : [{ name, reason: "the run stopped first" }],
      ),
    ],
    keepLogs: () => {
      directory.keep();
      say(`The nodes' logs are in ${directory.path}/local. To repeat these faults, add -seed=${seed}`);
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}

function select({ faultNames, dependencies }: LocalOptions): [string, Fault][] {
  const all: Faults = {
    ...processFaults,
    ...networkFaults,
    ...diskFaults,
    ...stateFaults,
    ...dependencies.faults,
  };
  const unknown = faultNames.find((name) => !Object.hasOwn(all, name));
  if (unknown !== undefined)
    throw new UsageError(`-fault: expected ${Object.keys(all).join(", ")}, not ${JSON.stringify(unknown)}`);
  return Object.entries(all).filter(([name]) => faultNames.length === 0 || faultNames.includes(name));
}

function canPartition(): boolean {
  return existsSync("/proc/net/tcp");
}

function obstacleTo({ needs }: Fault, cluster: LocalCluster, options: LocalOptions): string | undefined {
  if (needs === "proxies" && !canPartition()) return "needs Linux";
  if (needs === "previous release" && options.previousRelease === undefined) return "needs -previous-release";
  if (needs !== "small disks" && needs !== "raft storage" && needs !== "verified reads") return undefined;
  if (options.dependencies.storage !== undefined) return "the nodes have no disks";
  if (needs === "raft storage") return undefined;
  if (needs === "verified reads") return WHY_READS_ARE_UNVERIFIED;
  return cluster.disks.areMounted || canLimitFileSize() ? undefined : "needs Linux, and root or prlimit";
}
