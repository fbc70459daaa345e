// Loads a snapshot alongside the live data and unloads it when it expires. The active node holds the copy,
// and each of its threads opens it on demand.
import { existsSync } from "node:fs";
import { readdir, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import type { NamespaceRef } from "#core/model/services.ts";
import { oldestVersion } from "#core/sealing/seal-records.ts";
import { confirmCurrentState } from "#core/state/current-state.ts";
import type { WriteOrigin } from "#core/state/write-note.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { freeBytesAt } from "#storage/disk/free-bytes.ts";
import { inTurn } from "#storage/disk/in-turn.ts";
import { ArchiveError } from "#storage/storage-errors.ts";
import { buildCopy } from "./build-copy.ts";
import { copyDirectory, LIFE_MS, LOADED_KEY, type LoadedSnapshot, loadedRecord } from "./loaded-record.ts";
import { SnapshotReader, type SnapshotReaderOptions } from "./snapshot-reader.ts";

export interface LoadedSnapshotsOptions extends Omit<SnapshotReaderOptions, "id" | "directory" | "explain"> {
  /** The thread's index. The first thread deletes unused copies. */
  readonly index: number;
}

const SWEEP_MS = 60_000;

export class LoadedSnapshots {
  readonly #options: LoadedSnapshotsOptions;
  #opened: { readonly id: string; readonly copy: Promise<SnapshotReader> } | undefined;
  #isLoading = false;
  readonly #sweeping = setInterval(() => void this.sweep().catch(() => {}), SWEEP_MS).unref();

  constructor(options: LoadedSnapshotsOptions) {
    this.#options = options;
  }

  /** @param source replaces that schedule's snapshot once the new one is complete @throws VaultError */
  async load(
    archive: AsyncIterable<Uint8Array>,
    source?: LoadedSnapshot["source"],
    origin?: WriteOrigin,
  ): Promise<LoadedSnapshot> {
    const { thread, dataDirectory, record } = this.#options;
    if (this.#isLoading) throwInvalid("another snapshot is still loading: wait until it has finished");
    this.#requireReplaceable(source);
    this.#isLoading = true;
    const generation = oldestVersion(thread.store);
    const createdMs = thread.clock.wallMs();
    const planned = {
      id: randomUuid(),
      node: record.nodeId,
      createdMs,
      expiresMs: createdMs + LIFE_MS,
      source,
    };
    // Until it is complete, a restart deletes it.
    const unfinished = copyDirectory(dataDirectory, { ...planned, expiresMs: 0 });
    try {
      const freeBytes = await freeBytesAt(dataDirectory);
      const takenMs = await buildCopy(archive, { directory: unfinished, freeBytes, barrier: thread.barrier });
      const loaded = { ...planned, takenMs };
      await this.#inTurn(async () => {
        // Another thread may have loaded a snapshot meanwhile.
        this.#requireReplaceable(source);
        // Write the record first: copies that it does not name are deleted.
        await thread.transactor.run((transaction) => {
          // A restore may have discarded the keys of the copy, whose records a recovery writes as stored.
          if (oldestVersion(thread.store) !== generation)
            throwInvalid("not loaded: the cluster's data was replaced during the load, so load it again");
          transaction.write(loadedRecord, LOADED_KEY, loaded);
        }, origin);
        await rename(unfinished, copyDirectory(dataDirectory, loaded));
      });
      return loaded;
    } catch (error) {
      await rm(unfinished, { recursive: true, force: true });
      throw error instanceof ArchiveError
        ? new VaultError("invalid_request", `not loaded: ${error.message}`)
        : error;
    } finally {
      this.#isLoading = false;
    }
  }

  /** Keeps other threads from acting on the record and the copies while only one of them has changed. */
  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    return inTurn(`loaded snapshot ${this.#options.dataDirectory}`, work);
  }

  #requireReplaceable(source: LoadedSnapshot["source"]): void {
    const { present } = this;
    if (!present || this.problemOf(present) !== "") return;
    const isSameSchedule = source !== undefined && present.source?.schedule === source.schedule;
    if (!isSameSchedule || (present.source?.isManual && !source.isManual))
      throwInvalid("a snapshot is already loaded: unload it first");
  }

  /** The snapshot that was loaded last, whether this node has it or not. */
  get present(): LoadedSnapshot | undefined {
    const { thread } = this.#options;
    thread.cache.refresh();
    const { value } = thread.cache.read(loadedRecord, LOADED_KEY);
    return value && value.expiresMs > thread.clock.wallMs() ? value : undefined;
  }

  ageMsOf({ createdMs }: LoadedSnapshot): number {
    return this.#options.thread.clock.wallMs() - createdMs;
  }

  /** Why the snapshot is unusable, or "". */
  problemOf(loaded: LoadedSnapshot): string {
    const { dataDirectory, record } = this.#options;
    if (loaded.node !== record.nodeId)
      return `the snapshot was loaded on ${loaded.node}, which is no longer the active node: load it again`;
    return existsSync(copyDirectory(dataDirectory, loaded))
      ? ""
      : "the files of the loaded snapshot are missing: load it again";
  }

  /** @throws VaultError */
  async open(id: string, at: NamespaceRef): Promise<SnapshotReader> {
    this.#usable(id);
    if (this.#opened?.id !== id) {
      this.forget();
      const opened = { id, copy: this.#inTurn(() => this.#openCopy(id)) };
      this.#opened = opened;
      opened.copy.catch(() => {
        if (this.#opened === opened) this.forget();
      });
    }
    const copy = await this.#opened.copy;
    copy.requireNamespace(at);
    return copy;
  }

  /** Call in turn, so that no other thread deletes the files meanwhile. */
  #openCopy(id: string): Promise<SnapshotReader> {
    const { thread, dataDirectory } = this.#options;
    const { epoch } = thread.barrier;
    const directory = copyDirectory(dataDirectory, this.#usable(id));
    const explain = (cause: unknown): unknown => {
      if (thread.barrier.isSealed || thread.barrier.epoch !== epoch)
        return new VaultError("sealed", "Vault is sealed", { cause });
      if (this.present?.id === id) return cause;
      const reason = "the snapshot was unloaded during the request: load it again";
      return new VaultError("invalid_request", reason, { cause });
    };
    return SnapshotReader.open({ ...this.#options, id, directory, explain });
  }

  /** @throws VaultError unless this snapshot is loaded on this node */
  #usable(id: string): LoadedSnapshot {
    const { present } = this;
    if (present?.id !== id) throwInvalid(`there is no loaded snapshot ${id}`);
    const problem = this.problemOf(present);
    if (problem !== "") throwInvalid(problem);
    return present;
  }

  /** Does nothing if another snapshot has replaced this one. */
  async unload(id: string, origin?: WriteOrigin): Promise<void> {
    await this.#options.thread.transactor.run((transaction) => {
      if (transaction.read(loadedRecord, LOADED_KEY)?.id === id) transaction.delete(LOADED_KEY);
    }, origin);
    await this.sweep();
  }

  /** Closes and deletes copies that are no longer loaded. */
  async sweep(): Promise<void> {
    const { thread, dataDirectory, index } = this.#options;
    if (thread.barrier.isSealed) return;
    if (this.#opened && this.#opened.id !== this.present?.id) this.forget();
    if (index !== 0 || this.#isLoading) return;
    const isUnused = (name: string): boolean => {
      if (thread.barrier.isSealed) return false;
      const { present } = this;
      return !(present && name.endsWith(present.id));
    };
    await this.#inTurn(async () => {
      const copies = (await readdir(dataDirectory)).filter((name) => /^loaded-[1-9]/.test(name));
      // After a crash, the record of a copy may be in the part of the log that is not applied yet.
      if (!copies.some(isUnused) || !(await confirmCurrentState(thread))) return;
      for (const name of copies.filter(isUnused))
        await rm(join(dataDirectory, name), { recursive: true, force: true });
    });
  }

  /** Drops all decrypted records. */
  forget(): void {
    void this.#opened?.copy.then((copy) => copy[Symbol.asyncDispose]()).catch(() => {});
    this.#opened = undefined;
  }

  close(): void {
    clearInterval(this.#sweeping);
    this.forget();
  }
}
