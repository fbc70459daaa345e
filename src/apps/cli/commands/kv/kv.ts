// `kv`: secrets of a KV engine. The version and metadata commands are in separate files.
import { type FlagSet, integerFlag, textFlag, textsFlag } from "#lib/base/flags/flag.ts";
import type { Envelope } from "#lib/client/envelope.ts";
import { isJsonObject, type Json, type JsonObject, numberOf, ownMember } from "#lib/client/json-text.ts";
import { ApiError } from "#lib/client/response.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { type CommandGroup, defineCommand, lazyCommand, lazyGroup } from "../../command.ts";
import { readDataArguments } from "../../input/data-arguments.ts";
import { mountPath } from "../../input/paths.ts";
import {
  nothingListed,
  printDone,
  printEnvelope,
  printField,
  printListing,
  printSuccess,
} from "../../output/print.ts";
import { isTable, printPart, printVersion, printWritten } from "./print-secret.ts";
import { findSecret, mountFlag } from "./secret-path.ts";

export const get = defineCommand({
  summary: "Read a secret",
  usage: "[options] KEY",
  description: "Reads the latest version of a secret, or the given one.",
  examples: [
    ["Read a secret:", "kv get -mount=secret app"],
    ["Print a single value, for use in a script:", "kv get -mount=secret -field=password app"],
    ["Read an earlier version:", "kv get -mount=secret -version=1 app"],
    ["The same with the mount as part of the path:", "kv get secret/app"],
  ],
  flags: {
    ...mountFlag,
    version: integerFlag("Version to read. The default is the latest."),
  },
  predict: ["path"],
  async run(call) {
    const secret = await findSecret(call, call.argument(0), call.flags.mount);
    const path = secret.apiPath("data");
    const { version } = call.flags;
    const query =
      secret.isVersioned && version !== undefined ? ([["version", String(version)]] as const) : [];
    const envelope = await call.read(`Error reading ${path}`, path, query);
    if (envelope === undefined) {
      const advice = path.includes("/data/data/") ? ': omit "data/", which is part of API paths only' : "";
      throw new CliError(`No value found at ${path}${advice}`, 2);
    }
    if (envelope.wrapInfo !== undefined) return await printEnvelope(call, envelope);
    if (!secret.isVersioned) return await printUnversioned(call, envelope);
    if (call.field !== undefined) return await printVersionField(call, envelope, path);
    return await printVersion(call, envelope, path);
  },
});

async function printUnversioned(call: Call<FlagSet>, envelope: Envelope): Promise<undefined> {
  if (!isTable(call, envelope)) return await printEnvelope(call, envelope);
  if (envelope.data !== undefined) printPart(call, "Data", envelope.data);
}

/** A field of the secret itself; `data` may also mean all of it. */
async function printVersionField(call: Call<FlagSet>, envelope: Envelope, path: string): Promise<undefined> {
  const data = envelope.data?.data;
  if (!isJsonObject(data)) throw new CliError(`No data found at ${path}`, 2);
  const field = call.field ?? "";
  return await printField(call, ownMember(data, field) ?? (field === "data" ? data : undefined), field);
}

const put = defineCommand({
  summary: "Create or replace a secret",
  usage: "[options] KEY [DATA K=V...]",
  description: [
    "Writes the given data as a new version of the secret. Keys that are not given are not in the new version; use patch to keep them.",
    'A value that starts with "@" is read from a file, the value "-" from standard input. "@file" or "-" alone reads a JSON object.',
  ],
  examples: [
    ["Store a secret:", "kv put -mount=secret app user=web password=…"],
    ["The same with the mount as part of the path:", "kv put secret/app user=web"],
    ["Read the data from a JSON file:", "kv put -mount=secret app @app.json"],
    [
      "Read a value from standard input:",
      'printf %s "$PASSWORD" | {program} kv put -mount=secret app password=-',
    ],
    ["Write only if the current version is 1:", "kv put -mount=secret -cas=1 app user=web"],
  ],
  flags: {
    ...mountFlag,
    cas: integerFlag(
      "Check-and-set: write only if this is the current version; 0 means that the secret must not exist. Version 2 only.",
    ),
  },
  takesData: true,
  predict: ["path", "nothing"],
  async run(call) {
    const words = call.args.slice(1);
    if (words.length === 0) throw new CliError("Must supply data");
    // Unset shell variables must not replace a secret with an empty one.
    if (words.every((word) => word === ""))
      throw new CliError("Must supply data: all arguments after the path are empty");
    const data = await readDataArguments(call.terminal, words, { uniqueKeys: true });
    const secret = await findSecret(call, call.argument(0), call.flags.mount);
    const path = secret.apiPath("data");
    const { cas } = call.flags;
    const options = cas === undefined || cas < 0 ? {} : { cas };
    const body = secret.isVersioned ? { data, options } : data;
    const envelope = await call.write(`Error writing data to ${path}`, path, body);
    if (envelope === undefined) {
      printDone(call, `Success! Data written to: ${path}`);
      return;
    }
    return secret.isVersioned
      ? await printWritten(call, envelope, path)
      : await printEnvelope(call, envelope);
  },
});

export const patch = defineCommand({
  summary: "Change some keys of a secret",
  usage: "[options] KEY [DATA K=V...]",
  description: [
    "Creates a new version in which only the given keys are changed. Version 2 engines only.",
    "The server merges the changes in a single request. If the policy does not allow that, the command reads the latest version, merges and writes it with check-and-set.",
  ],
  examples: [
    ["Change one key:", "kv patch -mount=secret app password=…"],
    ["Remove a key:", "kv patch -mount=secret -remove-data=user app"],
    ["Change it only if the current version is 3:", "kv patch -mount=secret -cas=3 app user=web"],
  ],
  flags: {
    ...mountFlag,
    cas: integerFlag("Check-and-set: change only if this is the current version."),
    method: textFlag(
      "patch: merge on the server; rw: read, merge locally, write. The default is patch, with rw as fallback.",
      { choices: ["patch", "rw"] },
    ),
    "remove-data": textsFlag("Key to remove. Can be given multiple times."),
  },
  takesData: true,
  predict: ["path", "nothing"],
  async run(call) {
    const { method, cas } = call.flags;
    if (method !== undefined && method !== "patch" && method !== "rw") {
      throw new CliError(`Unsupported method provided to -method flag: ${method}`, 2);
    }
    const words = call.args.slice(1);
    const removed = call.flags["remove-data"].map((key): [string, Json] => [key, null]);
    if (words.length === 0 && removed.length === 0) throw new CliError("Must supply data");
    const data = await readDataArguments(call.terminal, words, { uniqueKeys: true });
    const changes = { ...data, ...Object.fromEntries(removed) };
    const secret = await findSecret(call, call.argument(0), call.flags.mount);
    if (!secret.isVersioned) throw new CliError("K/V engine mount must be version 2 for patch support", 2);
    const path = secret.apiPath("data");
    const reader = await call.unwrappedClient();
    const envelope = await call.request(`Error writing data to ${path}`, (client) =>
      patchSecret(client, { reader, path, changes, cas, method }),
    );
    if (envelope === undefined) throw new CliError(`No value found at ${path}`, 2);
    return await printWritten(call, envelope, path);
  },
});

interface SecretPatch {
  /** Reads the current data, which is merged and written back. */
  readonly reader: VaultClient;
  readonly path: string;
  /** `null` removes a key. */
  readonly changes: JsonObject;
  readonly cas: number | undefined;
  readonly method: string | undefined;
}

async function patchSecret(client: VaultClient, patch: SecretPatch): Promise<Envelope | undefined> {
  const { path, changes, cas, method } = patch;
  if (method === "rw") return await readThenWrite(client, patch);
  try {
    return await client.patch(path, { data: changes, options: cas === undefined ? {} : { cas } });
  } catch (error) {
    const mayTryOtherwise = error instanceof ApiError && (error.status === 403 || error.status === 405);
    if (method === "patch" || !mayTryOtherwise) throw error;
    return await readThenWrite(client, patch);
  }
}

async function readThenWrite(
  client: VaultClient,
  { reader, path, changes, cas }: SecretPatch,
): Promise<Envelope | undefined> {
  const current = await reader.read(path);
  if (current === undefined) return undefined;
  const { data, metadata } = current.data ?? {};
  if (!isJsonObject(data)) throw new CliError(`No data found at ${path}: its latest version is deleted`, 2);
  const version = isJsonObject(metadata) ? numberOf(metadata.version) : undefined;
  const merged = Object.entries({ ...data, ...changes }).filter(([, value]) => value !== null);
  // Check-and-set: a write between this read and this write is not overwritten.
  return await client.write(path, {
    data: Object.fromEntries(merged),
    options: { cas: cas ?? version ?? 0 },
  });
}

export const list = defineCommand({
  summary: "List secrets",
  usage: "[options] PATH",
  description:
    "Lists the secrets at a path. Names that end in a slash are prefixes. With -mount, the path is " +
    "optional.",
  examples: [
    ["List the secrets of an engine:", "kv list -mount=secret"],
    ["List the secrets under a prefix:", "kv list secret/my-app/"],
  ],
  flags: { ...mountFlag },
  output: "format",
  minArguments: 0,
  predict: ["path"],
  async run(call) {
    const { mount } = call.flags;
    if (call.args.length === 0 && mount === undefined)
      throw new CliError("Not enough arguments (expected 1, got 0): specify PATH or -mount");
    const secret = await findSecret(call, call.args[0] ?? "", mount);
    const path = secret.apiPath("metadata");
    const envelope = await call.list(`Error listing ${path}`, path);
    if (envelope?.data === undefined && envelope?.wrapInfo === undefined) {
      throw nothingListed(call, `No value found at ${path}`);
    }
    return await printListing(call, envelope, { path, detailed: false });
  },
});

const enableVersioning = defineCommand({
  summary: "Enable versioning for an engine",
  usage: "[options] PATH",
  description: "Upgrades a version 1 key-value engine to version 2. This cannot be undone.",
  examples: [["Enable versioning at secret/:", "kv enable-versioning secret"]],
  output: "format",
  predict: ["secret mount"],
  async run(call) {
    const path = mountPath(call.argument(0));
    const response = await call.post(`Error tuning secrets engine ${path}`, `sys/mounts/${path}tune`, {
      options: { version: "2" },
    });
    printSuccess(call, response, `Success! Tuned the secrets engine at: ${path}`);
  },
});

export const group: CommandGroup = {
  description:
    "Reads and writes secrets in key-value engines of both versions. The mount is derived from the path or given with -mount, which avoids confusing a secret's path with its API path in version 2.",
  examples: [
    ["Create or replace a secret:", "kv put -mount=secret app password=…"],
    ["Read it:", "kv get -mount=secret app"],
    ["Read an earlier version:", "kv get -mount=secret -version=1 app"],
    ["Show its metadata:", "kv metadata get -mount=secret app"],
    ["The same with the mount as part of the path:", "kv get secret/app"],
  ],
  entries: {
    delete: lazyCommand(
      "Delete versions of a secret; undelete restores them",
      () => import("./versions.ts"),
      "deleteVersions",
    ),
    destroy: lazyCommand("Permanently remove versions of a secret", () => import("./versions.ts"), "destroy"),
    "enable-versioning": enableVersioning,
    get,
    import: lazyCommand(
      "Import secrets from files and password managers",
      () => import("./import-file.ts"),
      "importFile",
    ),
    list,
    metadata: lazyGroup("Read and change the metadata of a secret", () => import("./metadata.ts")),
    patch,
    put,
    rollback: lazyCommand("Restore an earlier version", () => import("./versions.ts"), "rollback"),
    undelete: lazyCommand("Restore deleted versions", () => import("./versions.ts"), "undelete"),
  },
};
