// Import sources: a snapshot, a stopped server's data directory, or its storage backend.
import { createReadStream, existsSync } from "node:fs";
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { concatBytes } from "#lib/base/bytes.ts";
import type { VaultEntry } from "#vault-import/reader/snapshot-entries.ts";
import { encodeEntry } from "#vault-import/reader/write-entry.ts";
import { CliError } from "../../cli-error.ts";
import { fileFault } from "../../input/text.ts";
import { fileEntries, hasNewerFiles } from "./file-folder.ts";
import type { OldConfig } from "./old-config.ts";
import { PipedInput } from "./piped-input.ts";
import { lastIndex, RAFT_DATABASE, raftEntries } from "./raft-folder.ts";
import { azureEntries } from "./storages/azure-storage.ts";
import { consulEntries } from "./storages/consul-storage.ts";
import { dynamodbEntries } from "./storages/dynamodb-storage.ts";
import { etcdEntries } from "./storages/etcd-storage.ts";
import { gcsEntries } from "./storages/gcs-storage.ts";
import { mysqlEntries } from "./storages/mysql-storage.ts";
import { postgresqlEntries } from "./storages/postgresql-storage.ts";
import { s3Entries } from "./storages/s3-storage.ts";
import { type StorageAccess, serverVariable } from "./storages/storage-settings.ts";

export interface ImportSource {
  /** `snapshot` is an archive, `entries` its content alone. */
  readonly format: "snapshot" | "entries";
  /** `undefined`: not known in advance. */
  readonly totalBytes: number | undefined;
  /** The old server's storage type, if the data comes over the network. */
  readonly storageType?: string;
  /** The Raft index of `entries`, if they have one. */
  readonly index?: number | undefined;
  /** Called again after a redirect. */
  data(): AsyncIterable<Uint8Array>;
  close?(): void;
}

interface DirectoryOptions {
  /** The configured storage type. A migration or `ha_storage` can put both formats in one directory. */
  readonly type?: string | undefined;
  readonly warn?: StorageAccess["warn"];
}

/** @param path of a file or folder; `-` is standard input @throws CliError */
export async function findSource(path: string, { type, warn }: DirectoryOptions = {}): Promise<ImportSource> {
  if (path === "-") return new PipedInput(() => process.stdin);
  const found = await stat(path).catch((error: Error) => {
    throw new CliError(`Error opening the data: open ${path}: ${fileFault(error)}`, 2, error);
  });
  if (found.isFIFO()) return new PipedInput(() => createReadStream(path));
  if (!found.isDirectory())
    return { format: "snapshot", totalBytes: found.size, data: () => createReadStream(path) };
  const names = await readdir(path);
  const hasFiles = names.includes("core");
  if (names.includes(RAFT_DATABASE) && !(hasFiles && type === "file")) {
    if (hasFiles && type !== "raft") {
      const both = `${path} contains both Raft storage and file storage`;
      const advice = "pass the old server's configuration with -config to select one";
      if (await hasNewerFiles(path, join(path, RAFT_DATABASE)))
        throw new CliError(`Error opening the data: ${both}, and the file storage is newer: ${advice}`, 2);
      warn?.(`Warning! ${both}. The import reads the Raft storage: ${advice}.`);
    }
    // Reading the entries reports a damaged or locked database.
    const index = await lastIndex(path).catch(() => undefined);
    return { ...entries(() => raftEntries(path)), index };
  }
  if (hasFiles) return entries(() => fileEntries(path));
  throw new CliError(
    `Error opening the data: ${path} is not a Vault data directory: it contains neither ${RAFT_DATABASE} nor core/`,
    2,
  );
}

const STORAGES: Readonly<Record<string, (access: StorageAccess) => AsyncIterable<VaultEntry>>> = {
  azure: azureEntries,
  consul: consulEntries,
  dynamodb: dynamodbEntries,
  etcd: etcdEntries,
  gcs: gcsEntries,
  mysql: mysqlEntries,
  postgresql: postgresqlEntries,
  s3: s3Entries,
};

/** @throws CliError */
export async function findStorage(
  { storages }: OldConfig,
  access: Omit<StorageAccess, "settings">,
): Promise<ImportSource> {
  const [storage] = storages;
  if (storages.length > 1) {
    const files = storages.map(({ file }) => file).join(", ");
    throw new CliError(
      `The configuration has different storage blocks in ${files}: pass each file with its own -config flag, and put the one whose storage the old server uses last`,
    );
  }
  if (!storage)
    throw new CliError(
      "The configuration has no storage block: also specify the snapshot or the data directory",
    );
  const { type, settings } = storage;
  if (type === "raft" || type === "file") {
    const path = (type === "raft" && serverVariable(access.environment, "RAFT_PATH")) || settings.get("path");
    const source = await findSource(path ?? "", { type });
    // Data in the other format is left over from a migration.
    const marker = type === "raft" ? RAFT_DATABASE : "core";
    if (source.format === "entries" && !existsSync(join(path ?? "", marker)))
      throw new CliError(
        `Error opening the data: ${path} has no ${type} storage (${marker} is missing): check the configuration and the old server's environment variables`,
        2,
      );
    return source;
  }
  const read = Object.hasOwn(STORAGES, type) ? STORAGES[type] : undefined;
  if (read) {
    const source = entries(() => notEmpty(read({ ...access, settings })));
    return { ...source, storageType: type, data: () => withKeepalives(source.data()) };
  }
  const known = [...Object.keys(STORAGES), "raft", "file"].join(", ");
  const program =
    type === "pebbledb" ? "`bao operator migrate`" : "the old server's `operator migrate` command";
  throw new CliError(
    `The storage "${type}" cannot be read, only ${known}: copy it into one of these with ${program}`,
  );
}

/** @throws Error if the storage is empty */
async function* notEmpty(found: AsyncIterable<VaultEntry>): AsyncGenerator<VaultEntry> {
  let isEmpty = true;
  for await (const entry of found) {
    isEmpty = false;
    yield entry;
  }
  if (isEmpty) throw new Error("the storage is empty: check the path, database or table");
}

function entries(read: () => AsyncIterable<VaultEntry>): ImportSource {
  return {
    format: "entries",
    totalBytes: undefined,
    data: () => inParts(read()),
  };
}

/** Entries are batched, because a socket write costs more than a small entry. */
const PART_BYTES = 256 * 1024;

async function* inParts(found: AsyncIterable<VaultEntry>): AsyncGenerator<Uint8Array> {
  let parts: Uint8Array[] = [];
  let held = 0;
  for await (const entry of found) {
    const encoded = encodeEntry(entry);
    parts.push(encoded);
    held += encoded.length;
    if (held < PART_BYTES) continue;
    yield concatBytes(...parts);
    parts = [];
    held = 0;
  }
  yield concatBytes(...parts);
}

/** Well below the default `http_read_timeout`, which limits the cluster's wait for each chunk. */
const KEEPALIVE_MS = 5000;
/** Imports ignore the old server's leader lock. */
const KEEPALIVE: VaultEntry = { key: "core/lock", value: Uint8Array.of(0) };

/**
 * Keeps the upload open while a storage backend is throttled or slow. Each backend has its own deadlines.
 * @param parts each ends with a complete entry
 */
export async function* withKeepalives(parts: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const iterator = parts[Symbol.asyncIterator]();
  let next: Promise<IteratorResult<Uint8Array>> | undefined;
  try {
    for (;;) {
      next ??= iterator.next();
      const silence = Promise.withResolvers<undefined>();
      const timer = setTimeout(() => silence.resolve(undefined), KEEPALIVE_MS);
      const result = await Promise.race([next, silence.promise]).finally(() => clearTimeout(timer));
      if (result?.done) return;
      if (result) next = undefined;
      yield result ? result.value : encodeEntry(KEEPALIVE);
    }
  } finally {
    await iterator.return?.();
  }
}
