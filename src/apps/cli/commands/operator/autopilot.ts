// `operator raft autopilot`: the members' health as autopilot sees it, and its settings.
import { durationFlag, integerFlag, maybeFlag } from "#lib/base/flags/flag.ts";
import { definedMembers, isJsonObject, type Json, type JsonObject, objectOf } from "#lib/client/json-text.ts";
import { CliError } from "../../cli-error.ts";
import { type CommandGroup, defineCommand } from "../../command.ts";
import { printData, printRows, printValue, printWarnings } from "../../output/print.ts";
import { escapeControls, plainText } from "../../output/text.ts";

const state = defineCommand({
  summary: "Show the health of the cluster members",
  description:
    "Shows the cluster as seen by autopilot: its health, its failure tolerance and the state of each member.",
  examples: [["Show the members' health:", "operator raft autopilot state"]],
  output: "format",
  extraFormats: ["pretty"],
  async run(call) {
    const path = "sys/storage/raft/autopilot/state";
    const state = (await call.read("Error checking autopilot state", path))?.data;
    if (state === undefined) throw new CliError("No autopilot state found", 2);
    if (call.format === "json" || call.format === "yaml")
      return await printValue(call, stateMembers(state), "fixed");
    call.terminal.out(stateText(state));
  },
});

/** Machine-readable output, with the field names of Vault's client, which differ from the API's. */
function stateMembers(state: JsonObject): JsonObject {
  const servers = objectOf(state.servers);
  return {
    Healthy: state.healthy === true,
    FailureTolerance: state.failure_tolerance ?? 0,
    Servers: Object.fromEntries(Object.entries(servers).map(([id, server]) => [id, serverMembers(server)])),
    Leader: state.leader ?? "",
    Voters: state.voters ?? null,
    NonVoters: state.non_voters ?? null,
    RedundancyZones: state.redundancy_zones ?? null,
    Upgrade: state.upgrade_info ?? null,
    OptimisticFailureTolerance: state.optimistic_failure_tolerance ?? 0,
    ...(state.quorum_risks !== undefined && { QuorumRisks: state.quorum_risks }),
  };
}

function serverMembers(server: Json): JsonObject {
  if (!isJsonObject(server)) return {};
  return {
    ID: server.id ?? "",
    Name: server.name ?? "",
    Address: server.address ?? "",
    NodeStatus: server.node_status ?? "",
    LastContact: server.last_contact ?? "",
    LastTerm: server.last_term ?? 0,
    LastIndex: server.last_index ?? 0,
    Healthy: server.healthy === true,
    StableSince: server.stable_since ?? "",
    Status: server.status ?? "",
    Version: server.version ?? "",
    UpgradeVersion: server.upgrade_version ?? "",
    RedundancyZone: server.redundancy_zone ?? "",
    NodeType: server.node_type ?? "",
  };
}

function stateText(state: JsonObject): string {
  const lines = [
    `Healthy:                         ${plainText(state.healthy)}`,
    `Failure Tolerance:               ${plainText(state.failure_tolerance ?? 0)}`,
    `Leader:                          ${plainText(state.leader ?? "")}`,
    ...namesUnder("Voters", state.voters),
    ...namesUnder("Non Voters", state.non_voters),
    ...namesUnder("Quorum Depends On", riskNames(state.quorum_risks)),
    "Servers:",
  ];
  const servers = objectOf(state.servers);
  for (const id of Object.keys(servers).sort()) lines.push(`   ${id}`, ...serverLines(servers[id]));
  return `${lines.map(escapeControls).join("\n")}\n\n`;
}

function riskNames(risks: Json | undefined): string[] {
  return (Array.isArray(risks) ? risks : []).map(objectOf).map(({ kind = "", name = "", voters }) => {
    const names = Array.isArray(voters) ? voters.map(plainText).join(", ") : "";
    return `${plainText(kind)} ${plainText(name)} (${names})`;
  });
}

function namesUnder(title: string, names: Json | undefined): string[] {
  if (!Array.isArray(names) || names.length === 0) return [];
  return [`${title}:`, ...names.map((name) => `   ${plainText(name)}`)];
}

function serverLines(server: Json | undefined): string[] {
  if (!isJsonObject(server)) return [];
  const rows: [string, Json | undefined][] = [
    ["Name", server.name],
    ["Address", server.address],
    ["Status", server.status],
    ["Node Status", server.node_status],
    ["Healthy", server.healthy],
    ["Last Contact", server.last_contact],
    ["Last Term", server.last_term],
    ["Last Index", server.last_index],
    ["Version", server.version],
    ["Upgrade Version", server.upgrade_version],
    ["Redundancy Zone", server.redundancy_zone],
    ["Host", server.host],
    ["Node Type", server.node_type],
  ];
  const present = rows.filter(([, value]) => value !== undefined && value !== "");
  return present.map(([title, value]) => `      ${`${title}:`.padEnd(19)}${plainText(value)}`);
}

/** In display order, with their titles. */
const SETTINGS = [
  "Cleanup Dead Servers",
  "Last Contact Threshold",
  "Dead Server Last Contact Threshold",
  "Server Stabilization Time",
  "Min Quorum",
  "Max Trailing Logs",
  "Disable Upgrade Migration",
].map((title) => [title, title.toLowerCase().replaceAll(" ", "_")] as const);

const getConfig = defineCommand({
  summary: "Print the autopilot settings",
  description: "Prints the settings of autopilot.",
  examples: [["Print the autopilot settings:", "operator raft autopilot get-config"]],
  async run(call) {
    const path = "sys/storage/raft/autopilot/configuration";
    const config = (await call.read("Error reading autopilot configuration", path))?.data;
    if (config === undefined) throw new CliError("No autopilot configuration found", 2);
    if (!call.isHumanReadable) return await printData(call, config);
    const present = SETTINGS.filter(([, name]) => Object.hasOwn(config, name));
    printRows(
      call,
      present.map(([title, name]) => [title, plainText(config[name])] as const),
    );
  },
});

const setConfig = defineCommand({
  summary: "Change the autopilot settings",
  description: "Changes the given autopilot settings and keeps the others.",
  examples: [
    [
      "Remove members that have been dead for a day:",
      "operator raft autopilot set-config -cleanup-dead-servers=true -dead-server-last-contact-threshold=24h -min-quorum=3",
    ],
  ],
  flags: {
    "cleanup-dead-servers": maybeFlag("Remove dead members. Requires -min-quorum."),
    "dead-server-last-contact-threshold": durationFlag(
      "Time without contact after which a member is considered dead.",
    ),
    "disable-upgrade-migration": maybeFlag("Do not promote members of a newer version automatically."),
    "last-contact-threshold": durationFlag(
      "Time without contact after which a member is considered unhealthy.",
    ),
    "max-trailing-logs": integerFlag(
      "Number of log entries by which a healthy member can lag behind the leader.",
    ),
    "min-quorum": integerFlag("Minimum number of members to keep. At least 3."),
    "server-stabilization-time": durationFlag(
      "Time for which a new member must be healthy before it becomes a voter.",
    ),
  },
  output: "format",
  async run(call) {
    // -min-quorum is min_quorum in the API.
    const settings = Object.entries(call.flags).map(([name, value]) => [name.replaceAll("-", "_"), value]);
    const body = definedMembers(Object.fromEntries(settings));
    const response = await call.write(
      "Error writing autopilot configuration",
      "sys/storage/raft/autopilot/configuration",
      body,
    );
    printWarnings(call, response?.warnings);
  },
});

export const group: CommandGroup = {
  description:
    "Autopilot monitors the members' health, promotes healthy new members to voters and removes dead ones.",
  examples: [
    ["Show the members' health:", "operator raft autopilot state"],
    [
      "Remove dead members automatically:",
      "operator raft autopilot set-config -cleanup-dead-servers=true -min-quorum=3",
    ],
  ],
  entries: {
    "get-config": getConfig,
    "set-config": setConfig,
    state,
  },
};
