// Finds what this cluster has deleted or changed in a mount that is converted again as a whole. The last
// import is repeated as a dry run: what it would create was deleted here, and what it would replace was
// changed here. The changed records are discarded, so that the import treats them like the unchanged ones.
import type { DryRun, LocalState } from "#backup/staging/dry-run.ts";
import { EMPTY_BYTES, sameBytes } from "#lib/base/bytes.ts";
import type { ServerVersion } from "#sdk/logical/server-version.ts";
import type { ImportedMount, VaultImport } from "#sdk/logical/vault-import.ts";
import type { StoredVault } from "#vault-import/reader/stored-vault.ts";
import type { CopiedMount } from "./copy-mounts.ts";
import { attemptRestriction, exists, failureOf, type ImportPart } from "./import-part.ts";
import {
  changeStorage,
  isDerivedRecord,
  mountData,
  nameInMount,
  type RecordVisitor,
} from "./mount-access.ts";

interface LocalChange {
  /** Below the mount. */
  readonly path: string;
  readonly isDeleted: boolean;
}

const UUID = /^\/[\da-f-]{36}$/;

/** The possible API folders of roles and users, by their folder in the old server's storage. */
const ROLE_FOLDERS: Readonly<Record<string, readonly string[]>> = {
  "cel/role/": ["cel/role/", "cel/roles/"],
  "cert/": ["certs/"],
  "policy/": ["roles/"],
  "role/": ["role/", "roles/"],
  "roles/": ["roles/"],
  "user/": ["users/"],
};

function rolePaths(record: string): string[] {
  return Object.entries(ROLE_FOLDERS).flatMap(([stored, folders]) =>
    record.startsWith(stored) ? folders.map((folder) => folder + record.slice(stored.length)) : [],
  );
}

export class LocalChanges {
  readonly #part: ImportPart;
  readonly #copied: CopiedMount;
  /** By the name of the old server's record. */
  readonly #records = new Map<string, LocalChange>();
  /** Paths of deleted data that the importer does not convert record by record. */
  readonly #others = new Set<string>();
  readonly #changedKeys = new Set<string>();
  /** Paths of deleted records whose write changes nothing, as for a user whose login has renewed the hash. */
  readonly #untraced: string[] = [];
  /** Role and user records that the old server has changed or deleted: whether the last import had them. */
  readonly #changedRoles = new Map<string, boolean>();
  #importer: VaultImport | undefined;
  #decided: string | undefined;

  constructor(part: ImportPart, copied: CopiedMount) {
    this.#part = part;
    this.#copied = copied;
  }

  /** To be called while the mount's present data is still visible. */
  async find(importer: VaultImport, before: StoredVault, server: ServerVersion): Promise<void> {
    const { core, report } = this.#part;
    const { entry } = this.#copied;
    this.#importer = importer;
    const failure = await failureOf(() =>
      core.dryRun((run) => importer.fill(this.#dryMount(run, before, importer.serverRules?.(server)))),
    );
    if (failure !== undefined)
      report.obstacle(
        `cannot determine what this cluster has deleted in ${core.namespacePath}${entry.path} (${failure}): run a full import`,
      );
    core.discard(this.#changedKeys);
    for (const path of [...this.#untraced, ...(await this.#outdatedCopies())])
      await attemptRestriction(report, `the deletion of ${entry.path}${path}`, async () => {
        await core.request("delete", entry.path + path, {});
        if (core.takeOverwritten()) report.overwritten(entry.path + path);
      });
  }

  /** Paths of skipped roles that were written again in this cluster, and have changed on the old server. */
  async #outdatedCopies(): Promise<string[]> {
    const paths = [...this.#changedRoles].flatMap(([name, wasImported]) =>
      wasImported ? [] : rolePaths(name),
    );
    const found: string[] = [];
    for (const path of paths)
      if (await exists(this.#part.core, this.#copied.entry.path + path)) found.push(path);
    return found;
  }

  /** Whether to import the record. Lists it if that undoes a change in this cluster. */
  admits(name: string): boolean {
    const found = this.#records.get(name);
    if (!found) return true;
    const { vault, report } = this.#part;
    const { entry } = this.#copied;
    const staysDeleted = found.isDeleted && vault.isIncremental && this.#isUnchanged(name);
    if (staysDeleted) report.skipped(entry.path + found.path, "it was deleted in this cluster");
    else report.overwritten(entry.path + found.path);
    return !staysDeleted;
  }

  /** Stops the import if writing this path restores deleted data that cannot be skipped separately. */
  checkWrite(path = ""): void {
    const { core, vault, report } = this.#part;
    if (vault.isIncremental && this.#others.delete(path))
      report.obstacle(
        `-since would restore data that this cluster has deleted at ${core.namespacePath}${this.#copied.entry.path}${path}: delete it on the old server too, or run a full import`,
      );
  }

  #dryMount(run: DryRun, before: StoredVault, serverRules: unknown): ImportedMount {
    const { core } = this.#part;
    const { old, entry } = this.#copied;
    const open: string[] = [];
    const enter = (name: string): boolean => {
      if (rolePaths(name).length > 0 && !this.#changedRoles.has(name) && !this.#isUnchanged(name))
        this.#changedRoles.set(name, false);
      return open.push(name) > 0;
    };
    const visitor: RecordVisitor = { enter, leave: () => void open.pop() };
    const ignore = (): void => {};
    return {
      data: mountData(before, old.prefix, visitor),
      options: entry.options ?? {},
      serverRules,
      backendUuid: old.backendUuid,
      write: async (path, parameters) => {
        // A rejected write creates nothing, as in the last import.
        const failure = await failureOf(
          async () => void (await core.request("update", entry.path + path, parameters)),
        );
        const hasWritten = this.#note(run, open.at(-1), path);
        if (failure === undefined) this.#noteImported(open.at(-1));
        if (failure === undefined && !hasWritten && this.#isGone(open.at(-1))) this.#untraced.push(path);
      },
      change: async (work, path) => {
        const result = await changeStorage(core, entry, work);
        if (this.#note(run, open.at(-1), path)) this.#noteImported(open.at(-1));
        return result;
      },
      canName: () => true,
      imported: ignore,
      removed: ignore,
      skipped: ignore,
      warning: ignore,
      stop: ignore,
    };
  }

  /** Only a record's first write decides; later ones add to it. @returns whether anything was written */
  #note(run: DryRun, record: string | undefined, path: string | undefined): boolean {
    const written = run.takeStates();
    const states = new Set(written.values());
    if (states.size === 0) return false;
    this.#discardChanged(written, record, path);
    if (record === undefined) {
      if (states.has("deleted")) this.#others.add(path ?? "");
    } else if (record !== this.#decided) {
      this.#decided = record;
      // Some writes always add a record, as to a log, so one absent record among others is no deletion.
      // That does not apply to the record that has its ID, such as an issuer next to the list of issuers.
      const name = record.slice(record.lastIndexOf("/"));
      const isDeleted =
        (states.size === 1 && states.has("deleted")) ||
        written
          .entries()
          .some(([key, state]) => state === "deleted" && UUID.test(name) && key.endsWith(name));
      const isChanged = written
        .entries()
        .some(([key, state]) => state === "changed" && !isDerivedRecord(this.#importer, key));
      if (isDeleted || isChanged) this.#records.set(record, { path: path ?? record, isDeleted });
    }
    return true;
  }

  #noteImported(record = ""): void {
    if (this.#changedRoles.has(record)) this.#changedRoles.set(record, true);
  }

  #isUnchanged(record: string): boolean {
    const { vault } = this.#part;
    const read = (from?: StoredVault): Uint8Array =>
      from?.bytes(this.#copied.old.prefix + record) ?? EMPTY_BYTES;
    return sameBytes(read(vault), read(vault.before));
  }

  #isGone(record: string | undefined): boolean {
    return record !== undefined && !this.#part.vault.bytes(this.#copied.old.prefix + record);
  }

  #discardChanged(written: ReadonlyMap<string, LocalState>, record = "", path?: string): void {
    const id = record.slice(record.lastIndexOf("/"));
    for (const [key, state] of written) {
      const name = nameInMount(key);
      const isOfOthers = this.#importer?.sharedRecords?.test(name) && !(UUID.test(id) && name.endsWith(id));
      if (state !== "changed" || isOfOthers) continue;
      this.#changedKeys.add(key);
      this.#part.report.overwritten(this.#copied.entry.path + (path ?? record));
    }
  }
}
