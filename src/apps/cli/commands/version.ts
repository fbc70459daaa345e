// Prints the version of this program, and the versions that the server has run.
import { versionLine } from "#lib/base/version.ts";
import { isJsonObject } from "#lib/client/json-text.ts";
import { CliError } from "../cli-error.ts";
import { defineCommand } from "../command.ts";
import { printEnvelope, printTable } from "../output/print.ts";
import { plainText } from "../output/text.ts";

export const version = defineCommand({
  summary: "Print the CLI version",
  usage: "",
  description: "Prints the version of this binary. For the server's version, use status.",
  examples: [["Print the version:", "version"]],
  output: "plain",
  maxArguments: Number.POSITIVE_INFINITY,
  isLocal: true,
  async run(call) {
    call.say(versionLine(call.program));
  },
});

export const versionHistory = defineCommand({
  summary: "Print the server's version history",
  description: "Lists the versions that the server has run and when each was installed.",
  examples: [["Print the history:", "version-history"]],
  async run(call) {
    const envelope = await call.list("Error reading version history", "sys/version-history");
    if (envelope?.data === undefined) throw new CliError("No version history found", 2);
    if (!call.isHumanReadable) return await printEnvelope(call, envelope);
    const keys = Array.isArray(envelope.data.keys) ? envelope.data.keys.map((key) => plainText(key)) : [];
    const rows = keys.map((version) => [version, ...detailsOf(envelope.data?.key_info, version)]);
    printTable(call, [["Version", "Installation Time", "Build Date"], ...rows]);
  },
});

function detailsOf(keyInfo: unknown, version: string): string[] {
  const detail = isJsonObject(keyInfo) ? keyInfo[version] : undefined;
  if (!isJsonObject(detail)) return ["", ""];
  return [plainText(detail.timestamp_installed ?? ""), plainText(detail.build_date ?? "")];
}
