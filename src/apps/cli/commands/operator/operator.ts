// `operator`: seal, unseal, step-down and members. Larger subcommands have separate files.
import { type FlagSet, switchFlag, textFlag } from "#lib/base/flags/flag.ts";
import { pastedKey } from "#lib/base/pasted-key.ts";
import { isJsonObject, type JsonObject, objectsIn } from "#lib/client/json-text.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { type CommandGroup, defineCommand, lazyCommand, lazyGroup } from "../../command.ts";
import { promptHidden, readOneValue, warnOfSecretInArguments } from "../../input/prompt.ts";
import { printTable, printValue } from "../../output/print.ts";
import { plainText } from "../../output/text.ts";
import { getLeader, printSealStatus } from "../status.ts";

const unseal = defineCommand({
  summary: "Unseal a server",
  usage: "[options] [KEY]",
  description:
    "Enters an unseal key on a sealed server. The server is unsealed when the threshold of keys is " +
    "reached. Without KEY the command prompts for it without echoing, which keeps it out of your " +
    "shell's history.",
  examples: [
    ["Enter a key at the prompt:", "operator unseal"],
    ["Read the key from standard input:", "{program} operator unseal - < key.txt"],
    ["Discard the keys that were entered:", "operator unseal -reset"],
  ],
  flags: {
    migrate: switchFlag("The key is used to migrate from one seal to another."),
    recovery: switchFlag("The key is a recovery key. Use this if the auto-unseal seal is lost."),
    reset: switchFlag("Discard the keys that were entered."),
  },
  async run(call) {
    const body = call.flags.reset
      ? { reset: true }
      : {
          key: pastedKey(await readUnsealKey(call)),
          reset: false,
          migrate: call.flags.migrate,
          ...(call.flags.recovery && { recovery: true }),
        };
    const client = await call.clientWithoutToken();
    const what = call.flags.reset ? "Error resetting unseal process" : "Error unsealing";
    const status = await call.attempt(what, client.json({ method: "PUT", path: "sys/unseal", json: body }));
    if (!isJsonObject(status)) throw new CliError(`${what}: the server's response is empty`, 2);
    const leader = await call.attempt("Error checking leader status", getLeader(client));
    await printSealStatus(call, status, leader);
  },
});

async function readUnsealKey(call: Call<FlagSet>): Promise<string> {
  const [key] = call.args;
  if (key === "-") return await readOneValue(call);
  if (key !== undefined) {
    warnOfSecretInArguments(call, "unseal key");
    return key;
  }
  return await promptHidden(
    call,
    "Unseal Key (will be hidden): ",
    'pass "-" to read the key from standard input',
  );
}

const seal = defineCommand({
  summary: "Seal a server",
  description:
    "Seals the server: it discards its keys and rejects requests until it is unsealed again. Keys that were entered for an unseal in progress are discarded.",
  examples: [["Seal the server:", "operator seal"]],
  output: "plain",
  async run(call) {
    await call.write("Error sealing", "sys/seal");
    call.say("Success! Vault is sealed.");
  },
});

const stepDown = defineCommand({
  summary: "Make the leader step down",
  description: "Makes the active node transfer leadership to another node.",
  examples: [
    ["Transfer leadership to another node:", "operator step-down"],
    ["Transfer it to a specific node:", "operator step-down -to=node2"],
  ],
  flags: { to: textFlag("Name of the node to transfer leadership to. The default is any eligible node.") },
  output: "plain",
  async run(call) {
    await call.write(
      "Error stepping down",
      "sys/step-down",
      call.flags.to ? { server_id: call.flags.to } : undefined,
    );
    call.say(`Success! Stepped down: ${(await call.client()).origin}`);
  },
});

const MEMBER_COLUMNS: readonly (readonly [title: string, name: string])[] = [
  ["Host Name", "hostname"],
  ["API Address", "api_address"],
  ["Cluster Address", "cluster_address"],
  ["Active Node", "active_node"],
  ["Version", "version"],
  ["Upgrade Version", "upgrade_version"],
  ["Redundancy Zone", "redundancy_zone"],
  ["Last Echo", "last_echo"],
];

const members = defineCommand({
  summary: "List the nodes of the cluster",
  description: "Lists the nodes known to the leader, with their addresses and the time of the last contact.",
  examples: [["List the nodes:", "operator members"]],
  output: "format",
  async run(call) {
    const response = await call.readExisting("Error reading members", "sys/ha-status");
    const nodes = objectsIn(response?.data?.nodes);
    if (call.format !== "table") return await printValue(call, { Nodes: nodes });
    // Redundancy zones are shown only if there are any.
    const shown = MEMBER_COLUMNS.filter(
      ([, name]) => name !== "redundancy_zone" || nodes.some((node) => Boolean(node[name])),
    );
    const rows = nodes.map((node) => shown.map(([, name]) => cellOf(node, name)));
    printTable(call, [shown.map(([title]) => title), ...rows]);
  },
});

function cellOf(node: JsonObject, name: string): string {
  const text = plainText(node[name] ?? "");
  // Without fractions of seconds.
  return name === "last_echo" ? text.replace(/\.\d+/, "") : text;
}

export const group: CommandGroup = {
  description: "Commands for operators: initialization, unsealing, keys and cluster members.",
  examples: [
    ["Initialize a new cluster:", "operator init"],
    ["Unseal a server:", "operator unseal"],
    ["List the members:", "operator members"],
  ],
  missing: ["import", "usage", "utilization"],
  entries: {
    diagnose: lazyCommand(
      "Diagnose problems that prevent a server from starting",
      () => import("./diagnose.ts"),
      "diagnose",
    ),
    drill: lazyCommand("Verify that a snapshot can be restored", () => import("./drill.ts"), "drill"),
    "generate-root": lazyCommand(
      "Generate a root token with a quorum of keys",
      () => import("./generate-root.ts"),
      "generateRoot",
    ),
    init: lazyCommand("Initialize a new cluster", () => import("./init.ts"), "init"),
    health: lazyCommand(
      "Show what is wrong with the cluster, and what to do",
      () => import("./health.ts"),
      "health",
    ),
    "key-status": lazyCommand(
      "Show the status of the encryption key",
      () => import("./encryption-key.ts"),
      "keyStatus",
    ),
    members,
    migrate: lazyCommand(
      "Copy a stopped cluster's data to another storage backend",
      () => import("./migrate.ts"),
      "migrate",
    ),
    raft: lazyGroup("Manage the Raft cluster", () => import("./raft.ts")),
    rekey: lazyCommand("Generate new unseal or recovery keys", () => import("./rekey.ts"), "rekey"),
    rotate: lazyCommand("Rotate the encryption key", () => import("./encryption-key.ts"), "rotate"),
    rotation: lazyCommand(
      "Show the age of credentials and keys, and how to rotate them",
      () => import("./rotation.ts"),
      "rotation",
    ),
    "rotate-keys": lazyCommand(
      "Generate new unseal or recovery keys (same as rekey)",
      () => import("./rekey.ts"),
      "rotateKeys",
    ),
    seal,
    site: lazyGroup("Manage disaster recovery (DR) sites", () => import("./site.ts")),
    "step-down": stepDown,
    unseal,
    "upgrade-check": lazyCommand(
      "Check whether this version can join or replace members",
      () => import("./upgrade-check.ts"),
      "upgradeCheck",
    ),
    verify: lazyCommand(
      "Check the integrity and health of a running cluster",
      () => import("./verify.ts"),
      "verify",
    ),
  },
};
