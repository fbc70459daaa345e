// `import`: imports data from Vault or OpenBao after the user confirms the plan.

import { statSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { Readable } from "node:stream";
import { encodeHex, setUint32At, utf8 } from "#lib/base/bytes.ts";
import { type FlagSet, switchFlag, textFlag, textsFlag } from "#lib/base/flags/flag.ts";
import { pastedKey } from "#lib/base/pasted-key.ts";
import { decodeText } from "#lib/base/text-file.ts";
import { isJsonObject, type JsonObject } from "#lib/client/json-text.ts";
import { ApiError } from "#lib/client/response.ts";
import { TransportError } from "#lib/client/transport.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { isConfirmed, promptHidden, requireSomebody } from "../../input/prompt.ts";
import { fileFault } from "../../input/text.ts";
import { printTable, printValue } from "../../output/print.ts";
import { megabytes, Progress } from "../../output/progress.ts";
import { findSource, findStorage, type ImportSource } from "./import-source.ts";
import { type OldConfig, readOldConfig } from "./old-config.ts";
import { withEnvironment } from "./old-limits.ts";
import { ServerProgress, timeLeft } from "./server-progress.ts";
import { SourceUpload } from "./source-upload.ts";
import { scanMinioDirectories } from "./storages/minio-directories.ts";

const flags = {
  config: textsFlag(
    "Configuration file of the old server, or its configuration directory. The import uses its storage and seal blocks, checks its lease TTLs and user lockouts, and keeps deny_slash_in_templated_paths. Repeat the flag if the old server has several.",
  ),
  share: textsFlag(
    "Unseal key of the old server, or @FILE with one key per line or the output of `operator init`. If omitted, the command prompts for the keys.",
  ),
  seal: textFlag(
    "File or directory with the old server's seal block, such as its configuration, if it uses auto-unseal. Each node of this cluster must be able to reach that seal.",
  ),
  plan: switchFlag("Show what would be imported, without changing anything."),
  yes: switchFlag("Import without asking for confirmation."),
  since: switchFlag(
    "Import only what has changed on the old server since the last import, and delete what was deleted there. The data must be complete, such as a new snapshot.",
  ),
  only: textsFlag("Path of a mount to import, such as secret/. The default is to import everything."),
  rename: textsFlag("New path of a mount, such as old/=new/."),
  replace: textsFlag(
    "Path of a mount that was imported before. The old server's data replaces all of its data in this cluster.",
  ),
  keep: textsFlag("Path of a mount that was imported before. It keeps its data in this cluster."),
  "allow-rotation": switchFlag(
    "With -only, confirm that the old server no longer uses the mounts' static and root credentials, which this cluster rotates on their schedule.",
  ),
  "allow-merge": switchFlag(
    "Allow a full import although this cluster has its own policies, auth methods, identities or tokens. The clients of either server can gain access.",
  ),
  "skip-unknown": switchFlag(
    "Skip the stored records and fields that Coffer does not know, instead of stopping. Confirm first that they do not restrict access.",
  ),
  "consul-token-reads-all": switchFlag(
    "With Consul storage, confirm that the token can read every key of the old server, if the import cannot verify that.",
  ),
  "minio-dir": textsFlag(
    "With S3 storage on MinIO, the bucket's directory on a MinIO drive, such as /mnt/drive1/vault. Specify it once for each drive. The import finds the objects there that MinIO does not list.",
  ),
};
type ImportCall = Call<typeof flags & FlagSet>;

/** The time grows with the data. */
const TIMEOUT_MS = 6 * 60 * 60 * 1000;

export const importData = defineCommand({
  summary: "Import all data from Vault or OpenBao",
  usage: "[options] [SNAPSHOT|DIR|-]",
  description: [
    "Imports secrets, policies, auth methods, tokens, keys and certificates, so that clients continue to work unchanged. SNAPSHOT is created with `operator raft snapshot save` on the old server; DIR is the data directory of a stopped server. With only -config, the data is read from the old server's storage: azure, consul, dynamodb, etcd, file, gcs, mysql, postgresql, raft or s3.",
    "Shows what will be imported and asks for confirmation. After a full import, the old server keeps managing external accounts until you run `write -f sys/leases/release`.",
  ],
  examples: [
    ["Show what would be imported:", "import -plan backup.snap"],
    ["Import everything without confirmation:", "import -share=@old-keys.txt -yes backup.snap"],
    ["Import from the storage of the old server:", "import -config=/etc/vault.d/vault.hcl"],
    [
      "Import what has changed since then, after the old server was stopped:",
      "import -since -config=/etc/vault.d/vault.hcl",
    ],
    [
      "Import some mounts into a cluster that is in use:",
      "import -only=secret/ -rename=secret/=team-a/ backup.snap",
    ],
  ],
  flags,
  output: "format",
  predict: ["file"],
  isNeverWrapped: true,
  async run(call) {
    requireSomebody(call, call.flags);
    if (call.flags.since && call.flags.only.length > 0)
      throw new CliError("-since cannot be combined with -only");
    const configPaths = call.flags.config.filter(Boolean);
    const config = configPaths.length > 0 ? readOldConfig(...configPaths) : undefined;
    const source = await sourceOf(call, config);
    const seal = call.flags.seal
      ? await sealIn(call.flags.seal)
      : call.flags.share.length === 0 && config?.seal;
    const keys = seal ? { seal } : { shares: await sharesOf(call) };
    const limits = config && withEnvironment(config.limits, call.terminal.environment);
    const plan = await prepare(call, source, { ...keys, ...(limits && { limits }) }).finally(() =>
      source.close?.(),
    );
    const { id, obstacles } = plan;
    await printPlan(call, plan);
    if (typeof id !== "string") {
      throw new CliError(
        `Nothing was imported:\n${(obstacles as string[]).map((one) => `  * ${one}`).join("\n")}`,
        2,
      );
    }
    const isWanted = await isAccepted(call, id).catch(async (error: unknown) => {
      // Lets the servers discard the converted data, even after Ctrl-C.
      await discard(call, id);
      throw error;
    });
    await (isWanted ? apply(call, id) : discard(call, id));
    if (isWanted) call.say("Success! The data was imported.");
    else if (!call.flags.plan) call.say("Nothing was imported.");
  },
});

async function isAccepted(call: ImportCall, id: string): Promise<boolean> {
  const { plan, yes } = call.flags;
  return !plan && (yes || (await isConfirmed(call, "Import this?"))) && (await acceptsChanges(call, id));
}

/** Other users may change data while the plan waits for its confirmation. */
async function acceptsChanges(call: ImportCall, id: string): Promise<boolean> {
  const response = await call.request("Error importing the data", (client) =>
    client.with({ timeoutMs: TIMEOUT_MS }).read(`sys/import/${id}/changes`),
  );
  const { overwritten = [] } = (response?.data ?? {}) as { readonly overwritten?: readonly string[] };
  if (overwritten.length === 0) return true;
  const lines = overwritten.map((what) => `  ${what}`);
  call.warn(["Overwritten, although changed in this cluster since the plan:", ...lines].join("\n"));
  return call.flags.yes || (await isConfirmed(call, "Import anyway?"));
}

async function apply(call: ImportCall, id: string): Promise<void> {
  using server = new ServerProgress(await call.client(), id);
  using _progress = new Progress(call.terminal, () => server.text ?? "Waiting for the server");
  try {
    await call.request("Error importing the data", (client) =>
      client.with({ timeoutMs: TIMEOUT_MS }).call({ method: "POST", path: `sys/import/${id}` }),
    );
  } catch (error) {
    if (!(error instanceof CliError && isOutcomeUnknown(error.cause))) throw error;
    throw new CliError(`${error.message}\n\n${OUTCOME_UNKNOWN}`, 2, error.cause);
  }
}

/** The server's status for an unknown outcome, and those of a proxy that has lost the server. */
const UNKNOWN_STATUSES: readonly number[] = [409, 502, 504];
const OUTCOME_UNKNOWN =
  "The import may have been applied. When the cluster has a leader, check its data before you import again.";

function isOutcomeUnknown(cause: unknown): boolean {
  if (cause instanceof TransportError) return cause.delivery !== "not-sent";
  return cause instanceof ApiError && UNKNOWN_STATUSES.includes(cause.status);
}

/** A failure is only a warning: nothing was imported, and the server deletes the plan after a day. */
async function discard(call: ImportCall, id: string): Promise<void> {
  try {
    await call.request("WARNING! Cannot delete the plan", (client) =>
      client.with({ timeoutMs: TIMEOUT_MS }).call({ method: "DELETE", path: `sys/import/${id}` }),
    );
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    call.warn(error.message);
  }
}

async function sourceOf(call: ImportCall, config: OldConfig | undefined): Promise<ImportSource> {
  const warn = (line: string): void => call.warn(line);
  if (call.args.length > 0) {
    const type = config?.storages.length === 1 ? config.storages[0]?.type : undefined;
    return await findSource(call.argument(0), { type, warn });
  }
  if (!config)
    throw new CliError(
      "Specify the old server's snapshot, its data directory, or its configuration with -config",
    );
  const { environment } = call.terminal;
  const tokenReadsAll = call.flags["consul-token-reads-all"];
  const minioDirectories = call.flags["minio-dir"];
  return await findStorage(config, {
    environment,
    tokenReadsAll,
    minio: minioDirectories.length > 0 ? await scanMinioDirectories(minioDirectories) : undefined,
    warn,
  });
}

/** Prompts for key shares until an empty line, unless flags provide them. */
async function sharesOf(call: ImportCall): Promise<string[]> {
  const given = await Promise.all(call.flags.share.map(sharesIn));
  if (given.length > 0) return given.flat();
  const shares: string[] = [];
  for (;;) {
    const text = `Unseal Key ${shares.length + 1} of the old server (will be hidden; empty: no more): `;
    const share = await promptHidden(call, text, "pass the keys with -share");
    if (share === "") return shares;
    shares.push(share);
  }
}

async function sharesIn(text: string): Promise<string[]> {
  if (!text.startsWith("@")) return [text];
  return await keysInFile(await readText(text.slice(1), "the unseal keys"));
}

/** @param path of the old server's configuration file or directory */
async function sealIn(path: string): Promise<string> {
  if (!statSync(path, { throwIfNoEntry: false })?.isDirectory())
    return await readText(path, "the seal's configuration");
  const { seal } = readOldConfig(path);
  if (seal === undefined) throw new CliError(`${path} has no seal block: the old server uses unseal keys`);
  return seal;
}

async function readText(path: string, what: string): Promise<string> {
  const bytes = await readFile(path).catch((error: Error) => {
    throw new CliError(`Error reading ${what}: ${path}: ${fileFault(error)}`, 1, error);
  });
  return decodeText(bytes) ?? "";
}

async function prepare(call: ImportCall, source: ImportSource, given: JsonObject): Promise<JsonObject> {
  const { only, rename, replace, keep, since, plan } = call.flags;
  // A plan neither rotates nor merges anything, and warns instead.
  const choice = {
    only,
    rename,
    replace,
    keep,
    since,
    allow_rotation: call.flags["allow-rotation"] || plan,
    allow_merge: call.flags["allow-merge"] || plan,
    skip_unknown: call.flags["skip-unknown"],
  };
  const upload = new SourceUpload(source);
  const startedMs = Date.now();
  const id = encodeHex(secureRandom.bytes(8));
  using server = new ServerProgress(await call.client(), id);
  using _progress = new Progress(call.terminal, () => {
    const { isSent, sentBytes } = upload;
    if (isSent) return server.text ?? "The server is reading the data";
    const { totalBytes } = source;
    const total = totalBytes
      ? ` of ${megabytes(totalBytes)}${timeLeft(startedMs, sentBytes / totalBytes)}`
      : "";
    return `Sending the data: ${megabytes(sentBytes)}${total}`;
  });
  async function* body(): AsyncGenerator<Uint8Array> {
    const keys = utf8(
      JSON.stringify({ ...given, id, format: source.format, index: source.index, ...choice }),
    );
    const length = new Uint8Array(4);
    setUint32At(length, 0, keys.length);
    yield length;
    yield keys;
    yield* upload.parts();
  }
  const request = call.request("Error importing the old server's data", (client) =>
    client.with({ timeoutMs: TIMEOUT_MS }).json({
      method: "POST",
      path: "sys/import",
      headers: [["Content-Type", "application/octet-stream"]],
      body: () => Readable.from(body()),
    }),
  );
  const response = await request.catch((error: unknown) => {
    throw upload.explain(error);
  });
  const data = isJsonObject(response) ? response.data : undefined;
  if (!isJsonObject(data)) throw new CliError("the server's response contains no plan", 2);
  return data;
}

async function printPlan(call: ImportCall, plan: JsonObject): Promise<void> {
  if (call.format !== "table") {
    await printValue(call, plan);
    return;
  }
  const {
    imported,
    removed = {},
    overwritten = [],
    left_behind,
    warnings = [],
  } = plan as unknown as ShownPlan;
  printCounts(call, "To be imported", imported);
  if (Object.keys(removed).length > 0) {
    call.terminal.out("\n");
    printCounts(call, "Deleted, as on the old server", removed);
  }
  if (overwritten.length > 0) {
    call.terminal.out("\n");
    printTable(call, [
      ["Overwritten, although changed in this cluster"],
      ...overwritten.map((what) => [what]),
    ]);
  }
  if (left_behind.length > 0) {
    call.terminal.out("\n");
    printTable(call, [["Not imported", "Reason"], ...left_behind.map(({ what, reason }) => [what, reason])]);
  }
  call.terminal.out(`\n${DIFFERENCES}\n`);
  for (const warning of warnings) call.warn(`WARNING! ${warning}`);
}

const DIFFERENCES =
  "The plan does not list every difference from the old server. Before the cutover,\n" +
  'review "Where Coffer allows more" in docs/get-started/migrate-from-vault.md.';

interface ShownPlan {
  readonly imported: Readonly<Record<string, number>>;
  readonly removed?: Readonly<Record<string, number>>;
  readonly overwritten?: readonly string[];
  readonly warnings?: readonly string[];
  readonly left_behind: readonly { readonly what: string; readonly reason: string }[];
}

function printCounts(call: ImportCall, title: string, counts: Readonly<Record<string, number>>): void {
  const rows = Object.entries(counts).map(([kind, count]) => [kind, String(count)]);
  printTable(call, [[title, "Number"], ...rows]);
}

const FIELDS = ["unseal_keys_b64", "keys_base64", "unseal_keys_hex", "keys"];
const ANY_FIELD = /^[\s{"]*(?:(?:unseal|recovery)_keys_(?:b64|hex)|keys_base64|keys)"?\s*:/m;

/**
 * Parses unseal keys: one per line, or the output of `operator init` or sys/init.
 * @throws CliError if the file has only recovery keys
 */
export async function keysInFile(text: string): Promise<string[]> {
  const keys = ANY_FIELD.test(text) ? await keysInFields(text) : keysInLines(text);
  if (keys.length === 0 && /recovery[ _]key/i.test(text))
    throw new CliError(
      "The file contains recovery keys, which cannot decrypt data: the old server uses auto-unseal. Pass its seal block with -seal=FILE.",
    );
  return keys;
}

function keysInLines(text: string): string[] {
  const lines = text.split("\n").filter((line) => pastedKey(line) !== "");
  // The output of `operator init` contains other lines, too.
  const labelled = lines.filter((line) => /(?:unseal|recovery) key \d+:/i.test(line));
  return labelled.length > 0 ? labelled.filter((line) => /unseal/i.test(line)) : lines;
}

/** JSON is YAML too. */
async function keysInFields(text: string): Promise<string[]> {
  const { parse } = await import("yaml");
  let fields: Readonly<Record<string, unknown>>;
  try {
    fields = parse(text);
  } catch (error) {
    throw new CliError("The file with the unseal keys is neither valid JSON nor YAML", 1, error as Error);
  }
  const lists = FIELDS.map((name) => fields[name]).filter((list) => Array.isArray(list) && list.length > 0);
  return (lists[0] as unknown[] | undefined)?.map(String) ?? [];
}
