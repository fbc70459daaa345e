// Moves a mount as a durable job, so that no token or lease of the old path is left. An auth mount moves
// immediately, and is unavailable until its tokens are revoked. A secrets engine keeps its path until its
// leases are revoked. If an external system rejects that or does not respond, the move is canceled.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { Logger } from "#lib/base/logger.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { storageKey } from "#storage/key-areas.ts";
import type { MountLeases } from "../model/lease.ts";
import type { JobService } from "../model/services.ts";
import { type JobEntry, type JobKind, JobPostponed, jobKey } from "../state/job-record.ts";
import { type MountEntry, mountKey, mountRecord } from "../state/mount-entry.ts";
import { markRevoked, revokePath } from "../state/revoked-paths.ts";
import type { Transaction } from "../state/transaction.ts";
import type { MountRemoval } from "./mount-removal.ts";
import type { Mounts } from "./mounts.ts";

/** The status of a move, which clients poll. */
export interface Migration {
  source: string;
  target: string;
  startedAtMs: number;
  /** Why the mount stayed where it was. */
  failure?: string;
}

export const migrationRecord = jsonRecord<Migration>("remount", 1, { defaults: { startedAtMs: 0 } });
export const migrationKey = (namespace: string, id: string): string =>
  storageKey("core", namespace, `remount/${id}`);

/** How long a move waits for an external system that does not respond. */
const SILENCE_MS = 60_000;

interface MoveState extends JsonObject {
  namespace: string;
  uuid: string;
  /** Where the mount is during the move. */
  path: string;
}

type Move = MoveState & {
  /** For a secrets engine: its leases are revoked first, continuing after this one. */
  leasesAfter?: string;
  /** For a secrets engine: the new path. */
  to?: string;
  /** The `migration_id`. */
  id?: string;
  /** The old path of a secrets engine that an earlier release has moved already. */
  from?: string;
  /** The lease that the move is waiting for, and since when. */
  waitsFor?: string;
  waitsSinceMs?: number;
};

export interface MountMoveOptions {
  mounts: Mounts;
  jobs: JobService;
  removal: MountRemoval;
  leases: MountLeases;
  logger: Logger;
}

interface NewMove {
  /** The `migration_id` with which clients read the status. */
  id: string;
  entry: MountEntry;
  to: string;
}

export class MountMove implements JobKind<Move> {
  readonly name = "mount-move";
  readonly #options: MountMoveOptions;

  constructor(options: MountMoveOptions) {
    this.#options = options;
  }

  async begin(transaction: Transaction, namespace: string, { id, entry, to }: NewMove): Promise<void> {
    const { mounts, jobs } = this.#options;
    const { uuid, path } = entry;
    const moving = { ...entry, isMoving: true };
    let state: Move = { namespace, uuid, path: to };
    if (entry.kind === "secret") {
      if (entry.isMoving || entry.isClosing) throwInvalid(`"${path}" is already being moved or disabled`);
      await mounts.requireFree(transaction, { ...entry, namespace, path: to });
      mounts.change(transaction, namespace, moving);
      state = { namespace, uuid, path, to, id, leasesAfter: "" };
    } else {
      await mounts.move(transaction, namespace, moving, to);
      revokePath(transaction, namespace, path);
    }
    jobs.begin<Move>(transaction, { id: this.#jobOf(id), kind: this.name, state });
  }

  isInProgress(transaction: Transaction, id: string): boolean {
    return transaction.has(jobKey(this.#jobOf(id)));
  }

  async step({ state }: JobEntry<Move>, transaction: Transaction): Promise<Move | undefined> {
    const { namespace, uuid, path, from = path, leasesAfter: after } = state;
    const entry = transaction.read(mountRecord, mountKey(namespace, path));
    // The mount was removed or moved again: another job revokes its logins.
    if (entry?.uuid !== uuid || !entry.isMoving || entry.isClosing) {
      if (state.to !== undefined) this.#fail(transaction, state, "the mount was disabled");
      return undefined;
    }
    try {
      const of = { path: from, after: after ?? "" };
      const next =
        after === undefined
          ? undefined
          : await this.#options.leases.revokeOfMount(transaction, namespace, of);
      if (next !== undefined) return { ...state, leasesAfter: next };
    } catch (error) {
      if (!(error instanceof JobPostponed) || state.to === undefined) throw error;
      return this.#wait(transaction, state, error);
    }
    if (!(await this.#options.removal.endDependents(transaction, state))) return state;
    await this.#arrive(transaction, state, { ...entry, isMoving: false });
    return undefined;
  }

  /** @returns the next state; `undefined`: the move is canceled. @throws JobPostponed */
  async #wait(transaction: Transaction, state: Move, postponed: JobPostponed): Promise<Move | undefined> {
    const { namespace, path, waitsFor, waitsSinceMs = 0 } = state;
    const { id = "", rejection } = (await this.#options.leases.findLeft(transaction, namespace, path)) ?? {};
    const { nowMs } = transaction;
    if (rejection === undefined) {
      if (id !== waitsFor) return { ...state, waitsFor: id, waitsSinceMs: nowMs };
      if (nowMs - waitsSinceMs < SILENCE_MS) throw postponed;
    }
    const reason = rejection ?? "the external system is not responding";
    const wayOut = `Fix the cause, or discard the lease with sys/leases/revoke-force/${id}; then retry the move`;
    this.#fail(transaction, state, `the lease ${id} cannot be revoked: ${reason}. ${wayOut}`);
    return undefined;
  }

  async #arrive(transaction: Transaction, state: Move, entry: MountEntry): Promise<void> {
    const { namespace, path, to } = state;
    if (to === undefined) return transaction.write(mountRecord, mountKey(namespace, path), entry);
    try {
      await this.#options.mounts.move(transaction, namespace, entry, to);
      if (this.#options.mounts.hasLeases(entry)) markRevoked(transaction, namespace, path);
    } catch (error) {
      if (!(error instanceof VaultError) || error.code !== "invalid_request") throw error;
      this.#fail(transaction, state, error.message);
    }
  }

  /** The mount serves requests at its old path again, if it still exists. */
  #fail(transaction: Transaction, { namespace, uuid, path, id = "" }: Move, failure: string): void {
    const entry = transaction.read(mountRecord, mountKey(namespace, path));
    if (entry?.uuid === uuid)
      transaction.write(mountRecord, mountKey(namespace, path), { ...entry, isMoving: false });
    const migration = transaction.read(migrationRecord, migrationKey(namespace, id));
    if (migration) transaction.write(migrationRecord, migrationKey(namespace, id), { ...migration, failure });
    this.#options.logger.warn("a mount was not moved", { mount: path, migration: id, reason: failure });
  }

  #jobOf(id: string): string {
    return `${this.name}-${id}`;
  }
}
