import { createReadStream } from "node:fs";
import { mkdir, open, readdir, rename, rm, stat } from "node:fs/promises";
import { join, resolve } from "node:path";
import { ServiceRejection } from "#integrations/clouds/service-call.ts";
import { encodeHex } from "#lib/base/bytes.ts";
import { withoutSlashes } from "#lib/base/slashes.ts";
import { sha256Stream } from "#lib/crypto/sha256.ts";
import type { ObjectCalls } from "#physical/objects/object-store.ts";
import { requireOwnMeta } from "#storage/snapshot/archive-format.ts";
import { ContentReader, type ContentRecord } from "#storage/snapshot/content-reader.ts";
import { closeAfter, readArchive } from "#storage/snapshot/read-archive.ts";
import { ArchiveError } from "#storage/storage-errors.ts";
import type { Schedule } from "./schedule-record.ts";

export interface SnapshotStorage {
  /** Snapshots are written and verified in this directory before they are stored. */
  readonly workFolder: string;
  urlOf(name: string): string;
  /** Takes ownership of the file. @returns why the stored copy is unverified, or "" @throws Error */
  keep(file: string, name: string): Promise<string>;
  /** Opens lazily, so that an unread snapshot holds no resources. */
  open(name: string): AsyncIterable<Uint8Array>;
  names(): Promise<readonly string[]>;
  has(name: string): Promise<boolean>;
  remove(name: string): Promise<void>;
  close(): void;
}

/** A local directory on the leader. */
export class SnapshotFolder implements SnapshotStorage {
  readonly workFolder: string;

  private constructor(folder: string) {
    this.workFolder = folder;
  }

  static async open(folder: string): Promise<SnapshotFolder> {
    // `join` removes ".." before links are followed, so every call must see the same normalized path.
    const normalized = resolve(folder);
    await mkdir(normalized, { recursive: true, mode: 0o700 });
    return new SnapshotFolder(normalized);
  }

  urlOf(name: string): string {
    return `file://${join(this.workFolder, name)}`;
  }

  async keep(file: string, name: string): Promise<string> {
    await rename(file, join(this.workFolder, name));
    const folder = await open(this.workFolder, "r");
    await folder.sync().finally(() => folder.close());
    return "";
  }

  async *open(name: string): AsyncGenerator<Uint8Array> {
    yield* createReadStream(join(this.workFolder, name));
  }

  names(): Promise<readonly string[]> {
    return readdir(this.workFolder);
  }

  async has(name: string): Promise<boolean> {
    return (await this.names()).includes(name);
  }

  remove(name: string): Promise<void> {
    return rm(join(this.workFolder, name), { force: true });
  }

  close(): void {}

  /** Total size in bytes. */
  async sizeOf(names: readonly string[]): Promise<number> {
    let bytes = 0;
    // One at a time, so that a file system that hangs blocks only one thread.
    for (const name of names) bytes += (await stat(join(this.workFolder, name))).size;
    return bytes;
  }
}

const FORBIDDEN = 403;
/** Azure's status for an archived blob. */
const CONFLICT = 409;
/** Snapshots of other owners may share the prefix, and must not hide a schedule's own. */
const MAX_LISTED = 100_000;

interface BucketOptions {
  readonly calls: ObjectCalls;
  /** URL of the bucket. */
  readonly address: string;
  readonly workFolder: string;
  readonly schedule: Pick<Schedule, "path_prefix" | "file_prefix">;
}

export class SnapshotBucket implements SnapshotStorage {
  readonly workFolder: string;
  readonly #calls: ObjectCalls;
  readonly #address: string;
  readonly #folder: string;
  readonly #filePrefix: string;

  constructor({ calls, address, workFolder, schedule }: BucketOptions) {
    const folder = withoutSlashes(schedule.path_prefix);
    this.workFolder = workFolder;
    this.#calls = calls;
    this.#address = address;
    this.#folder = folder === "" ? "" : `${folder}/`;
    this.#filePrefix = `${schedule.file_prefix}-`;
  }

  urlOf(name: string): string {
    return `${this.#address}/${this.#folder}${name}`;
  }

  /** Reads the upload back, unless the account is write-only, which suffices for Vault. */
  async keep(file: string, name: string): Promise<string> {
    const { size } = await stat(file);
    const sent = { length: size, open: (range?: object) => createReadStream(file, range) };
    await this.#calls.write(this.#folder + name, sent, "anything");
    const stored = await this.#calls.open(this.#folder + name).catch(denialOrThrow);
    if (stored instanceof ServiceRejection) {
      // Otherwise retention could delete the last snapshot. It deletes nothing if listing is denied too.
      if ((await this.has(name).catch(denialOrThrow)) === false)
        throw new Error(`${this.urlOf(name)} is missing after the upload`);
      return `the stored snapshot was not read back: ${stored.message}`;
    }
    if ((await sumOf(downloaded(stored, this.urlOf(name)))) === (await sumOf(createReadStream(file))))
      return "";
    await this.remove(name);
    throw new Error(`${this.urlOf(name)} differs from the uploaded snapshot`);
  }

  async *open(name: string): AsyncGenerator<Uint8Array> {
    yield* downloaded(await this.#calls.open(this.#folder + name), this.urlOf(name));
  }

  async names(): Promise<readonly string[]> {
    const folder = this.#folder + this.#filePrefix;
    const found = await this.#calls.list({ folder, after: "" }, MAX_LISTED);
    if (found.length === MAX_LISTED)
      throw new Error(`${MAX_LISTED} or more objects begin with ${folder}: use another file_prefix`);
    return found.filter((rest) => !rest.includes("/")).map((rest) => this.#filePrefix + rest);
  }

  /** Uses a listing, because the account may lack read permission. */
  async has(name: string): Promise<boolean> {
    const folder = this.#folder + name.slice(0, -1);
    return (await this.#calls.list({ folder, after: "" }, 1)).includes(name.slice(-1));
  }

  remove(name: string): Promise<void> {
    return this.#calls.delete(this.#folder + name);
  }

  close(): void {
    this.#calls.close();
  }
}

/** Node reports a response that is cut off only as "aborted". */
async function* downloaded(body: AsyncIterable<Uint8Array>, url: string): AsyncGenerator<Uint8Array> {
  try {
    yield* body;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ECONNRESET") throw error;
    throw new Error(`the connection closed during the download of ${url}`, { cause: error });
  }
}

function denialOrThrow(error: unknown): ServiceRejection {
  if (error instanceof ServiceRejection && error.status === FORBIDDEN) return error;
  throw error;
}

type RecordVisitor = (record: ContentRecord) => void;

/** @returns "" if it is intact, or if the account is write-only or the object archived @throws Error */
export async function damageOf(archive: AsyncIterable<Uint8Array>, visit?: RecordVisitor): Promise<string> {
  try {
    await requireIntact(archive, visit);
    return "";
  } catch (error) {
    if (error instanceof ArchiveError) return error.message;
    if (error instanceof ServiceRejection && [FORBIDDEN, CONFLICT].includes(error.status)) return "";
    throw error;
  }
}

/** @throws ArchiveError */
export async function requireIntact(
  archive: AsyncIterable<Uint8Array>,
  visit: RecordVisitor = () => {},
): Promise<void> {
  const content = new ContentReader();
  const visitor = { meta: requireOwnMeta, state: (part: Uint8Array) => content.take(part).forEach(visit) };
  await closeAfter(archive, (parts) => readArchive(parts, visitor));
  content.end();
}

async function sumOf(content: AsyncIterable<Uint8Array>): Promise<string> {
  const hash = sha256Stream();
  for await (const part of content) hash.update(part);
  return encodeHex(hash.digest());
}
