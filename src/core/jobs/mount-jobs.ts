// Runs the durable jobs of engines, one step at a time.
import type { EngineJob } from "#sdk/logical/engine.ts";
import type { OpenMount } from "../model/route.ts";
import { type JobEntry, type JobKind, JobPostponed } from "../state/job-record.ts";
import type { MountEntry } from "../state/mount-entry.ts";
import { MOUNT_JOB, type MountJobState } from "../state/mount-job.ts";
import { viewsOfMount } from "../state/mount-view.ts";
import type { StateCache } from "../state/state-cache.ts";
import type { Transaction } from "../state/transaction.ts";

export interface MountJobsOptions {
  readonly cache: StateCache;
  byAccessor(transaction: Transaction, namespace: string, accessor: string): MountEntry | undefined;
  /** `undefined` while the mount serves no requests, for example during a move. */
  findMount(namespace: string, path: string): OpenMount | undefined;
}

export class MountJobs implements JobKind<MountJobState> {
  readonly name = MOUNT_JOB;
  readonly #options: MountJobsOptions;

  constructor(options: MountJobsOptions) {
    this.#options = options;
  }

  async step(job: JobEntry<MountJobState>, transaction: Transaction): Promise<MountJobState | undefined> {
    const { namespace, accessor, name, state } = job.state;
    const entry = this.#options.byAccessor(transaction, namespace, accessor);
    if (!entry) return undefined;
    const mount = this.#options.findMount(namespace, entry.path);
    if (!mount?.stored) throw new JobPostponed(`${entry.path} is being moved or disabled`);
    const known = mount.engine.jobs?.find((one: EngineJob<unknown>) => one.name === name);
    if (!known) return undefined;
    transaction.require(mount.stored.key, mount.stored.version);
    const views = viewsOfMount(transaction, { namespace, uuid: entry.uuid }, this.#options.cache);
    const next = await known.step(mount.instance, views, state);
    return next && { ...job.state, state: next };
  }
}
