// Derives the settings of a node from its configuration and the machine.
import { readFileSync } from "node:fs";
import { hostname } from "node:os";
import { declaredSchedule } from "#backup/schedule/declared-schedules.ts";
import type { DeclaredSchedules } from "#backup/schedule/schedule-record.ts";
import type { ClusterAddresses } from "#cluster/membership/network/addresses.ts";
import { programDirectory } from "#config/installation.ts";
import { clusterListener } from "#config/listener.ts";
import type { ServerConfig } from "#config/server-config.ts";
import type { DeviceRequest } from "#core/audit/device-record.ts";
import { declaredDevice, readDeviceSettings, unknownOptions } from "#core/audit/device-settings.ts";
import { declaredFileProblem } from "#core/audit/devices/declared-file.ts";
import { isLoopbackHost } from "#lib/address/host-port.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import { formatHostPort } from "#lib/base/host-port.ts";
import type { Logger } from "#lib/base/logger.ts";
import { BUILD_DATE, COFFER_VERSION, VAULT_VERSION } from "#lib/base/version.ts";
import type { Machine } from "#lib/process/machine.ts";
import { threadLogOptions } from "../logging/start-logging.ts";
import { planResources } from "./resource-plan.ts";

export type NodeSettings = Readonly<ReturnType<typeof nodeSettings>>;

const DEFAULT_AUTOPILOT_MS = 2000;

export function nodeSettings(config: ServerConfig, machine: Machine, dataDirectory: string) {
  const { cluster } = config.storage;
  const hasPeers = cluster !== undefined && cluster.retryJoin.length > 0;
  const maxBodyBytes = Math.max(0, ...config.listeners.map(({ limits }) => limits.maxRequestBytes));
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
    plan: planResources(machine, { hasPeers, requestThreads: config.node.requestThreads, maxBodyBytes }),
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

export type AuditSettings = Readonly<ReturnType<typeof auditSettings>>;

/** @throws Error that names the block and the rule that it violates */
export function auditSettings({ auditDevices, node }: Pick<ServerConfig, "auditDevices" | "node">) {
  return {
    declared: declaredDevices(auditDevices),
    /** `undefined`: not configured. */
    allowsApiCreation: node.allowsApiAuditCreation,
    allowsPrefix: node.allowsAuditLogPrefix,
  };
}

/** @throws Error for an invalid block */
export function declaredDevices(blocks: ServerConfig["auditDevices"]): DeviceRequest[] {
  return blocks.map((block) => {
    try {
      return declaredDevice(block);
    } catch (error) {
      throw new Error(`audit "${block.type}" "${block.path}": ${(error as Error).message}`);
    }
  });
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

/** Reads the files that the blocks name. @throws Error that names the block and its invalid key */
export function declaredSchedules({
  scheduleBlocks,
}: Pick<ServerConfig, "scheduleBlocks">): DeclaredSchedules {
  const resolved = (text: string): string =>
    text.startsWith("file://") ? readFileSync(text.slice("file://".length), "utf8").trim() : text;
  return new Map(
    scheduleBlocks.map(({ name, values }) => {
      try {
        const texts = Array.from(
          values,
          ([key, value]) => [key, resolved(utf8Text(value.reveal()))] as const,
        );
        return [name, declaredSchedule(new Map(texts))];
      } catch (error) {
        throw new Error(`snapshot_schedule "${name}": ${(error as Error).message}`);
      }
    }),
  );
}
