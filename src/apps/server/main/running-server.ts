// The main thread of a running server: it owns the node's own state, and serves neither requests nor Raft.
import type { KmsLibrary } from "#config/kms-library.ts";
import type { ServerConfig } from "#config/server-config.ts";
import type { ReloadOutcome } from "#config/setting-changes.ts";
import { KeyMemory } from "#core/barrier/key-memory.ts";
import type { QuorumOperations } from "#core/sealing/quorum/quorum-operations.ts";
import type { SealManager } from "#core/sealing/seal-manager.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { Logger } from "#lib/base/logger.ts";
import { NodeStatus } from "#storage/shared/node-status.ts";
import type { DiskWatch } from "../disk/disk-watch.ts";
import { servedListeners } from "../listener-certificates/served-listener.ts";
import { prepareStartCertificates } from "../listener-certificates/start-certificates.ts";
import type { MainObservability } from "../observability/threads/main-observability.ts";
import type { SelfInitializer } from "../self-init/self-initializer.ts";
import { systemClock } from "../system-clock.ts";
import type { SharedMemory } from "../threads/shared-memory.ts";
import { tokenModules } from "../token-modules.ts";
import { type FirstRecords, type FirstRecordsAdditions, seedDevKv } from "./cluster/first-records.ts";
import type { NodeCluster } from "./cluster/node-cluster.ts";
import type { NodeJoining } from "./cluster/node-joining.ts";
import type { NodeSeal } from "./node-seal.ts";
import { type AuditSettings, reportAuditProblems } from "./node-settings.ts";
import type { NodeThreads } from "./node-threads.ts";

export interface DevInitOptions extends Pick<FirstRecordsAdditions, "selfInit"> {
  rootTokenId: string | undefined;
  kv: "1" | "2" | undefined;
}

export interface ServerParts {
  readonly dataDirectory: string;
  readonly memory: SharedMemory;
  readonly disk: DiskWatch;
  /** `undefined`: the data directory is temporary. */
  readonly directoryWatch: Disposable | undefined;
  readonly threads: NodeThreads;
  readonly observability: MainObservability;
  readonly cluster: NodeCluster;
  readonly seal: NodeSeal;
  readonly sealManager: SealManager;
  readonly quorum: QuorumOperations;
  readonly joining: NodeJoining;
  readonly firstRecords: FirstRecords;
  /** `undefined`: this node takes no part in self-initialization. */
  readonly selfInit: SelfInitializer | undefined;
}

export interface ReloadedSettings {
  /** Its listeners and addresses are those that the node runs with. */
  readonly config: ServerConfig;
  /** For sys/config/state/sanitized. */
  readonly configuration: JsonObject;
  readonly audit: AuditSettings;
}

/** With the transfer and the drain, this fits into the 30 s that service managers allow for a stop. */
const EXTERNAL_CALLS_MS = 5000;

export class RunningServer {
  readonly status: NodeStatus;
  readonly cluster: NodeCluster;
  readonly seal: NodeSeal;
  readonly sealManager: SealManager;
  /** Replaced by SIGHUP. */
  kmsLibraries: readonly KmsLibrary[];
  readonly #parts: ServerParts;

  constructor(parts: ServerParts, kmsLibraries: readonly KmsLibrary[]) {
    this.kmsLibraries = kmsLibraries;
    this.status = new NodeStatus(parts.memory.status);
    this.cluster = parts.cluster;
    this.seal = parts.seal;
    this.sealManager = parts.sealManager;
    this.#parts = parts;
    parts.disk.started();
  }

  /** Initializes a cluster with a single unseal key and unseals it, for -dev. */
  async initializeForDev(options: DevInitOptions): Promise<{ rootToken: string; unsealKey: string }> {
    const { firstRecords, threads, sealManager } = this.#parts;
    const seeds = options.kv ? [seedDevKv(options.kv)] : [];
    const made = await firstRecords.prepare({ shares: 1, threshold: 1 }, { ...options, seeds });
    await threads.commitInit(made);
    const unsealKey = made.shares.base64[0] ?? "";
    if (sealManager.isSealed) await sealManager.submit(unsealKey);
    return { rootToken: made.rootToken, unsealKey };
  }

  /**
   * SIGHUP: applies the reloadable settings.
   * @param isCurrent false if the new configuration is invalid, so that `settings` are the last valid ones
   * @returns the outcome for the list of seals
   */
  async reload(settings: ReloadedSettings, isCurrent: boolean, logger: Logger): Promise<ReloadOutcome> {
    const { config, configuration, audit } = settings;
    const { dataDirectory, seal, threads } = this.#parts;
    this.kmsLibraries = config.kmsLibraries;
    tokenModules.retryRejectedPins();
    const sealOutcome = await seal.reload(config, isCurrent);
    reportAuditProblems(config, logger);
    const failed = (reason: string): void => logger.error("could not reload TLS files", { reason });
    await prepareCertificates(config, dataDirectory, logger).catch((error: Error) => failed(error.message));
    const listeners = servedListeners(config.listeners, dataDirectory);
    const { requestsLevel } = config.log;
    for (const reason of await threads.reload({ listeners, requestsLevel, configuration, audit }))
      failed(reason);
    return sealOutcome;
  }

  /** Transfers leadership before a stop. */
  handOver(): Promise<void> {
    return this.#afterExternalCalls(() => this.cluster.membership.transferLeadership());
  }

  /** Transfers leadership for an operator or for autopilot. */
  stepDown(to: number | undefined): Promise<void> {
    return this.#afterExternalCalls(() => this.cluster.membership.stepDown(to));
  }

  /** The loss of leadership would abort the external calls of requests. */
  async #afterExternalCalls(transfer: () => Promise<void>): Promise<void> {
    const hasSuccessor = this.status.role === "leader" && this.status.get("votersBeside") > 0;
    await (hasSuccessor ? this.#parts.threads.betweenExternalCalls(EXTERNAL_CALLS_MS, transfer) : transfer());
  }

  /**
   * SIGTERM: completes pending work, seals the node, and stops the threads.
   * @param whileMember runs when the node serves no more clients, but still replicates and votes
   */
  async stop(deadlineMs: number, whileMember?: () => Promise<void>): Promise<void> {
    const { joining, cluster, threads, memory, seal, observability, disk } = this.#parts;
    this.#parts.directoryWatch?.[Symbol.dispose]();
    this.#parts.selfInit?.close();
    joining.close();
    await this.handOver();
    await threads.drain(deadlineMs);
    await whileMember?.();
    new KeyMemory(memory.keys).zero();
    await seal.close();
    await cluster.close();
    observability.close();
    await threads.stop();
    disk.close();
  }
}

export function prepareCertificates(
  config: ServerConfig,
  dataDirectory: string,
  logger: Logger,
): Promise<void> {
  const wallMs = systemClock.wallMs();
  return prepareStartCertificates({ config, dataDirectory, wallMs, logger: logger.named("tls") });
}
