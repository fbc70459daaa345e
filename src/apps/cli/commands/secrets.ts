import { switchFlag } from "#lib/base/flags/flag.ts";
import { CliError } from "../cli-error.ts";
import { type CommandGroup, defineCommand } from "../command.ts";
import { cleanPath } from "../input/paths.ts";
import { printSuccess } from "../output/print.ts";
import { disableCommand, moveCommand, SECRETS_ENGINE } from "./mount-commands.ts";
import { configFlags, enableFlags, engineFlags, newMount, printMounts, tuneBody } from "./mounts.ts";

export const list = defineCommand({
  summary: "List secrets engines",
  description: 'Lists the mounted secrets engines. A TTL of "system" means the system\'s default.',
  examples: [
    ["List the engines:", "secrets list"],
    ["List them with all details:", "secrets list -detailed"],
  ],
  flags: { detailed: switchFlag("Show TTLs, options, versions and more.") },
  output: "format",
  async run(call) {
    const response = await call.readExisting("Error listing secrets engines", "sys/mounts");
    if (response?.data === undefined) throw new CliError("the server returned no mounts", 2);
    return await printMounts(call, response.data, { detailed: call.flags.detailed, kind: "secrets" });
  },
});

const enable = defineCommand({
  summary: "Enable a secrets engine",
  usage: "[options] TYPE",
  description:
    "Enables a secrets engine of the given type. It serves all requests whose path starts with the path of the mount. The path defaults to the type.",
  examples: [
    ["Enable a key-value engine with versions:", "secrets enable -path=team -version=2 kv"],
    ["Mount transit:", "secrets enable transit"],
    ["Enable an engine with a maximum lease TTL:", "secrets enable -max-lease-ttl=30m database"],
  ],
  flags: { ...enableFlags, ...engineFlags },
  output: "plain",
  predict: [
    ["kv", "kv-v2", "transit", "pki", "ssh", "totp", "database", "aws", "kubernetes", "ldap", "rabbitmq"],
  ],
  async run(call) {
    const mount = newMount(call.argument(0).trim(), call.flags);
    const response = await call.post("Error enabling", `sys/mounts/${mount.path}`, mount.body);
    printSuccess(call, response, `Success! Enabled the ${mount.type} secrets engine at: ${mount.path}/`);
  },
});

const tune = defineCommand({
  summary: "Tune a secrets engine",
  usage: "[options] PATH",
  description:
    "Changes the given settings of the engine at the given path. The argument is the path, not the type.",
  examples: [["Change the default TTL:", "secrets tune -default-lease-ttl=72h pki/"]],
  flags: { ...configFlags, ...engineFlags },
  output: "plain",
  predict: ["secret mount"],
  async run(call) {
    const path = cleanPath(call.argument(0));
    const response = await call.post(
      `Error tuning secrets engine ${path}/`,
      `sys/mounts/${path}/tune`,
      tuneBody(call.flags),
    );
    printSuccess(call, response, `Success! Tuned the secrets engine at: ${path}/`);
  },
});

const move = moveCommand(SECRETS_ENGINE, {
  summary: "Move a secrets engine to another path",
  description:
    "Moves an engine with its data and settings, and waits until it is finished. WARNING! Its existing leases are revoked.",
  examples: [["Move secret/ to generic/:", "secrets move secret/ generic/"]],
});

const disable = disableCommand(SECRETS_ENGINE, {
  summary: "Disable a secrets engine and delete its data",
  description:
    "Disables the engine at the given path. The argument is the path, not the type. Its leases are revoked and its data is deleted.",
  examples: [["Disable the engine at team/:", "secrets disable team/"]],
});

export const group: CommandGroup = {
  description: "Manages secrets engines and their settings.",
  examples: [
    ["List the engines:", "secrets list"],
    ["Enable a key-value engine with versions:", "secrets enable -path=team -version=2 kv"],
  ],
  entries: {
    disable,
    enable,
    list,
    move,
    tune,
  },
};
