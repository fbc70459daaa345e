// `kv metadata`: the settings and notes of a secret of a version 2 engine.
import {
  durationFlag,
  type FlagSet,
  type FlagValues,
  integerFlag,
  maybeFlag,
  pairsFlag,
  textsFlag,
} from "#lib/base/flags/flag.ts";
import { definedMembers, isJsonObject, type Json, type JsonObject } from "#lib/client/json-text.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { type CommandGroup, defineCommand } from "../../command.ts";
import { printDone, printEnvelope, printResult, printWarnings } from "../../output/print.ts";
import { isTable, printPart, printPath } from "./print-secret.ts";
import { findSecret, mountFlag, requireVersions } from "./secret-path.ts";

const metadataFlags = {
  ...mountFlag,
  "cas-required": maybeFlag("Require check-and-set for all writes to this secret."),
  "custom-metadata": pairsFlag(
    "Custom metadata of the secret, independent of its versions. Can be given multiple times.",
  ),
  "delete-version-after": durationFlag(
    "Delete each version after this duration, which cannot exceed the engine's setting.",
  ),
  "max-versions": integerFlag("Number of versions to keep; 0 uses the engine's setting."),
};

/** The API path of the metadata of the named secret. @throws CliError for an engine of version 1 */
async function metadataPath(call: Call<FlagSet>, mount: string | undefined): Promise<string> {
  const secret = await findSecret(call, call.argument(0), mount);
  requireVersions(secret, "Metadata");
  return secret.apiPath("metadata");
}

/** The settings that were given, by their API names. */
function metadataBody(flags: FlagValues<typeof metadataFlags>): JsonObject {
  const custom = flags["custom-metadata"];
  const maxVersions = flags["max-versions"] ?? -1;
  return definedMembers({
    cas_required: flags["cas-required"],
    custom_metadata: Object.keys(custom).length === 0 ? undefined : custom,
    delete_version_after: flags["delete-version-after"],
    max_versions: maxVersions < 0 ? undefined : maxVersions,
  });
}

export const get = defineCommand({
  summary: "Read the metadata of a secret",
  usage: "[options] KEY",
  description: "Prints the settings of a secret and the state of each version, without values.",
  examples: [["Show the versions of a secret:", "kv metadata get -mount=secret app"]],
  flags: { ...mountFlag },
  predict: ["path"],
  async run(call) {
    const path = await metadataPath(call, call.flags.mount);
    const envelope = await call.read(`Error reading ${path}`, path);
    if (envelope === undefined) throw new CliError(`No value found at ${path}`, 2);
    if (!isTable(call, envelope)) return await printEnvelope(call, envelope);
    const { versions, ...settings } = envelope.data ?? {};
    printPath(call, "Metadata Path", path);
    printPart(call, "Metadata", settings);
    if (isJsonObject(versions)) printVersions(call, versions);
  },
});

function printVersions(call: Call<FlagSet>, versions: JsonObject): void {
  const numbers = Object.keys(versions).sort((a, b) => Number(a) - Number(b));
  for (const number of numbers) {
    const version = versions[number];
    if (!isJsonObject(version)) continue;
    call.say("");
    printPart(call, `Version ${number}`, withUsers(version));
  }
}

/** Shows who created a version as JSON, and everything else as in other tables. */
function withUsers(version: JsonObject): JsonObject {
  const entries = Object.entries(version).map(([name, value]) => [
    name,
    isJsonObject(value) ? JSON.stringify(value) : value,
  ]);
  return Object.fromEntries(entries) as JsonObject;
}

const put = defineCommand({
  summary: "Replace the settings of a secret",
  usage: "[options] KEY",
  description:
    "Sets the options and custom metadata of a secret. Without flags it creates a secret without data.",
  examples: [
    ["Keep at most 5 versions:", "kv metadata put -mount=secret -max-versions=5 app"],
    ["Delete each version after a time:", "kv metadata put -mount=secret -delete-version-after=3h25m19s app"],
    ["Add custom metadata:", "kv metadata put -mount=secret -custom-metadata=owner=payments app"],
  ],
  flags: { ...metadataFlags },
  predict: ["path"],
  async run(call) {
    const path = await metadataPath(call, call.flags.mount);
    const envelope = await call.write(`Error writing data to ${path}`, path, metadataBody(call.flags));
    return await printResult(call, envelope, `Success! Data written to: ${path}`);
  },
});

export const patch = defineCommand({
  summary: "Change some settings of a secret",
  usage: "[options] KEY",
  description: "Like put, but keeps the settings that are not given.",
  examples: [
    ["Require check-and-set:", "kv metadata patch -mount=secret -cas-required app"],
    ["Remove custom metadata:", "kv metadata patch -mount=secret -remove-custom-metadata=owner app"],
  ],
  flags: {
    ...metadataFlags,
    "remove-custom-metadata": textsFlag("Custom metadata key to remove. Can be given multiple times."),
  },
  predict: ["path"],
  async run(call) {
    const path = await metadataPath(call, call.flags.mount);
    const removed = call.flags["remove-custom-metadata"].map((key): [string, Json] => [key, null]);
    const custom = { ...call.flags["custom-metadata"], ...Object.fromEntries(removed) };
    const body = metadataBody(call.flags);
    const changes = Object.keys(custom).length === 0 ? body : { ...body, custom_metadata: custom };
    const envelope = await call.patch(`Error writing data to ${path}`, path, changes);
    return await printResult(call, envelope, `Success! Data written to: ${path}`);
  },
});

const deleteMetadata = defineCommand({
  summary: "Remove a secret with all its versions",
  usage: "[options] KEY",
  description: "Permanently removes the secret, all its versions and its metadata.",
  examples: [["Remove a secret:", "kv metadata delete -mount=secret app"]],
  flags: { ...mountFlag },
  output: "plain",
  predict: ["path"],
  async run(call) {
    const path = await metadataPath(call, call.flags.mount);
    const response = await call.delete(`Error deleting ${path}`, path);
    printWarnings(call, response?.warnings);
    printDone(call, `Success! Data deleted (if it existed) at: ${path}`);
  },
});

export const group: CommandGroup = {
  description: "Reads and changes the metadata of secrets in a version 2 engine.",
  examples: [
    ["Show the versions of a secret:", "kv metadata get -mount=secret app"],
    ["Keep at most 5 versions:", "kv metadata put -mount=secret -max-versions=5 app"],
    ["Remove a secret with all its versions:", "kv metadata delete -mount=secret app"],
  ],
  entries: {
    delete: deleteMetadata,
    get,
    patch,
    put,
  },
};
