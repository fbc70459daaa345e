// A node's copy of the state that a restore sends beside the log: a file that grows until the switch. Its
// name has the version of the plan, so a node can tell a finished restore from one that it has yet to see.
import { type FileHandle, open, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { assert } from "#lib/base/assert.ts";
import { encodeHex } from "#lib/base/bytes.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { sha256Stream } from "#lib/crypto/sha256.ts";
import { APPLIED_STATE_KEY, decodeAppliedState, type StateStore } from "../state/applied-state.ts";
import { currentPlan, planVersionOf } from "./restore-progress.ts";

export interface CopyPart {
  readonly file: string;
  readonly offset: number;
  /** Empty after the last part. */
  readonly data: Uint8Array;
}

/** A few milliseconds of work for a thread that also serves requests. */
const READ_BYTES = 256 * 1024;
/** More unwritten data would delay the log's own syncs. */
const SYNC_BYTES = 8 * 1024 * 1024;

/** The copy is durable after its empty part. @throws VaultError unless the part follows the earlier ones */
export async function appendToCopy(dataDirectory: string, { file, offset, data }: CopyPart): Promise<void> {
  await using handle = await open(pathOf(dataDirectory, file), "a", 0o600);
  if ((await handle.stat()).size !== offset)
    throw new VaultError("invalid_request", "this node lacks earlier parts of the snapshot");
  await handle.writeFile(data);
  if (data.length === 0 || (offset % SYNC_BYTES) + data.length >= SYNC_BYTES) await handle.datasync();
  if (data.length > 0) return;
  await using directory = await open(dataDirectory);
  await directory.sync();
}

/** Reads a copy while it grows. A missing one is empty. */
export class CopyReader implements AsyncDisposable {
  readonly #path: string;
  readonly #hash = sha256Stream();
  #handle: FileHandle | undefined;

  constructor(dataDirectory: string, file: string) {
    this.#path = pathOf(dataDirectory, file);
  }

  /** From then on, the copy can be read even if it is deleted. */
  async open(): Promise<FileHandle | undefined> {
    this.#handle ??= await open(this.#path).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== "ENOENT") throw error;
      return undefined;
    });
    return this.#handle;
  }

  /** @returns `undefined` at the current end */
  async next(limit = READ_BYTES): Promise<Uint8Array | undefined> {
    const buffer = Buffer.allocUnsafe(Math.min(limit, READ_BYTES));
    const read = await (await this.open())?.read(buffer);
    if (!read?.bytesRead) return undefined;
    const part = buffer.subarray(0, read.bytesRead);
    this.#hash.update(part);
    return part;
  }

  /** The SHA-256 of all parts. Call once, after the last. */
  hash(): string {
    return encodeHex(this.#hash.digest());
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#handle?.close();
  }
}

/** Deletes the copies whose plans the state has passed. @param state must not be replaying */
export async function removeOutdatedCopies(
  dataDirectory: string,
  state: Pick<StateStore, "getRaw">,
): Promise<void> {
  const applied = state.getRaw(APPLIED_STATE_KEY);
  if (applied === undefined) return;
  const { index, versionOffset } = decodeAppliedState(applied);
  const needed = currentPlan(state)?.file;
  for (const file of await readdir(dataDirectory)) {
    const version = planVersionOf(file);
    if (version !== undefined && version <= index + versionOffset && file !== needed)
      await rm(join(dataDirectory, file), { force: true });
  }
}

function pathOf(dataDirectory: string, file: string): string {
  assert(planVersionOf(file) !== undefined, "a copy is named after its plan");
  return join(dataDirectory, file);
}
