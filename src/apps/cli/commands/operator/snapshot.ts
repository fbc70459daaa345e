// `operator raft snapshot`: save and restore. Files are verified before they are used.

import { constants, createReadStream } from "node:fs";
import { type FileHandle, open, realpath, rm } from "node:fs/promises";
import type { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { MAX_TIMER_MS } from "#lib/base/duration.ts";
import { type FlagSet, switchFlag, textFlag } from "#lib/base/flags/flag.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { setting } from "#lib/client/environment.ts";
import { type JsonObject, parseJson } from "#lib/client/json-text.ts";
import type { ApiResponse, VaultClient } from "#lib/client/vault-client.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { type CommandGroup, defineCommand } from "../../command.ts";
import { fileFault } from "../../input/text.ts";
import { timeoutMs } from "../../open-client.ts";
import { printData } from "../../output/print.ts";
import { megabytes, Progress } from "../../output/progress.ts";
import { temporaryPath } from "../../temporary-path.ts";
import { inspect } from "./inspect-snapshot.ts";
import { ageText, list, SCHEDULES, take } from "./scheduled-snapshots.ts";
import { destinationKind, publish } from "./snapshot-destination.ts";
import { type CheckedArchive, checkArchive } from "./snapshot-file.ts";
import { SnapshotSource } from "./snapshot-source.ts";

const save = defineCommand({
  summary: "Save a snapshot of the cluster to a file",
  usage: "[options] SNAPSHOT_FILE",
  description:
    "Saves all data of the cluster to a file, in encrypted form. The file is created only after the whole snapshot was received, verified and written to disk.",
  examples: [["Save:", "operator raft snapshot save backup.snap"]],
  output: "format",
  predict: ["file"],
  run: (call) =>
    saveDownload(call, {
      request: { method: "GET", path: "sys/storage/raft/snapshot" },
      failure: "Error taking the snapshot",
      describe: ({ meta, bytes }) =>
        `the snapshot at index ${meta.Index ?? meta.index ?? "?"} (${bytes} bytes)`,
    }),
});

const fetch = defineCommand({
  summary: "Download the newest scheduled snapshot",
  usage: "[options] SNAPSHOT_FILE",
  description:
    "Downloads and verifies the newest snapshot of the current series, from its bucket or from whichever node has it.",
  examples: [["Download it:", "operator raft snapshot fetch newest.snap"]],
  flags: { url: textFlag("Download this snapshot of `operator raft snapshot list` instead.") },
  output: "format",
  predict: ["file"],
  run: (call) =>
    saveDownload(call, {
      request: { method: "GET", path: `${SCHEDULES}/download`, query: [["url", call.flags.url ?? ""]] },
      failure: "Error fetching the snapshot",
      describe: ({ meta }) => `the snapshot${takenText(meta)}`,
    }),
});

/** Empty for a snapshot without a time, such as one of Vault. */
function takenText({ Created: created }: JsonObject): string {
  const ms = Date.parse(String(created));
  return ms ? ` of ${formatRfc3339(ms - (ms % 1000))} (${ageText(Date.now() - ms)} old)` : "";
}

interface Download {
  readonly request: Parameters<VaultClient["stream"]>[0];
  /** Precedes the reason of an error. */
  readonly failure: string;
  readonly describe: (saved: Saved) => string;
}

async function saveDownload(call: Call<FlagSet>, download: Download): Promise<undefined> {
  const path = call.argument(0);
  try {
    const kind = await destinationKind(path);
    const saved = await (kind === "file" ? saveToFile : saveInPlace)(call, path, download);
    if (kind !== "stream") call.say(`Success! Saved ${download.describe(saved)} to: ${path}`);
  } catch (error) {
    if (error instanceof CliError || !(error instanceof Error) || error.name === "ShownRequest") throw error;
    throw new CliError(`${download.failure}: ${path}: ${fileFault(error)}`, 2, error);
  }
}

interface Saved {
  readonly meta: JsonObject;
  readonly bytes: number;
}

async function saveToFile(
  call: Call<FlagSet>,
  given: string,
  { request, failure }: Download,
): Promise<Saved> {
  // Replaces the target of a link, not the link.
  const path = await realpath(given).catch(() => given);
  const stream = await call.request(failure, (client) => client.stream(request));
  // From here on, Ctrl-C must remove the file before the process exits.
  const signal = call.terminal.interrupted;
  const temporary = temporaryPath(path);
  try {
    // Awaited first: a file that is created after an interruption would never be removed.
    const file = (await open(temporary, "wx", 0o600)).createWriteStream({ flush: true });
    using _progress = new Progress(
      call.terminal,
      () => `Saving the snapshot: ${megabytes(file.bytesWritten)}`,
    );
    await pipeline(stream, (body) => untilStalled(call, body as Readable, failure), file, { signal });
    const { meta } = await checkArchive(createReadStream(temporary, { signal }));
    await publish(temporary, path);
    return { meta, bytes: file.bytesWritten };
  } catch (error) {
    stream.destroy();
    await rm(temporary, { force: true });
    if (signal.aborted) throw new CliError("Interrupted: no snapshot was saved", 1, error);
    throw error;
  }
}

async function saveInPlace(
  call: Call<FlagSet>,
  path: string,
  { request, failure }: Download,
): Promise<Saved> {
  await using file = await open(path, constants.O_WRONLY);
  const isFile = (await file.stat()).isFile();
  // The file keeps its content until the server accepts the request.
  const body = await call.request(failure, (client) => client.stream(request));
  try {
    if (isFile) await file.truncate();
    const { meta } = await checkArchive(copied(untilStalled(call, body, failure), file));
    if (isFile) await file.sync();
    return { meta, bytes: (await file.stat()).size };
  } catch (error) {
    if (isFile) await file.truncate();
    throw error;
  }
}

async function* copied(chunks: AsyncIterable<Uint8Array>, file: FileHandle): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) {
    await file.writeFile(chunk);
    yield chunk;
  }
}

const MAX_STALL_MS = 5 * 60_000;

/** The client's timeout covers only the headers. Time spent on writing a chunk does not count. */
async function* untilStalled(
  call: Call<FlagSet>,
  body: Readable,
  failure: string,
): AsyncGenerator<Uint8Array> {
  const limitMs = Math.min((timeoutMs(call.terminal.environment) ?? MAX_STALL_MS) || Infinity, MAX_TIMER_MS);
  const message = `${failure}: the server sent nothing for ${limitMs / 1000} s`;
  const watch = () => setTimeout(() => body.destroy(new CliError(message, 2)), limitMs);
  let timer = watch();
  try {
    for await (const chunk of body) {
      clearTimeout(timer);
      yield chunk;
      timer = watch();
    }
  } finally {
    clearTimeout(timer);
  }
}

const RELEASE_NOTICE = `WARNING! If this snapshot is from another cluster, snapshot schedules, rotations, revocations, plugins and KMIP listeners are now on hold. Check with "vault read sys/leases/release". If this cluster replaces the original, release them:

    vault write -f sys/leases/release`;

const restore = defineCommand({
  summary: "Restore a snapshot",
  usage: "[options] SNAPSHOT_FILE",
  description:
    "Replaces all data of the cluster with a snapshot. The file is verified before it is sent. A pipe, such as /dev/stdin, is first copied to TMPDIR.",
  examples: [
    ["Restore the data:", "operator raft snapshot restore backup.snap"],
    [
      "Restore into another cluster, which then requires the old cluster's keys:",
      "operator raft snapshot restore -force backup.snap",
    ],
  ],
  flags: {
    force: switchFlag("Restore even if the snapshot was taken with different unseal keys.", {
      aliases: ["f"],
    }),
  },
  output: "format",
  predict: ["file"],
  async run(call) {
    const path = call.argument(0);
    await using source = await SnapshotSource.open(path);
    const { meta } = await checkSource(call, path, source);
    const to = `sys/storage/raft/snapshot${call.flags.force ? "-force" : ""}`;
    await upload(call, source, { to, action: "installing" });
    call.say(`Success! Restored the snapshot${takenText(meta)}: ${path}`);
    // After -force, the server may be sealed, and the token may not exist in the restored data.
    if (call.flags.force) call.warn(RELEASE_NOTICE);
    else await call.request("Error checking for a hold", (client) => warnOfHold(client, call));
  },
});

const HOLD_TIMEOUT_MS = 5000;

/** The restore has succeeded, so a token that may not read the hold is no error. */
async function warnOfHold(client: VaultClient, call: { warn(text: string): void }): Promise<void> {
  const once = client.with({ retries: 0, timeoutMs: HOLD_TIMEOUT_MS });
  const data = (await once.read("sys/leases/release").catch(() => undefined))?.data;
  if (data?.held === true) call.warn(`WARNING! ${data.reason}`);
}

/** Longer than for other requests: the time grows with the data. */
const RESTORE_TIMEOUT_MS = 60 * 60 * 1000;

const load = defineCommand({
  summary: "Load a snapshot without restoring it",
  usage: "[options] SNAPSHOT_FILE",
  description:
    "Loads a snapshot without restoring it. Its data can then be read with -snapshot-id, compared, and restored path by path with `recover`. It expires after 72 hours.",
  examples: [["Load yesterday's snapshot:", "operator raft snapshot load backup.snap"]],
  predict: ["file"],
  async run(call) {
    const path = call.argument(0);
    await using source = await SnapshotSource.open(path);
    const { bytes } = await upload(call, source, { to: "sys/storage/raft/snapshot-load", action: "loading" });
    const { data } = parseJson(new TextDecoder().decode(bytes)) as { readonly data: JsonObject };
    return await printData(call, data);
  },
});

const unload = defineCommand({
  summary: "Remove a loaded snapshot",
  usage: "[options] SNAPSHOT_ID",
  description: "Removes the copy of a loaded snapshot. Recovered data is not affected.",
  examples: [["Unload it:", "operator raft snapshot unload 2403d301-94f2-46a1-a39d-02be83e2831a"]],
  flags: { force: switchFlag("Accepted for compatibility with Vault; has no effect.") },
  output: "format",
  async run(call) {
    const id = call.argument(0);
    const path = `sys/storage/raft/snapshot-load/${id}`;
    await call.delete(`Error unloading ${id}`, path);
    call.say(`Success! Unloaded the snapshot: ${id}`);
  },
});

interface Upload {
  readonly to: string;
  /** Installing replaces the data of the cluster, and loading does not. */
  readonly action: "installing" | "loading";
}

async function upload(
  call: Call<FlagSet>,
  source: SnapshotSource,
  { to, action }: Upload,
): Promise<ApiResponse> {
  source.bytesRead = 0;
  using _progress = new Progress(call.terminal, () => {
    const { bytesRead: sentBytes, size } = source;
    if (sentBytes === size) return `The server is ${action} the snapshot`;
    return `Sending the snapshot: ${megabytes(sentBytes)} of ${megabytes(size)}`;
  });
  const hasTimeout = setting(call.terminal.environment, "CLIENT_TIMEOUT") !== undefined;
  return await call.request(`Error ${action} the snapshot`, (client) =>
    (hasTimeout ? client : client.with({ timeoutMs: RESTORE_TIMEOUT_MS })).call({
      method: "POST",
      path: to,
      headers: [["Content-Type", "application/gzip"]],
      body: () => source.read(),
    }),
  );
}

async function checkSource(
  call: Call<FlagSet>,
  path: string,
  source: SnapshotSource,
): Promise<CheckedArchive> {
  const text = () => `Checking the snapshot: ${megabytes(source.bytesRead)} of ${megabytes(source.size)}`;
  using _progress = new Progress(call.terminal, text);
  return await checkArchive(source.read()).catch((error: unknown) => {
    const reason = error instanceof Error ? error.message : error;
    throw new CliError(`Error checking the snapshot ${path}: ${reason}`, 2, error);
  });
}

export const group: CommandGroup = {
  description: "Saves and restores encrypted snapshots of all data of the cluster.",
  examples: [
    ["Save:", "operator raft snapshot save backup.snap"],
    ["Inspect the snapshot:", "operator raft snapshot inspect backup.snap"],
    ["Restore it:", "operator raft snapshot restore backup.snap"],
    ["Load it to recover individual paths:", "operator raft snapshot load backup.snap"],
  ],
  entries: {
    fetch,
    inspect,
    list,
    load,
    restore,
    save,
    take,
    unload,
  },
};
