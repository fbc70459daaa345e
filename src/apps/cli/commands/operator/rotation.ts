// `operator rotation`: lists old keys and credentials, with the command that rotates each.
import { integerFlag } from "#lib/base/flags/flag.ts";
import { commandLine } from "#lib/base/shell-word.ts";
import { type JsonObject, objectsIn } from "#lib/client/json-text.ts";
import { defineCommand } from "../../command.ts";
import { printTable, printValue } from "../../output/print.ts";
import { plainText } from "../../output/text.ts";

const DAY_MS = 86_400_000;

export const rotation = defineCommand({
  summary: "Show the age of credentials and keys, and how to rotate them",
  description:
    "Lists the credentials that this server uses or manages in external systems, the barrier key, the " +
    "unseal or recovery keys, transit keys, and tokens that never expire. Items are sorted oldest " +
    "first, each with the command that rotates it. Secret values are never shown.",
  examples: [
    ["Show everything:", "operator rotation"],
    ["Show what has not been rotated in 90 days:", "operator rotation -older-than=90"],
  ],
  flags: { "older-than": integerFlag("Show only items last rotated more than this many days ago.") },
  output: "format",
  isNeverWrapped: true,
  async run(call) {
    const response = await call.readExisting("Error reading the credentials", "sys/internal/ui/credentials");
    if (response?.data?.is_complete === false)
      call.terminal.err(
        "WARNING! The list is incomplete: it covers at most 50,000 tokens and 10,000 credentials.\n",
      );
    const leastMs = (call.flags["older-than"] ?? 0) * DAY_MS;
    const items = objectsIn(response?.data?.credentials)
      .filter((item) => ageOf(item) >= leastMs)
      .sort((a, b) => ageOf(b) - ageOf(a));
    if (call.format !== "table") return await printValue(call, items);
    const rows = items.map((item) => [
      // Unseal and recovery keys have no name.
      `${plainText(item.mount ?? "")}${plainText(item.name ?? "")}` || `${plainText(item.kind ?? "")} keys`,
      plainText(item.kind ?? ""),
      item.changed ? `${Math.floor(ageOf(item) / DAY_MS)} days` : "unknown",
      item.next_change ? plainText(item.next_change).slice(0, 10) : "-",
      withAddress(plainText(item.renew ?? ""), call.target.address),
    ]);
    printTable(call, [["Name", "Kind", "Age", "Next Rotation", "Rotate With"], ...rows]);
  },
});

/** The server adds the namespace, but cannot know how the user reaches it. */
function withAddress(command: string, address: string | undefined): string {
  return command.replace(/^vault(?: [a-z]+)+/, (start) => commandLine(start, { address }));
}

/** In milliseconds; an unknown age sorts as oldest. */
function ageOf({ changed }: JsonObject): number {
  return typeof changed === "string" ? Date.now() - Date.parse(changed) : Number.POSITIVE_INFINITY;
}
