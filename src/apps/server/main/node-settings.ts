// Derives the settings of a node from its configuration and the machine.
import { availableParallelism, hostname } from "node:os";
import type { ClusterAddresses } from "#cluster/membership/network/addresses.ts";
import { programDirectory } from "#config/installation.ts";
import { clusterListener } from "#config/listener.ts";
import type { ServerConfig } from "#config/server-config.ts";
import { declaredDevice, readDeviceSettings, unknownOptions } from "#core/audit/device-settings.ts";
import { declaredFileProblem } from "#core/audit/devices/declared-file.ts";
import { isLoopbackHost } from "#lib/address/host-port.ts";
import { formatHostPort } from "#lib/base/host-port.ts";
import type { Logger } from "#lib/base/logger.ts";
import { BUILD_DATE, COFFER_VERSION, VAULT_VERSION } from "#lib/base/version.ts";
import { availableMemory, canSharePorts, openFileLimit } from "#lib/process/platform.ts";
import { threadLogOptions } from "../logging/start-logging.ts";

export type NodeSettings = Readonly<ReturnType<typeof nodeSettings>>;

export interface Machine {
  /** The processors and bytes that this process may use, within the limits of its cgroup. */
  processors: number;
  memoryBytes: number;
  /** Without `reusePort`, only one thread can listen on a port. */
  lacksPortSharing?: boolean;
  /** The limit of open files, if it is known. */
  descriptors?: number | undefined;
}

/** The least memory that a request thread needs for code, caches and heap. */
const THREAD_BYTES = 160 * 1024 * 1024;
const MIB = 1024 * 1024;
/** For threads, the Raft log, other members and external systems. */
const OWN_DESCRIPTORS = 128;
/** LevelDB keeps this many tables open, or a fifth of the descriptors if that is less. */
const OPEN_TABLES = 1000;
const DEFAULT_AUTOPILOT_MS = 2000;

export function nodeSettings(config: ServerConfig, machine: Machine, dataDirectory: string) {
  const { cluster } = config.storage;
  const hasPeers = cluster !== undefined && cluster.retryJoin.length > 0;
  const requestThreads = machine.lacksPortSharing
    ? 1
    : (config.node.requestThreads ?? requestThreadsFor(machine, hasPeers));
  return {
    /** The configured name of this node; `undefined`: the node chooses one. */
    nodeId: nodeIdOf(config),
    /** `undefined`: the cluster has one site. */
    site: cluster?.site,
    placement: placementOf(config),
    dataDirectory,
    addresses: clusterAddresses(config),
    /** How often autopilot checks the members. */
    autopilotIntervalMs: cluster?.autopilotUpdateIntervalMs ?? DEFAULT_AUTOPILOT_MS,
    /** `undefined`: the node has no certificate for other members. */
    nodeCertificateLifetimeMs: cluster?.nodeCertificateLifetimeMs,
    programDirectory: programDirectory(),
    requestThreads,
    requestBudgetBytes: requestBudgetFor(machine, requestThreads),
    maxConnections: maxConnectionsFor(machine, requestThreads),
    cacheBytes: cacheBytesFor(machine),
    facts: {
      vaultVersion: VAULT_VERSION,
      cofferVersion: COFFER_VERSION,
      buildDate: BUILD_DATE,
      storageType: config.storage.type,
      sealType: config.seal.type,
      unsealsItself: config.seal.type !== "shamir",
      initializesItself: config.selfInit !== undefined,
      apiAddress: config.addresses.apiAddr,
      clusterAddress: `https://${formatHostPort(config.addresses.clusterAddr)}`,
      isInspectable: config.node.isInspectable,
    },
    /** Response headers that name this node, if configured. */
    nodeHeaders: nodeHeaders(config),
    log: threadLogOptions(config.log),
  };
}

/**
 * A container's host name changes whenever it is created, so a node with data keeps the name that it chose
 * first. Several nodes without data may run on one machine.
 */
function nodeIdOf({ storage, addresses }: ServerConfig): string | undefined {
  const { cluster, path, sharedStore } = storage;
  if (sharedStore !== undefined) return `${hostname()}:${addresses.clusterAddr.port}`;
  return cluster?.nodeId ?? (path === undefined ? hostname() : undefined);
}

/** A cluster on loopback addresses is on one machine by design, and many machines are named localhost. */
function placementOf({ storage, addresses }: ServerConfig): { host?: string; zone?: string } {
  if (storage.cluster === undefined || storage.sharedStore !== undefined) return {};
  const isNamed = !isLoopbackHost(addresses.clusterAddr.host) && !/^localhost(\.|$)/.test(hostname());
  const { host = isNamed ? hostname() : undefined, zone } = storage.cluster;
  return { ...(host !== undefined && { host }), ...(zone !== undefined && { zone }) };
}

function clusterAddresses({ storage, listeners, addresses }: ServerConfig): ClusterAddresses {
  const { apiAddr, clusterAddr, forwardingAddr } = addresses;
  const bound = clusterListener(listeners, clusterAddr);
  return {
    isClustered: storage.cluster !== undefined,
    listen: bound?.clusterAddress ?? clusterAddr,
    listenForwarding: bound?.forwardingAddress ?? forwardingAddr,
    apiAddr,
    clusterAddr: formatHostPort(clusterAddr),
    forwardingAddr: formatHostPort(forwardingAddr),
  };
}

function nodeHeaders({ node, storage }: ServerConfig): Record<string, string> {
  const nodeId = storage.cluster?.nodeId;
  return {
    ...(node.sendsHostname && { "X-Vault-Hostname": hostname() }),
    ...(node.sendsRaftNodeId && nodeId !== undefined && { "X-Vault-Raft-Node-ID": nodeId }),
  };
}

/** One per CPU, except one for Raft (docs/decisions/threads.md), and fewer if memory is short. */
export function requestThreadsFor({ processors, memoryBytes }: Machine, hasPeers: boolean): number {
  const byMemory = Math.floor((memoryBytes - THREAD_BYTES) / THREAD_BYTES);
  return Math.max(1, Math.min(processors - (hasPeers ? 1 : 0), byMemory, 16));
}

/** Half of the memory, unless the node itself needs more. A thread's connections use at most 1.5 GiB. */
function requestBudgetFor({ memoryBytes }: Machine, requestThreads: number): number {
  const spare = Math.min(memoryBytes / 2, memoryBytes - 2 * THREAD_BYTES);
  return Math.max(96 * MIB, Math.min(spare, requestThreads * 1536 * MIB));
}

/** Per listener and thread. A node exits if it has no descriptor left for a new log segment or table. */
export function maxConnectionsFor(
  { descriptors = Number.POSITIVE_INFINITY }: Machine,
  requestThreads: number,
): number {
  const spare = descriptors - OWN_DESCRIPTORS - Math.min(descriptors / 5, OPEN_TABLES);
  return Math.floor(Math.max(spare, descriptors / 4) / requestThreads);
}

function cacheBytesFor({ memoryBytes }: Machine): number {
  return Math.max(8 * MIB, Math.min(64 * MIB, Math.floor(memoryBytes / 32)));
}

/** Node takes cgroup limits into account. */
export async function thisMachine(): Promise<Machine> {
  const limit = process.constrainedMemory();
  const memoryBytes = limit > 0 && limit < Number.MAX_SAFE_INTEGER ? limit : availableMemory();
  return {
    processors: availableParallelism(),
    memoryBytes,
    descriptors: openFileLimit(),
    lacksPortSharing: !(await canSharePorts()),
  };
}

export type AuditSettings = Readonly<ReturnType<typeof auditSettings>>;

/** @throws Error that names the block and the rule that it violates */
export function auditSettings({ auditDevices, node }: Pick<ServerConfig, "auditDevices" | "node">) {
  const declared = auditDevices.map((block) => {
    try {
      return declaredDevice(block);
    } catch (error) {
      throw new Error(`audit "${block.type}" "${block.path}": ${(error as Error).message}`);
    }
  });
  return {
    declared,
    /** `undefined`: not configured. */
    allowsApiCreation: node.allowsApiAuditCreation,
    allowsPrefix: node.allowsAuditLogPrefix,
  };
}

/**
 * The `audit` blocks whose files cannot be opened. They do not prevent a start: another device may work, and
 * a volume may be mounted later. @throws Error for an invalid block
 */
export function auditFileProblems(config: Pick<ServerConfig, "auditDevices" | "node">): string[] {
  return auditSettings(config).declared.flatMap((device) => {
    const problem = declaredFileProblem(readDeviceSettings(device).target);
    return problem === undefined ? [] : [`audit "${device.type}" "${device.path}": ${problem}`];
  });
}

/** At startup and after SIGHUP. @throws Error for an invalid block */
export function reportAuditProblems(
  config: Pick<ServerConfig, "auditDevices" | "node">,
  logger: Logger,
): void {
  for (const device of auditSettings(config).declared)
    for (const name of unknownOptions(device))
      logger.warn(`audit "${device.type}" "${device.path}": option ${JSON.stringify(name)} is ignored`);
  for (const problem of auditFileProblems(config)) logger.error(problem);
}
