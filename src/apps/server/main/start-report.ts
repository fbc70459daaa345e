// Operator messages: the startup banner, what the node waits for, when it serves, and what a reload changed.
import type { ListenerOptions } from "#config/listener.ts";
import type { ConfigDecision, ServerConfig } from "#config/server-config.ts";
import type { SettingChanges } from "#config/setting-changes.ts";
import type { SealManager } from "#core/sealing/seal-manager.ts";
import type { HostPort } from "#lib/address/host-port.ts";
import { formatHostPort } from "#lib/base/host-port.ts";
import type { Logger } from "#lib/base/logger.ts";
import { formatProblem } from "#lib/config-reader/config-problem.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import type { NodeSettings } from "./node-settings.ts";

export interface StartReportOptions {
  readonly sealManager: Pick<SealManager, "isSealed" | "config">;
  readonly status: Pick<NodeStatus, "get" | "announcements" | "changed">;
  /** The configuration names members to join, or the node has served a cluster before. */
  readonly expectsCluster: boolean;
  /** The server initializes and unseals itself. */
  readonly isDev: boolean;
  readonly logger: Logger;
  readonly sinceStartMs: () => number;
}

/** Settles when the node serves, or `stopping` aborts. */
export async function reportStart(options: StartReportOptions, stopping: AbortSignal): Promise<void> {
  const { logger, status, sinceStartMs } = options;
  if (!options.isDev) reportWait(options);
  if (await serves(status, stopping)) {
    logger.info("ready to serve", { since_start_ms: Math.round(sinceStartMs()) });
  }
}

function reportWait({ sealManager, expectsCluster, logger }: StartReportOptions): void {
  if (!sealManager.isSealed) return;
  let config: ReturnType<typeof sealManager.config>;
  try {
    config = sealManager.config();
  } catch {
    // The node keeps running: its vote counts, and the cluster's record can replace this one.
    logger.error("this node's seal record is corrupt: it can vote but cannot be unsealed");
    return;
  }
  if (config === undefined) {
    const hint =
      'this node is new: run "operator init" to create a cluster, or "operator raft join" to join one';
    if (!expectsCluster) logger.info(hint);
    return;
  }
  // A seal that unseals automatically reports its own problems.
  if (config.threshold === 0 || config.type !== "shamir") return;
  const { threshold, shares } = config;
  logger.warn('this node is sealed: enter its keys with "operator unseal"', {
    missing: threshold,
    of: shares,
  });
}

/** A node serves when it is unsealed and knows the leader. */
export async function serves(status: StartReportOptions["status"], stopping: AbortSignal): Promise<boolean> {
  while (!stopping.aborted) {
    const seen = status.announcements;
    if (status.get("unsealed") === 1 && status.get("leader") !== 0) return true;
    await status.changed(seen, stopping);
  }
  return false;
}

export function reportProblems({ warnings, notes }: ConfigDecision, logger: Logger): void {
  for (const warning of warnings) logger.warn(formatProblem(warning));
  for (const note of notes) logger.info(formatProblem(note));
}

/** Reports after SIGHUP which changed settings have taken effect, and which need a restart. */
export function reportChanges({ applied, needsRestart }: SettingChanges, logger: Logger): void {
  logger.info("configuration reloaded", applied.length > 0 ? { changed: applied.join(", ") } : {});
  if (needsRestart.length > 0)
    logger.warn("these changed settings take effect after a restart", { settings: needsRestart.join(", ") });
}

/** The block that Vault prints on standard output when it starts. */
export function banner(config: ServerConfig, settings: NodeSettings): string {
  const rows: [string, string][] = [
    ["Api Address", config.addresses.apiAddr],
    ["Cluster Address", `https://${shown(config.addresses.clusterAddr)}`],
    ...config.listeners.map((listener, at): [string, string] => [`Listener ${at + 1}`, describe(listener)]),
    ["Log Level", config.log.level],
    ["Request Threads", String(settings.plan.requestThreads)],
    ["Seal", config.seals.map(({ options }) => options.type).join(", ")],
    ["Storage", describeStorage(config)],
    [
      "Version",
      `Coffer v${settings.facts.cofferVersion} (compatible with Vault v${settings.facts.vaultVersion})`,
    ],
  ];
  const width = Math.max(...rows.map(([name]) => name.length));
  const lines = rows.map(([name, value]) => `${name.padStart(width + 4)}: ${value}`);
  return `==> Vault server configuration:\n\n${lines.join("\n")}\n\n==> Vault server started! Log data will stream in below:\n\n`;
}

function describe(listener: ListenerOptions): string {
  if (listener.socket) return `unix (addr: "${listener.socket.socketPath}", tls: "disabled")`;
  const tls = listener.tls ? "enabled" : "disabled";
  return `tcp (addr: "${shown(listener.address)}", cluster address: "${shown(listener.clusterAddress)}", tls: "${tls}")`;
}

function describeStorage({ storage }: ServerConfig): string {
  return storage.path === undefined ? storage.type : `${storage.type} (${storage.path})`;
}

/** An empty host listens on every interface. */
function shown({ host, port }: HostPort): string {
  return formatHostPort({ host: host || "0.0.0.0", port });
}
