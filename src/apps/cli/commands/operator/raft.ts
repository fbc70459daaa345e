// `operator raft`: the members of the cluster. Autopilot, snapshots and stopped nodes have their own files.
import { integerFlag, switchFlag, textFlag } from "#lib/base/flags/flag.ts";
import { isJsonObject, type Json, objectsIn } from "#lib/client/json-text.ts";
import { CliError } from "../../cli-error.ts";
import { type Command, type CommandGroup, defineCommand, lazyCommand, lazyGroup } from "../../command.ts";
import { readTextFile } from "../../input/text.ts";
import { printData, printEnvelope, printSuccess, printTable } from "../../output/print.ts";
import { plainText } from "../../output/text.ts";
import type { Terminal } from "../../terminal.ts";

const listPeers = defineCommand({
  summary: "List the members",
  description: "Lists the members of the Raft cluster and shows which are leader and voters.",
  examples: [["List the members:", "operator raft list-peers"]],
  output: "format",
  async run(call) {
    const what = "Error reading the raft cluster configuration";
    const envelope = await call.read(what, "sys/storage/raft/configuration");
    if (envelope?.data === undefined) throw new CliError("No raft cluster configuration found", 2);
    if (call.format !== "table") return await printEnvelope(call, envelope);
    const servers = serversOf(envelope.data.config);
    const hasSites = servers.some(({ site }) => site !== undefined);
    const rows = servers.map((server) => [
      plainText(server.node_id ?? ""),
      plainText(server.address ?? ""),
      server.leader === true ? "leader" : "follower",
      String(server.voter === true),
      ...(hasSites ? [plainText(server.site ?? "")] : []),
    ]);
    const titles = ["Node", "Address", "State", "Voter", ...(hasSites ? ["Site"] : [])];
    printTable(call, [titles, ...rows]);
  },
});

function serversOf(config: Json | undefined) {
  return isJsonObject(config) ? objectsIn(config.servers) : [];
}

const join = defineCommand({
  summary: "Join a node to the cluster",
  usage: "[options] [LEADER-API-ADDRESS | AUTO-JOIN-CONFIGURATION]",
  description:
    "Makes the node join the cluster with the given API address. Certificates and keys are given as PEM text or as @file.",
  examples: [
    ["Join with the address of any member:", "operator raft join https://node1:8200"],
    ["With the CA of the cluster:", "operator raft join -leader-ca-cert=@ca.pem https://node1:8200"],
    [
      "Join with automatic discovery of the members:",
      'operator raft join "provider=k8s label_selector=app=vault"',
    ],
  ],
  flags: {
    "auto-join-port": integerFlag("Port of the discovered members. The default is 8200."),
    "auto-join-scheme": textFlag("Scheme of the discovered members: https or http. The default is https."),
    "leader-ca-cert": textFlag("CA certificate that verifies the other node's certificate."),
    "leader-client-cert": textFlag("Client certificate for the connection to the other node."),
    "leader-client-key": textFlag("Private key of -leader-client-cert."),
    "leader-tls-servername": textFlag("Expected server name in the other node's certificate."),
    "non-voter": switchFlag("Join as a non-voter."),
    retry: switchFlag("Retry until the node has joined."),
  },
  async run(call) {
    const { flags, terminal } = call;
    const target = (call.args[0] ?? "").trim();
    const finds = target.includes("provider=");
    if (finds && call.given.has("leader-tls-servername"))
      throw new CliError("-leader-tls-servername needs an address, not an auto-join configuration");
    const body = {
      leader_api_addr: finds ? "" : target,
      auto_join: finds ? target : "",
      auto_join_scheme: finds ? (flags["auto-join-scheme"] ?? "https") : "",
      auto_join_port: finds ? (flags["auto-join-port"] ?? 8200) : 0,
      leader_ca_cert: await pemOf(terminal, flags["leader-ca-cert"], "leader CA certificate"),
      leader_client_cert: await pemOf(terminal, flags["leader-client-cert"], "leader client certificate"),
      leader_client_key: await pemOf(terminal, flags["leader-client-key"], "leader client key"),
      leader_tls_servername: flags["leader-tls-servername"] ?? "",
      retry: flags.retry,
      non_voter: flags["non-voter"],
    };
    const response = await call.request("Error joining the node to the Raft cluster", (client) =>
      client.json({ method: "POST", path: "sys/storage/raft/join", json: body }),
    );
    const joined = isJsonObject(response) && response.joined === true;
    if (!call.isHumanReadable) return await printData(call, { joined });
    call.terminal.out(`Key       Value\n---       -----\nJoined    ${plainText(joined)}\n`);
  },
});

/** `@file`, or the text itself. */
async function pemOf(terminal: Terminal, value: string | undefined, what: string): Promise<string> {
  if (value === undefined || !value.startsWith("@")) return value ?? "";
  return await readTextFile(terminal, value.slice(1), what);
}

const promote = memberCommand({
  word: "promote",
  summary: "Promote a non-voter to a voter",
  description: "Promotes a non-voter to a voter.",
  example: "Make node3 a voter:",
  failure: "Error promoting server",
  success: "Server promoted successfully!",
});

const demote = memberCommand({
  word: "demote",
  summary: "Demote a voter to a non-voter",
  description: "Demotes a voter to a non-voter, which still receives all data.",
  example: "Make node3 a non-voter:",
  failure: "Error demoting server",
  success: "Server demoted successfully!",
});

const removePeer = memberCommand({
  word: "remove-peer",
  summary: "Remove a member",
  description:
    "Removes a member from the Raft cluster. The member seals itself and cannot rejoin with its old data.",
  example: "Remove node3:",
  failure: "Error removing the peer from raft cluster",
  success: "Peer removed successfully!",
});

interface MemberChange {
  /** Name of the command, and last segment of its API path. */
  readonly word: "promote" | "demote" | "remove-peer";
  readonly summary: string;
  readonly description: string;
  readonly example: string;
  readonly failure: string;
  readonly success: string;
}

/** A command that changes the member whose id is its argument. */
function memberCommand({ word, summary, description, example, failure, success }: MemberChange): Command {
  return defineCommand({
    summary,
    usage: "[options] SERVER_ID",
    description,
    examples: [[example, `operator raft ${word} node3`]],
    output: "format",
    async run(call) {
      const body = { server_id: call.argument(0).trim() };
      const response = await call.write(failure, `sys/storage/raft/${word}`, body);
      printSuccess(call, response, success);
    },
  });
}

export const group: CommandGroup = {
  description: "Manages the Raft cluster: members, snapshots and autopilot.",
  examples: [
    ["Join a new node to a cluster:", "operator raft join https://node1:8200"],
    ["List the members:", "operator raft list-peers"],
    ["Save a snapshot of the cluster to a file:", "operator raft snapshot save backup.snap"],
  ],
  entries: {
    autopilot: lazyGroup("Show and configure autopilot", () => import("./autopilot.ts")),
    demote,
    join,
    "list-peers": listPeers,
    log: lazyCommand("Print the contents of a node's Raft log", () => import("./stopped-node.ts"), "log"),
    promote,
    recover: lazyCommand(
      "Recover a cluster from a single node after a permanent loss of quorum",
      () => import("./stopped-node.ts"),
      "recover",
    ),
    "remove-peer": removePeer,
    snapshot: lazyGroup("Save, restore and inspect snapshots", () => import("./snapshot.ts")),
  },
};
