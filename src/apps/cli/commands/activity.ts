// `activity`: searches the audit logs of all nodes.
import { integerFlag, textFlag } from "#lib/base/flags/flag.ts";
import { type JsonObject, numberOf, objectsIn } from "#lib/client/json-text.ts";
import type { Query } from "#lib/client/server-address.ts";
import { CliError } from "../cli-error.ts";
import { defineCommand } from "../command.ts";
import { printTable, printValue } from "../output/print.ts";
import { plainText } from "../output/text.ts";

const DEFAULT_LIMIT = 50;

/** The kinds that the API names differently. */
const API_KINDS = new Map([
  ["denied", "refused"],
  ["permissions", "rights"],
]);

const KINDS = ["read", "write", "delete", "login", "denied", "secrets", "permissions", "root-tokens"];

/** The server's error would list the API names. */
function apiKindOf(given: string): string {
  const kind = given.trim();
  if (!["", ...KINDS].includes(kind)) throw new CliError(`-kind must be one of ${KINDS.join(", ")}`);
  return API_KINDS.get(kind) ?? given;
}

export const activity = defineCommand({
  summary: "Search the audit logs of all nodes",
  usage: "[options] [PATH]",
  description: [
    "Lists the most recent requests, optionally only those for a path or prefix. Requests that differ only in time are grouped into one line with a count. Secret values are never shown.",
    'Requires the "read" and "sudo" capabilities on sys/internal/ui/activity.',
  ],
  examples: [
    ["Show who accessed a secret:", "activity secret/db"],
    ["Show a user's denied requests in the last week:", "activity -user=anna -kind=denied -since=7d"],
    ["Show who changed policies, groups or roles:", "activity -kind=permissions"],
  ],
  flags: {
    user: textFlag("Show only requests by this user or application: a name, entity ID or token accessor."),
    kind: textFlag(`Comma-separated kinds of request to show: ${KINDS.join(", ")}.`),
    since: textFlag("Start of the time range: a timestamp, or a duration before now such as 24h."),
    before: textFlag("End of the time range."),
    limit: integerFlag(`Maximum number of lines. The default is ${DEFAULT_LIMIT}.`),
  },
  output: "format",
  isNeverWrapped: true,
  async run(call) {
    const { limit = DEFAULT_LIMIT, before = "", ...filter } = call.flags;
    if (limit < 1) throw new CliError("-limit must be at least 1");
    const kind = filter.kind?.split(",").map(apiKindOf).join(",");
    const asked = { path: call.args[0], person: filter.user, kind, since: filter.since };
    const query = Object.entries(asked).flatMap(([name, value]) => (value ? [[name, value] as const] : []));
    const events: JsonObject[] = [];
    const gaps = new Set<string>();
    let last: JsonObject = {};
    // A long log is searched in several steps.
    for (let next = before; events.length < limit; next = plainText(last.next)) {
      const rest = { limit: `${limit - events.length}`, ...(next !== "" && { before: next }) };
      const left: Query = [...query, ...Object.entries(rest)];
      const response = await call.read("Error searching the audit logs", "sys/internal/ui/activity", left);
      last = response?.data ?? {};
      events.push(...objectsIn(last.events));
      for (const { node, file, advice } of objectsIn(last.gaps))
        gaps.add(`${[node, file].filter(Boolean).map(plainText).join(" ")}: ${plainText(advice)}`);
      if (!last.next) break;
    }
    for (const gap of gaps) call.warn(`Not searched: ${gap}`);
    for (const warning of warningsOf(asked, last, events.length)) call.warn(warning);
    if (call.format !== "table") return await printValue(call, events);
    if (events.length === 0) call.say("No activity found.");
    else
      printTable(call, [["Time", "Who", "Kind", "Path", "Count", "Address", "Error"], ...events.map(rowOf)]);
  },
});

/** Why the result may be incomplete. @param last the last response */
function* warningsOf(
  { path = "", since }: Readonly<Record<string, string | undefined>>,
  last: JsonObject,
  count: number,
): Generator<string> {
  if (last.next) yield `Stopped after ${count} entries: raise -limit to search further back.`;
  else if (since)
    for (const { name, log_begins } of objectsIn(last.nodes))
      if (log_begins) yield `The log of ${plainText(name)} begins at ${plainText(log_begins)}.`;
  if (count === 0 && /\*|^\/?v1\//.test(path))
    yield "PATH is literal: pass a path or folder without wildcards or /v1/.";
}

function rowOf({ namespace_path, ...event }: JsonObject): string[] {
  const text = (name: string): string => plainText(event[name] ?? "") || "-";
  const path = `${namespace_path === undefined ? "" : plainText(namespace_path)}${text("path")}`;
  const count = String(numberOf(event.count));
  return [text("time"), text("name"), text("kind"), path, count, text("remote_address"), text("error_code")];
}
