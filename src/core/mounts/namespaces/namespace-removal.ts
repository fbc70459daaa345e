// Deletes a namespace as a durable job. The first proposal closes it to all but lease requests. The job then
// disables its mounts, revokes its tokens, deletes its other records, and finally frees its path.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { keysOfNamespace } from "#storage/key-areas.ts";
import type { LeftLease, MountLeases } from "../../model/lease.ts";
import type { JobService } from "../../model/services.ts";
import { type JobEntry, type JobKind, JobPostponed } from "../../state/job-record.ts";
import { MOUNTS_GENERATION_KEY } from "../../state/mount-entry.ts";
import { type NamespaceRecord, namespaceKey, namespaceRecord } from "../../state/namespace-record.ts";
import type { Transaction } from "../../state/transaction.ts";
import { deleteSome, type MountRemoval } from "../mount-removal.ts";
import type { Mounts } from "../mounts.ts";
import { bumpMountsGeneration } from "../write-mount.ts";
import { FIRST_PATHS } from "./first-mounts.ts";

const MOUNTS_AT_ONCE = 20;
const RECORDS_AT_ONCE = 200;

interface NamespaceRemovalState extends JsonObject {
  readonly id: string;
  readonly path: string;
}

export interface NamespaceRemovalOptions {
  readonly mounts: Mounts;
  readonly removal: MountRemoval;
  readonly jobs: JobService;
  readonly leases: MountLeases;
  /** Revokes some tokens of a namespace. @returns whether none are left */
  revokeTokens(transaction: Transaction, namespace: string): Promise<boolean>;
}

export class NamespaceRemoval implements JobKind<NamespaceRemovalState> {
  readonly name = "namespace-removal";
  readonly #options: NamespaceRemovalOptions;

  constructor(options: NamespaceRemovalOptions) {
    this.#options = options;
  }

  begin(transaction: Transaction, namespace: NamespaceRecord): void {
    const { id, path } = namespace;
    transaction.write(namespaceRecord, namespaceKey(path), { ...namespace, isClosing: true });
    this.#options.jobs.begin(transaction, { id: `${this.name}-${id}`, kind: this.name, state: { id, path } });
  }

  /** Attempts to revoke each lease once more, and deletes it even if that fails. */
  forceLeases(transaction: Transaction, { id }: NamespaceRecord): void {
    this.#options.leases.revokeBelow(transaction, id, { prefix: "", isForced: true });
  }

  findLeft(transaction: Transaction, { id }: NamespaceRecord): Promise<LeftLease | undefined> {
    return this.#options.leases.findLeft(transaction, id, "");
  }

  async step(
    { state }: JobEntry<NamespaceRemovalState>,
    transaction: Transaction,
  ): Promise<NamespaceRemovalState | undefined> {
    const { id, path } = state;
    // No mount may be created there after the last one was found.
    transaction.requireUnchanged(MOUNTS_GENERATION_KEY);
    if (await this.#disableMounts(transaction, id)) return state;
    if (!(await this.#options.revokeTokens(transaction, id))) return state;
    if (await deleteRecords(transaction, id)) return state;
    transaction.delete(namespaceKey(path));
    this.#options.mounts.releaseNamespacePath(transaction, path);
    bumpMountsGeneration(transaction);
    return undefined;
  }

  /** @returns whether any mounts were left @throws JobPostponed while leases are being revoked */
  async #disableMounts(transaction: Transaction, id: string): Promise<boolean> {
    const { mounts, removal } = this.#options;
    const all = await mounts.all(transaction, id);
    // Built-in mounts are disabled last, since sys/ serves lease requests for the others.
    const own = all.filter(({ path }) => !FIRST_PATHS.has(path));
    const open = (own.length > 0 ? own : all).filter(({ isClosing }) => !isClosing).slice(0, MOUNTS_AT_ONCE);
    for (const mount of open) removal.begin(transaction, id, mount);
    if (open.length === 0 && all.length > 0) throw new JobPostponed("its mounts are being disabled");
    return open.length > 0;
  }
}

/** @returns whether there were any */
async function deleteRecords(transaction: Transaction, id: string): Promise<boolean> {
  for (const prefix of keysOfNamespace(id)) {
    const keys = await transaction.keys(prefix, RECORDS_AT_ONCE);
    deleteSome(transaction, keys);
    if (keys.length > 0) return true;
  }
  return false;
}
