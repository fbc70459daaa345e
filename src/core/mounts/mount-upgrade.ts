// Converts the stored data of a mount when its options change (kv v1 to v2), as a durable job.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { MAX_EXTRA_BYTES } from "#storage/consensus.ts";
import type { JobService } from "../model/services.ts";
import { type JobEntry, type JobKind, jobKey, jobRecord, recordJob } from "../state/job-record.ts";
import type { MountEntry } from "../state/mount-entry.ts";
import { viewsOfMount } from "../state/mount-view.ts";
import type { Transaction } from "../state/transaction.ts";
import type { Mounts } from "./mounts.ts";

export interface UpgradeState extends JsonObject {
  namespace: string;
  uuid: string;
  kind: "secret" | "auth";
  type: string;
}

const NAME = "mount-upgrade";

export function isUpgrading(transaction: Transaction, { uuid }: MountEntry): boolean {
  return transaction.has(jobKey(`${NAME}-${uuid}`));
}

/** Continues an upgrade that was running in a snapshot. Otherwise the recovered mount would never serve. */
export function recoverUpgrade(snapshot: Transaction, live: Transaction, { uuid }: MountEntry): void {
  const id = `${NAME}-${uuid}`;
  const job = snapshot.peek(jobRecord, jobKey(id));
  if (job) recordJob(live, { id, kind: job.kind, state: job.state });
}

export class MountUpgrade implements JobKind<UpgradeState> {
  readonly name = NAME;
  readonly #mounts: Mounts;
  readonly #jobs: JobService;

  constructor(mounts: Mounts, jobs: JobService) {
    this.#mounts = mounts;
    this.#jobs = jobs;
  }

  /**
   * Decides what changed options mean for a mount with data, and begins an upgrade if one is needed. @returns
   * a warning for the client. @throws VaultError invalid_request
   */
  apply(transaction: Transaction, namespace: string, change: OptionsChangeInput): string | undefined {
    const { before, after } = change;
    const engine = this.#mounts.engineOf(before.kind, before.type);
    const verdict = engine?.changeOptions?.(before.options ?? {}, after.options ?? {}) ?? { kind: "nothing" };
    if (verdict.kind === "refused") throwInvalid(verdict.reason);
    if (verdict.kind === "nothing" || !engine?.upgrade) return undefined;
    engine.upgrade.begin(viewsOfMount(transaction, { namespace, uuid: before.uuid }));
    const state = { namespace, uuid: before.uuid, kind: before.kind, type: before.type };
    this.#jobs.begin<UpgradeState>(transaction, {
      id: `${this.name}-${before.uuid}`,
      kind: this.name,
      state,
    });
    return verdict.warning;
  }

  async step({ state }: JobEntry<UpgradeState>, transaction: Transaction): Promise<UpgradeState | undefined> {
    const upgrade = this.#mounts.engineOf(state.kind, state.type)?.upgrade;
    if (!upgrade) return undefined;
    // A converted record is larger, and the mount is unavailable until all are converted.
    transaction.extraBytes = MAX_EXTRA_BYTES;
    const isLast = await upgrade.step(viewsOfMount(transaction, state));
    return isLast ? undefined : state;
  }
}

interface OptionsChangeInput {
  before: MountEntry;
  after: MountEntry;
}
