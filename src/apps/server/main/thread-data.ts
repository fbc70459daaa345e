// The data with which threads are started. It is copied. Its only secrets are the listeners' keys, and
// those of a shared store, and of `initialize` and `snapshot_schedule` blocks.
import { hostname } from "node:os";
import type { MessagePort } from "node:worker_threads";
import type { DeclaredSchedules } from "#backup/schedule/schedule-record.ts";
import type { ClusterAddresses } from "#cluster/membership/network/addresses.ts";
import type { NodeRecord } from "#cluster/membership/node-file.ts";
import type { PluginOptions } from "#config/plugins.ts";
import type { ServerConfig } from "#config/server-config.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import type { TlsOptions } from "#lib/http/tls-options.ts";
import type { SharedStoreSettings } from "#physical/store-types.ts";
import { DEFAULT_LOG_LIMITS } from "#storage/log/log-limits.ts";
import { servedListeners } from "../listener-certificates/served-listener.ts";
import type { ThreadLogOptions } from "../logging/start-logging.ts";
import type { SharedMemory } from "../threads/shared-memory.ts";
import { auditSettings, type NodeSettings } from "./node-settings.ts";

export type RequestThreadData = Readonly<ReturnType<typeof requestThreadData>>;

export interface LogThreadData {
  /** To the consensus thread. */
  port: MessagePort;
  /** Wakes the log thread. */
  bell: SharedArrayBuffer;
  status: SharedArrayBuffer;
  directory: string;
  whenAbsent: "create" | "refuse";
}

export interface ConsensusThreadData {
  memory: SharedMemory;
  dataDirectory: string;
  record: NodeRecord;
  addresses: ClusterAddresses;
  placement?: NodeSettings["placement"];
  log: ThreadLogOptions;
  maxMounts: number;
  sharedStore?: SharedStoreSettings | undefined;
  /** To the main thread, which reads this thread's metrics through it. */
  telemetryPort: MessagePort;
  /** To the request threads, for proposals. */
  ports: readonly MessagePort[];
  /** To all other threads, for calls about the cluster. */
  clusterPorts: { main: MessagePort; requests: readonly MessagePort[] };
}

export interface RequestThreadInput {
  settings: NodeSettings;
  config: ServerConfig;
  memory: SharedMemory;
  identity: { readonly record: NodeRecord };
  startTls: ReadonlyMap<string, TlsOptions>;
  declaredSchedules: DeclaredSchedules;
  /** The response of sys/config/state/sanitized. */
  configuration: JsonObject;
}

/** What tells one request thread from the others, and connects it to them. */
interface ThreadPlace {
  index: number;
  /** A count for each listener, in shared memory. */
  openConnections: Int32Array;
  ports: {
    main: MessagePort;
    consensus: MessagePort;
    cluster: MessagePort;
    /** From the first request thread, which hosts the plugins, to the others. Empty: plugins are disabled. */
    plugins: readonly MessagePort[];
  };
}

export function requestThreadData(
  { settings, config, memory, identity, configuration, startTls, declaredSchedules }: RequestThreadInput,
  thread: ThreadPlace,
) {
  return {
    ...thread,
    memory,
    record: identity.record,
    addresses: settings.addresses,
    autopilotIntervalMs: settings.autopilotIntervalMs,
    serviceRegistration: config.serviceRegistration,
    /** The log is in a store that all nodes share. */
    sharesStore: config.storage.sharedStore !== undefined,
    plan: settings.plan,
    listeners: servedListeners(config.listeners, settings.dataDirectory),
    startTls,
    maxEntryBytes: usableEntryBytes(config.storage),
    systemLimits: config.leases,
    lockouts: config.userLockouts,
    facts: settings.facts,
    log: settings.log,
    /** The level at which completed requests are logged; `undefined` for none. */
    requestsLevel: config.log.requestsLevel,
    /** Standbys serve reads themselves. */
    readsOnStandbys: config.node.readsOnStandbys,
    /** Maximum age of reads at a node without a leader; 0: no stale reads. */
    staleReadsMs: config.node.staleReadsMs,
    staleReadsWithoutQuorum: config.node.staleReadsWithoutQuorum,
    pausesBackgroundWork: config.node.pausesBackgroundWork,
    kmipNamespacePorts: config.node.kmipNamespacePorts,
    storageType: config.storage.type,
    telemetry: config.telemetry,
    /** The response of sys/config/state/sanitized. */
    configuration,
    /** The configured name. The cluster may have another one by now. */
    clusterName: config.node.clusterName,
    hostName: hostname(),
    dataDirectory: settings.dataDirectory,
    /** For the first schedule of snapshots. `undefined`: there is none. */
    snapshotFolder: config.node.snapshotFolder,
    declaredSchedules,
    /** `undefined`: there is no `initialize` block. */
    declaredRequests: thread.index === 0 ? config.selfInit?.requests : undefined,
    /** `undefined`: plugins are disabled. */
    plugins: config.plugins,
    /** Response headers that name this node. */
    nodeHeaders: settings.nodeHeaders,
    webPage: config.node.uiEnabled ? { otherNodes: otherNodes(config) } : undefined,
    audit: auditSettings(config),
    /** Directories in which the API may not create audit files. */
    forbiddenAuditFolders: ownFolders(settings, config.plugins),
    /** Directories in which audit files must not look like configuration. */
    configFolders: config.folders ?? [],
    /** 53 random bits that identify the proposals of this thread. */
    origin: randomOrigin(),
  };
}

/** Directories whose files the server reads or runs. */
export function ownFolders(
  { dataDirectory, programDirectory }: Pick<NodeSettings, "dataDirectory" | "programDirectory">,
  plugins: Pick<PluginOptions, "directory"> | undefined,
): string[] {
  return [dataDirectory, programDirectory, ...(plugins ? [plugins.directory] : [])];
}

/** 53 random bits that identify a thread's proposals among those of all threads of all nodes. */
function randomOrigin(): number {
  const view = new DataView(randomBytes(8).buffer);
  return (view.getUint32(0) & 0x001f_ffff) * 0x1_0000_0000 + view.getUint32(4);
}

/** Where browsers can find the other nodes, which is where this node looks for them. */
function otherNodes({ storage }: ServerConfig): string[] {
  const { retryJoin = [] } = storage.cluster ?? {};
  return retryJoin.flatMap(({ leader }) => ("apiAddr" in leader ? leader.apiAddr : []));
}

/** Raft drops a larger entry along with the other writes of its batch, as if the leader had changed. */
export function usableEntryBytes({
  maxEntryBytes,
  sharedStore,
}: Pick<ServerConfig["storage"], "maxEntryBytes" | "sharedStore">): number {
  return sharedStore ? maxEntryBytes : Math.min(maxEntryBytes, DEFAULT_LOG_LIMITS.entryBytes);
}
