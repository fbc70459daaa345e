// `config import` and `export`: settings in files.
import { stat } from "node:fs/promises";
import { type FlagSet, switchFlag, textFlag } from "#lib/base/flags/flag.ts";
import { commandLine } from "#lib/base/shell-word.ts";
import { isJsonObject } from "#lib/client/json-text.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { readTextFile } from "../../input/text.ts";
import { printDone } from "../../output/print.ts";
import { escapeControls } from "../../output/text.ts";
import { documentFormatOf, mountFlag, placeOf, writeDraft } from "./place.ts";
import { FILE_FORMATS, fileFormatOf, readSettings, type Warn, writeSettings } from "./settings-file.ts";

const asFlag = {
  as: textFlag("File format. The default is derived from the file name.", { choices: [...FILE_FORMATS] }),
};

export const importSettings = defineCommand({
  summary: "Import settings from a file or an Apollo export",
  usage: "[options] APP[/CLUSTER[/NAMESPACE]] FILE | APOLLO-DIR",
  description: [
    "Replaces the draft with the settings of a file: properties, .env, JSON or YAML. Nested values get names with dots. Missing applications and namespaces are created.",
    "A directory is read as an unpacked Apollo portal export with all its applications. Its settings " +
      "are released immediately.",
  ],
  examples: [
    ["Import the settings of a Spring application:", "config import shop application.properties"],
    ["Change only the settings that the file contains:", "config import -merge shop/prod .env"],
    ["Import everything from Apollo:", "config import -env=PROD ./apollo-export"],
  ],
  flags: {
    ...mountFlag,
    ...asFlag,
    merge: switchFlag("Keep items that the file does not have. Not for documents or Apollo exports."),
    env: textFlag("Environment to import from an Apollo export."),
  },
  output: "plain",
  predict: ["nothing", "file"],
  async run(call) {
    const [where = "", file] = call.args;
    if (file === undefined) return await importApollo(call, where, call.flags);
    const place = placeOf(where, call.flags.mount);
    const isDocument = documentFormatOf(place.namespace) !== undefined;
    const warn = warnerOf(call);
    if (call.flags.env) warn("-env applies only to an Apollo export, not to a single file");
    if (isDocument && call.flags.merge)
      warn(`-merge does not apply to ${place.namespace}: its document is replaced`);
    warnOfConversion(place.namespace, call.flags.as, warn);
    const text = await readTextFile(call.terminal, file, "file");
    const body = isDocument
      ? { content: text }
      : { ...(await readSettings(text, fileFormatOf(file, call.flags.as), warn, file)) };
    const method = call.flags.merge && !isDocument ? "patch" : "write";
    if ("content" in body ? text.trim() === "" : Object.keys(body.items).length === 0)
      warn(`the file contains no settings${method === "write" ? ", so the import empties the draft" : ""}`);
    await call.request(`Error writing ${place.path("draft")}`, (client) =>
      writeDraft(client, place, body, method),
    );
    const flags = { ...call.target, mount: call.flags.mount };
    const next = commandLine(`${call.program} config diff`, flags, where);
    printDone(call, `Success! Changed the draft. Review the changes with: ${next}`);
  },
});

function warnOfConversion(namespace: string, as: string | undefined, warn: Warn): void {
  const format = documentFormatOf(namespace);
  if (format !== undefined && as !== undefined && as !== format)
    warn(`-as=${as} does not apply to ${namespace}: a document is not converted`);
}

function warnerOf(call: Call<FlagSet>): Warn {
  return (message) => call.warn(`WARNING! ${escapeControls(message)}`);
}

interface ImportFlags {
  readonly mount?: string | undefined;
  readonly env?: string | undefined;
  readonly as?: string | undefined;
  readonly merge?: boolean | undefined;
}

async function importApollo(
  call: Call<FlagSet>,
  folder: string,
  { mount, env, as, merge }: ImportFlags,
): Promise<undefined> {
  const isFolder = await stat(folder).then(
    (found) => found.isDirectory(),
    () => false,
  );
  if (!isFolder)
    throw new CliError(
      "FILE is missing (to import from Apollo, unpack its export and specify the directory)",
    );
  // A merge would release the unreviewed changes in each draft.
  if (merge) throw new CliError("-merge does not apply to an Apollo export, which replaces its namespaces");
  const warn = warnerOf(call);
  if (as) warn("-as does not apply to an Apollo export");
  const { readApolloExport } = await import("./apollo-export.ts");
  const { writeApolloExport } = await import("./apollo-import.ts");
  await writeApolloExport(call, await readApolloExport(folder, env, warn), mount, warn);
}

export const exportSettings = defineCommand({
  summary: "Print released settings as a file",
  usage: "[options] APP[/CLUSTER[/NAMESPACE]]",
  description:
    "Prints the current release. References to secrets are printed as references, unless -secrets is given.",
  examples: [
    ["Save the settings as properties:", "config export shop > application.properties"],
    ["Write an environment file that includes secrets:", "config export -as=env -secrets shop > .env"],
  ],
  flags: { ...mountFlag, ...asFlag, secrets: switchFlag("Print the secrets instead of references to them.") },
  output: "plain",
  async run(call) {
    const { mount, as = "properties", secrets } = call.flags;
    const place = placeOf(call.argument(0), mount);
    warnOfConversion(place.namespace, call.flags.as, warnerOf(call));
    const path = place.path("data");
    const query = [["resolve", String(secrets === true)]] as const;
    const response = await call.read(`Error reading ${path}`, path, query);
    const values = response?.data?.data;
    if (!isJsonObject(values))
      throw new CliError(`No settings found at ${path}: nothing has been released`, 2);
    const items = Object.fromEntries(Object.entries(values).map(([name, value]) => [name, String(value)]));
    const text = documentFormatOf(place.namespace)
      ? items.content
      : await writeSettings(items, fileFormatOf("", as), warnerOf(call));
    call.terminal.out(text ?? "");
  },
});
