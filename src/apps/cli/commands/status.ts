// `status`: whether a server is sealed, and which node leads. Scripts read this output and the exit code.

import type { FlagSet } from "#lib/base/flags/flag.ts";
import { commandLine } from "#lib/base/shell-word.ts";
import {
  isJsonObject,
  type Json,
  type JsonObject,
  numberOf,
  objectOf,
  textsOf,
} from "#lib/client/json-text.ts";
import { ApiError } from "#lib/client/response.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import type { Call } from "../call.ts";
import { CliError } from "../cli-error.ts";
import { defineCommand } from "../command.ts";
import { printData, printRows } from "../output/print.ts";
import { plainText } from "../output/text.ts";

export const status = defineCommand({
  summary: "Print seal and HA status",
  description: [
    "Shows whether the server is sealed and which node is active. This also works on a sealed server.",
    "The exit code is 0 if the server is unsealed, 2 if it is sealed, and 1 for errors.",
  ],
  examples: [
    ["Print the status:", "status"],
    ["Use it in a script:", "status -format=json | jq .sealed"],
  ],
  async run(call) {
    const status = await checked(call, "seal status", getSealStatus);
    const leader = await checked(call, "leader status", getLeader);
    await printSealStatus(call, status, leader);
    const warnings = textsOf(status.warnings);
    if (call.format === "table") for (const warning of warnings) call.warn(warning);
    if (call.terminal.stderrIsTty && call.format === "table" && warnings.length === 0)
      call.terminal.err(nextStep(call.program, call.target.address, status));
    return status.sealed === true ? 2 : 0;
  },
});

/** @returns advice for a new or sealed server */
function nextStep(
  program: string,
  address: string | undefined,
  { initialized, sealed, recovery_seal: hasAutoUnseal }: JsonObject,
): string {
  const operator = (word: string): string => commandLine(`${program} operator ${word}`, { address });
  if (initialized === false) return `\nThe cluster is not initialized: use "${operator("init")}".\n`;
  if (sealed !== true) return "";
  if (hasAutoUnseal === true)
    return "\nThe server is sealed. It unseals automatically when its seal is reachable: see its log for details.\n";
  return `\nThe server is sealed: use "${operator("unseal")}" to enter a key.\n`;
}

async function getSealStatus(client: VaultClient): Promise<JsonObject> {
  const status = await client.json({ method: "GET", path: "sys/seal-status" });
  if (!isJsonObject(status)) throw new CliError("Error checking seal status: the response is empty");
  return status;
}

/** For commands where exit code 2 is a result: all failures, including client settings, exit with 1. */
export async function checked<T>(
  call: Call<FlagSet>,
  what: string,
  ask: (client: VaultClient) => Promise<T>,
): Promise<T> {
  try {
    return await call.attempt(`Error checking ${what}`, ask(await call.clientWithoutToken()));
  } catch (error) {
    throw error instanceof CliError ? new CliError(error.message, 1, error) : error;
  }
}

/** A sealed node may reject this request. */
export async function getLeader(client: VaultClient): Promise<JsonObject> {
  try {
    return objectOf(await client.json({ method: "GET", path: "sys/leader" }));
  } catch (error) {
    if (error instanceof ApiError && error.status === 503) return { ha_enabled: true };
    throw error;
  }
}

type Row = readonly [string, string];

export async function printSealStatus(
  call: Call<FlagSet>,
  status: JsonObject,
  leader: JsonObject,
): Promise<void> {
  if (!call.isHumanReadable) {
    await printData(call, { ...inFixedOrder(status), ...leaderMembers(leader) }, "fixed");
    return;
  }
  const rows = [...sealRows(status), ...leaderRows(leader, status.sealed === true)];
  printRows(call, rows, ([name, value]) =>
    name === "Sealed" ? value === "true" : name === "Initialized" && value === "false",
  );
}

const FIELD_ORDER = [
  "type",
  "initialized",
  "sealed",
  "t",
  "n",
  "progress",
  "nonce",
  "version",
  "build_date",
  "migration",
  "cluster_name",
  "cluster_id",
  "recovery_seal",
  "storage_type",
];

function inFixedOrder(status: JsonObject): JsonObject {
  const known = FIELD_ORDER.filter((name) => Object.hasOwn(status, name));
  const others = Object.keys(status).filter((name) => !known.includes(name));
  return Object.fromEntries([...known, ...others].map((name) => [name, status[name] ?? null]));
}

/** Go's zero time stands for "never". */
const ZERO_TIME = "0001-01-01T00:00:00Z";

/** Omits fields that are false, empty or zero, except `ha_enabled` and `active_time`. */
function leaderMembers(leader: JsonObject): JsonObject {
  const names = [
    "is_self",
    "active_time",
    "leader_address",
    "leader_cluster_address",
    "performance_standby",
    "performance_standby_last_remote_wal",
    "last_wal",
    "raft_committed_index",
    "raft_applied_index",
  ];
  // Go cannot omit a time field, so Vault's client prints the zero time.
  const members: JsonObject = { ...leader, active_time: leader.active_time || ZERO_TIME };
  const known = names.filter((name) => name === "active_time" || isKnown(members[name]));
  return {
    ha_enabled: leader.ha_enabled === true,
    ...Object.fromEntries(known.map((name) => [name, members[name] ?? null])),
  };
}

function isKnown(value: Json | undefined): boolean {
  if (typeof value === "string") return value !== "" && !isZeroTime(value);
  return value === true || (numberOf(value) ?? 0) !== 0;
}

function isZeroTime(text: string): boolean {
  return text.startsWith(ZERO_TIME.slice(0, -1));
}

function sealRows(status: JsonObject): Row[] {
  const text = (name: string) => plainText(status[name] ?? "");
  const recovery = status.recovery_seal === true;
  const rows: Row[] = [["Seal Type", text("type")]];
  if (recovery) rows.push(["Recovery Seal Type", text("recovery_seal_type") || "shamir"]);
  rows.push(["Initialized", text("initialized")], ["Sealed", text("sealed")]);
  rows.push([recovery ? "Total Recovery Shares" : "Total Shares", text("n")], ["Threshold", text("t")]);
  if (status.sealed === true) {
    rows.push(["Unseal Progress", `${text("progress")}/${text("t")}`], ["Unseal Nonce", text("nonce")]);
  }
  if (status.migration === true) rows.push(["Seal Migration in Progress", "true"]);
  rows.push(["Version", text("version")]);
  if (text("build_date") !== "") rows.push(["Build Date", text("build_date")]);
  rows.push(["Storage Type", text("storage_type")]);
  if (text("cluster_name") !== "")
    rows.push(["Cluster Name", text("cluster_name")], ["Cluster ID", text("cluster_id")]);
  if (status.removed_from_cluster === true) rows.push(["Removed From Cluster", "true"]);
  return rows;
}

function leaderRows(leader: JsonObject, isSealed: boolean): Row[] {
  const enabled = leader.ha_enabled === true;
  const rows: Row[] = [["HA Enabled", String(enabled)]];
  if (!enabled || isSealed) return rows;
  const text = (name: string) => plainText(leader[name] ?? "");
  rows.push(["HA Cluster", text("leader_cluster_address")]);
  if (leader.is_self === true) {
    rows.push(["HA Mode", "active"]);
    if (isKnown(leader.active_time)) rows.push(["Active Since", text("active_time")]);
  } else {
    rows.push(["HA Mode", leader.performance_standby === true ? "performance standby" : "standby"]);
    if (text("leader_address") !== "") rows.push(["Active Node Address", text("leader_address")]);
  }
  if (isKnown(leader.raft_committed_index)) rows.push(["Raft Committed Index", text("raft_committed_index")]);
  if (isKnown(leader.raft_applied_index)) rows.push(["Raft Applied Index", text("raft_applied_index")]);
  return rows;
}
