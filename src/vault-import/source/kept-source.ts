// Keeps the old server's entries, still encrypted, on the disk of the node that has imported them. A later
// import compares them with the new ones and converts only the differences.
import { existsSync } from "node:fs";
import { readdir, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { OWNER_KEY, ownerRecord } from "#core/state/effects-owner-record.ts";
import type { StateCache } from "#core/state/state-cache.ts";
import { shellWord } from "#lib/base/shell-word.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { IMPORTED_KEY, importedRecord, wasRestoredSince } from "../staged/earlier-import.ts";

const FOLDER = /^imported-[0-9a-f]{16}$/;
const START_OVER =
  "replace single mounts with -only and -replace, or start over without -since: use a new cluster, or restore a snapshot from before the first import, which deletes all later data";

export class KeptSource {
  readonly #dataDirectory: string;
  readonly #nodeId: string;

  /** @param nodeId the `node_id` of this node */
  constructor(dataDirectory: string, nodeId: string) {
    this.#dataDirectory = dataDirectory;
    this.#nodeId = nodeId;
  }

  /** The directory with the entries of the last import. @throws VaultError if this node cannot use them */
  find(cache: StateCache): string {
    return this.findIfKept(cache) ?? this.rejectRepetition(cache);
  }

  findIfKept(cache: StateCache): string | undefined {
    const { id, clusterId } = cache.read(importedRecord, IMPORTED_KEY).value ?? {};
    // After a release, the directory may be partly deleted, or remain on a node that was down.
    if (!id || wasRestoredSince(cache) || !isHeld(cache, clusterId)) return undefined;
    return this.has(id) ? this.#folder(id) : undefined;
  }

  /**
   * Without the entries of its last import, an item that the old server has deleted cannot be told from one
   * that this cluster has created. @param clusterId of the old server, if it is known
   */
  rejectRepetition(cache: StateCache, clusterId?: string): never {
    const { value: last } = cache.read(importedRecord, IMPORTED_KEY);
    if (!last)
      return throwInvalid("since: nothing was imported before: import everything first, without -since");
    const reject = (reason: string): never =>
      throwInvalid(`not imported: cannot compare with the last import, because ${reason} ${START_OVER}`);
    if (clusterId !== undefined && clusterId !== last.clusterId)
      return reject("another server was imported since then:");
    if (wasRestoredSince(cache)) return reject("this cluster was restored from a snapshot since then:");
    if (!isHeld(cache, last.clusterId)) return reject("sys/leases/release has deleted its data:");
    if (last.node === undefined || last.node === this.#nodeId) return reject("its data is not on this node:");
    return reject(
      `its data is on node ${last.node}, which is not the active one: run "operator step-down -to=${shellWord(last.node)}" first. If that node is lost,`,
    );
  }

  has(id: string): boolean {
    return existsSync(this.#folder(id));
  }

  /** Call before the commit, whose record refers to them. @returns a function that deletes them */
  async keep(id: string, source: string): Promise<() => Promise<void>> {
    const folder = this.#folder(id);
    await rename(source, folder);
    return () => rm(folder, { recursive: true, force: true });
  }

  /** After the commit. @param id of the one to keep */
  async removeOthers(id?: string): Promise<void> {
    const kept = id && `imported-${id}`;
    for (const name of await readdir(this.#dataDirectory))
      if (FOLDER.test(name) && name !== kept)
        await rm(join(this.#dataDirectory, name), { recursive: true, force: true });
  }

  #folder(id: string): string {
    return join(this.#dataDirectory, `imported-${id}`);
  }
}

/** Whether the old server with this cluster ID still manages the external systems. */
function isHeld(cache: StateCache, clusterId: string | undefined): boolean {
  return cache.read(ownerRecord, OWNER_KEY).value?.clusterId === clusterId;
}
