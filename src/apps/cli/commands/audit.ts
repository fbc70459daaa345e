import { switchFlag, textFlag } from "#lib/base/flags/flag.ts";
import { isJsonObject, type Json } from "#lib/client/json-text.ts";
import { type CommandGroup, defineCommand } from "../command.ts";
import { readDataArguments } from "../input/data-arguments.ts";
import { cleanPath } from "../input/paths.ts";
import { printSuccess, printTable, printValue } from "../output/print.ts";
import { plainText } from "../output/text.ts";

export const list = defineCommand({
  summary: "List the audit devices",
  description: "Lists the enabled audit devices. The exit code is 2 if there are none.",
  examples: [
    ["List the devices:", "audit list"],
    ["List the devices with their options:", "audit list -detailed"],
  ],
  flags: { detailed: switchFlag("Show options and replication status.") },
  output: "format",
  async run(call) {
    const devices = (await call.readExisting("Error listing audits", "sys/audit"))?.data ?? {};
    if (call.format !== "table") return await printValue(call, devices);
    const paths = Object.keys(devices).sort();
    if (paths.length === 0) {
      call.say("No audit devices are enabled.");
      return 2;
    }
    const rows = paths.map((path) => rowOf(path, devices[path], call.flags.detailed));
    const further = call.flags.detailed ? ["Replication", "Options"] : [];
    printTable(call, [["Path", "Type", "Description", ...further], ...rows]);
    return 0;
  },
});

function rowOf(path: string, device: Json | undefined, detailed: boolean): string[] {
  if (!isJsonObject(device)) return [path];
  const row = [path, plainText(device.type ?? ""), plainText(device.description ?? "")];
  return detailed
    ? [...row, device.local === true ? "local" : "replicated", optionsText(device.options)]
    : row;
}

function optionsText(options: Json | undefined): string {
  if (!isJsonObject(options)) return "";
  const names = Object.keys(options).sort();
  return names.map((name) => `${name}=${plainText(options[name])}`).join(" ");
}

const enable = defineCommand({
  summary: "Enable an audit device",
  usage: "[options] TYPE [CONFIG K=V...]",
  description:
    "Enables an audit device of the given type with the given options. The path defaults to the type.",
  examples: [
    ["Write the audit log to a file:", "audit enable file file_path=/var/log/audit.log"],
    [
      "Write to standard output, without hashing values:",
      "audit enable -path=debug file file_path=stdout log_raw=true",
    ],
  ],
  flags: {
    description: textFlag("Description of the device."),
    local: switchFlag("Do not replicate the device to other clusters."),
    path: textFlag("Path of the device. The default is its type."),
  },
  output: "plain",
  takesData: true,
  predict: [["file", "syslog", "socket"], "nothing"],
  async run(call) {
    const type = call.argument(0).trim();
    const path = cleanPath(call.flags.path ?? type);
    const options = await readDataArguments(call.terminal, call.args.slice(1));
    const body = { type, description: call.flags.description ?? "", options, local: call.flags.local };
    const response = await call.write("Error enabling audit device", `sys/audit/${path}`, body);
    printSuccess(call, response, `Success! Enabled the ${type} audit device at: ${path}/`);
  },
});

const disable = defineCommand({
  summary: "Disable an audit device",
  usage: "[options] PATH",
  description:
    "Disables the audit device at the given path. The argument is the path, not the type. Existing log entries are kept.",
  examples: [["Disable the device at file/:", "audit disable file/"]],
  output: "plain",
  predict: ["audit device"],
  async run(call) {
    const path = cleanPath(call.argument(0));
    const response = await call.delete("Error disabling audit device", `sys/audit/${path}`);
    printSuccess(call, response, `Success! Disabled audit device (if it was enabled) at: ${path}/`);
  },
});

export const group: CommandGroup = {
  description:
    "Manages audit devices, which record every request and response. If none of the enabled devices can write, the server stops responding: enable at least two.",
  examples: [
    ["List the devices:", "audit list"],
    ["Write the audit log to a file:", "audit enable file file_path=/var/log/audit.log"],
  ],
  entries: {
    disable,
    enable,
    list,
  },
};
