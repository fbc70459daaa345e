// Autopilot's settings. They are stored for the whole cluster, and have Vault's names and defaults
// (https://developer.hashicorp.com/vault/api-docs/system/storage/raftautopilot).
import type { Transaction } from "#core/state/transaction.ts";
import { formatDuration } from "#lib/base/duration.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";

export interface AutopilotConfig {
  readonly cleansUpDeadServers: boolean;
  /** A member that was silent for longer is unhealthy. */
  readonly lastContactMs: number;
  /** A member that was silent for longer is dead. */
  readonly deadMs: number;
  /** A member that lacks more entries of the log is unhealthy. */
  readonly maxTrailingLogs: number;
  /** Dead voters are removed only while at least this many voters remain; 0: not set. */
  readonly minQuorum: number;
  /** A new member must be healthy for this long before it gets a vote. */
  readonly stabilizationMs: number;
  readonly disablesUpgradeMigration: boolean;
}

/** Settings that are `undefined` keep their values. */
export type AutopilotChanges = {
  readonly [Name in keyof AutopilotConfig]?: AutopilotConfig[Name] | undefined;
};

export const DEFAULT_AUTOPILOT: AutopilotConfig = {
  cleansUpDeadServers: false,
  lastContactMs: 10_000,
  deadMs: 24 * 3_600_000,
  maxTrailingLogs: 1000,
  minQuorum: 0,
  stabilizationMs: 10_000,
  disablesUpgradeMigration: false,
};

export const AUTOPILOT_KEY = clusterKey("core", "autopilot");
export const autopilotRecord = jsonRecord<AutopilotConfig>("autopilot", 1);

export function readAutopilot(transaction: Transaction): AutopilotConfig {
  return transaction.read(autopilotRecord, AUTOPILOT_KEY) ?? DEFAULT_AUTOPILOT;
}

export function changeAutopilot(transaction: Transaction, changes: AutopilotChanges): void {
  const given = Object.fromEntries(Object.entries(changes).filter(([, value]) => value !== undefined));
  const config: AutopilotConfig = { ...readAutopilot(transaction), ...given };
  const fault = autopilotFault(config);
  if (fault !== undefined) throw new VaultError("invalid_request", fault);
  transaction.write(autopilotRecord, AUTOPILOT_KEY, config);
}

/** @returns why the settings are invalid, in Vault's wording */
export function autopilotFault(config: AutopilotConfig): string | undefined {
  if (config.cleansUpDeadServers && config.minQuorum < 3) {
    return "min_quorum must be set when cleanup_dead_servers is set and it should at least be 3; cleanup_dead_servers: true";
  }
  if (config.cleansUpDeadServers && config.deadMs < 60_000) {
    return "dead_server_last_contact_threshold should not be set to less than 1m";
  }
  return undefined;
}

export function autopilotBody(config: AutopilotConfig): JsonObject {
  return {
    cleanup_dead_servers: config.cleansUpDeadServers,
    dead_server_last_contact_threshold: formatDuration(config.deadMs),
    disable_upgrade_migration: config.disablesUpgradeMigration,
    last_contact_threshold: formatDuration(config.lastContactMs),
    max_trailing_logs: config.maxTrailingLogs,
    min_quorum: config.minQuorum,
    server_stabilization_time: formatDuration(config.stabilizationMs),
  };
}
