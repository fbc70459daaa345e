// `config get`, `set` and `diff`: single settings.
import { integerFlag, switchFlag, textsFlag } from "#lib/base/flags/flag.ts";
import { commandLine } from "#lib/base/shell-word.ts";
import { isJsonObject, type JsonObject } from "#lib/client/json-text.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { readDataArguments } from "../../input/data-arguments.ts";
import { printData, printDone, printField, printTable } from "../../output/print.ts";
import { mountFlag, placeOf, writeDraft } from "./place.ts";

export const get = defineCommand({
  summary: "Read released settings",
  usage: "[options] APP[/CLUSTER[/NAMESPACE]] [ITEM]",
  description:
    "Reads settings as applications receive them: inherited settings are included, and secret " +
    "references are resolved.",
  examples: [
    ["Read the settings of an application:", "config get shop"],
    ["Read one of them, for use in a script:", "config get shop/prod db.url"],
    ["Read the draft instead:", "config get -draft shop"],
  ],
  flags: { ...mountFlag, draft: switchFlag("Read the draft instead of the current release.") },
  async run(call) {
    const path = placeOf(call.argument(0), call.flags.mount).path(call.flags.draft ? "draft" : "data");
    const response = await call.read(`Error reading ${path}`, path);
    const values = response?.data?.[call.flags.draft ? "items" : "data"];
    if (!isJsonObject(values))
      throw new CliError(`No settings found at ${path}: nothing has been released`, 2);
    const [, item] = call.args;
    return item === undefined ? await printData(call, values) : await printField(call, values[item], item);
  },
});

export const set = defineCommand({
  summary: "Change settings in the draft",
  usage: "[options] APP[/CLUSTER[/NAMESPACE]] [ITEM=VALUE...]",
  description: [
    "Changes the given items of the draft. Applications receive them with the next release.",
    'A value that starts with "@" is read from a file, the value "-" from standard input.',
  ],
  examples: [
    ["Change two settings:", "config set shop timeout=30 db.url=postgres://db/shop"],
    // biome-ignore lint/suspicious/noTemplateCurlyInString: it is the form of a reference
    ["Refer to a secret:", "config set shop 'db.password=${secret:secret/shop/db#password}'"],
    ["Remove one:", "config set -remove=timeout shop"],
  ],
  flags: { ...mountFlag, remove: textsFlag("Item to remove. Can be given multiple times.") },
  output: "plain",
  takesData: true,
  async run(call) {
    const place = placeOf(call.argument(0), call.flags.mount);
    const given = await readDataArguments(call.terminal, call.args.slice(1), { uniqueKeys: true });
    const items: JsonObject = {
      ...given,
      ...Object.fromEntries(call.flags.remove.map((name) => [name, null])),
    };
    if (Object.keys(items).length === 0) throw new CliError("Must supply data");
    await call.request(`Error writing ${place.path("draft")}`, (client) =>
      writeDraft(client, place, { items }, "patch"),
    );
    const flags = { ...call.target, mount: call.flags.mount };
    const next = commandLine(`${call.program} config release`, flags, call.argument(0));
    printDone(call, `Success! Changed the draft. Release it with: ${next}`);
  },
});

export const diff = defineCommand({
  summary: "Show what the next release changes",
  usage: "[options] APP[/CLUSTER[/NAMESPACE]]",
  description: "Compares the draft with the current release, or two releases with each other.",
  examples: [
    ["Show what the next release changes:", "config diff shop"],
    ["Compare two releases:", "config diff -from=3 -to=5 shop"],
  ],
  flags: {
    ...mountFlag,
    from: integerFlag("Release number. The default is the current release."),
    to: integerFlag("Release number. The default is the draft."),
  },
  output: "format",
  async run(call) {
    const { mount, from, to } = call.flags;
    const path = placeOf(call.argument(0), mount).path("diff");
    const query = Object.entries({ from, to }).flatMap(([name, value]): [string, string][] =>
      value === undefined ? [] : [[name, String(value)]],
    );
    const response = await call.requestResponse(`Error reading ${path}`, (client) =>
      client.read(path, query),
    );
    if (call.format !== "table") return await printData(call, response.data ?? {});
    const rows = rowsOf(response.data ?? {});
    if (rows.length === 0) printDone(call, "There are no differences.");
    else printTable(call, [["Change", "Item", "Before", "After"], ...rows]);
  },
});

function rowsOf({ added, changed, removed }: JsonObject): string[][] {
  const entries = (value: unknown): [string, unknown][] =>
    typeof value === "object" && value !== null ? Object.entries(value) : [];
  return [
    ...entries(added).map(([name, value]) => ["added", name, "", String(value)]),
    ...entries(changed).map(([name, value]) => {
      const { before, after } = value as { before: string; after: string };
      return ["changed", name, before, after];
    }),
    ...entries(removed).map(([name, value]) => ["removed", name, String(value), ""]),
  ];
}
