// Scheduled rotations of credentials. A plugin registers them, and the server calls the plugin when a
// rotation is due. The jobs are stored, so that a new leader continues them.
import { type Backoff, backoffMs } from "#lib/base/backoff.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import {
  NO_ROTATION,
  nextRotationMs,
  type RotationSchedule,
  withRotationFields,
} from "#sdk/framework/rotation-schedule.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { PluginStorage } from "./mount-services.ts";

/** All times are wall-clock times. */
export interface RotationJob {
  readonly id: string;
  /** Path that identifies the credential, such as `config/root`. */
  readonly path: string;
  readonly schedule: RotationSchedule;
  readonly dueAtMs: number;
  /** Time of the last rotation by this job; 0: never. */
  readonly changedAtMs: number;
  /** Consecutive failures. */
  readonly failures: number;
  /** Time of the next attempt; without a failure, that of `dueAtMs`. */
  readonly triedAgainAtMs: number;
}

export interface RotationRequest {
  readonly path: string;
  readonly cron: string;
  readonly windowSeconds: number;
  readonly periodSeconds: number;
  /** Rotation policies are not supported: must be "". */
  readonly policy: string;
  /** Time of the first rotation; 0: as scheduled. */
  readonly firstAtMs: number;
}

export interface RotationJobsOptions {
  /** The server's records for this mount. */
  readonly storage: PluginStorage;
  wallMs(): number;
}

/** Go's zero time. */
const NEVER_SECONDS = -62_135_596_800n;

export function rotationInfo({ id, dueAtMs, changedAtMs }: RotationJob) {
  return {
    rotationId: id,
    nextVaultRotation: BigInt(Math.floor(dueAtMs / 1000)),
    lastVaultRotation: changedAtMs === 0 ? NEVER_SECONDS : BigInt(Math.floor(changedAtMs / 1000)),
  };
}

const RETRY: Backoff = { firstMs: 10_000, maxMs: 3_600_000 };
const record = jsonRecord<RotationJob>("plugin-rotation", 1);

export class RotationJobs {
  readonly #options: RotationJobsOptions;
  /** By path. Only the leader's plugin changes them. */
  #jobs: Promise<Map<string, RotationJob>> | undefined;

  constructor(options: RotationJobsOptions) {
    this.#options = options;
  }

  wallMs(): number {
    return this.#options.wallMs();
  }

  /** Updates the schedule of an existing job. @throws VaultError invalid_request */
  async register(wanted: RotationRequest): Promise<RotationJob> {
    const { path, cron, windowSeconds, periodSeconds, policy, firstAtMs } = wanted;
    if (path === "") throwInvalid("a rotation requires the path of its credential");
    if (policy !== "")
      throwInvalid(`rotation policy ${JSON.stringify(policy)} does not exist: omit rotation_policy`);
    const schedule = withRotationFields(NO_ROTATION, {
      rotation_period: periodSeconds,
      rotation_schedule: cron,
      rotation_window: windowSeconds,
    });
    const nowMs = this.#options.wallMs();
    const nextMs = nextRotationMs(schedule, { changedAtMs: nowMs, nowMs });
    if (nextMs === undefined) throwInvalid("a rotation requires rotation_schedule or rotation_period");
    const before = (await this.#all()).get(path);
    const dueAtMs = firstAtMs > 0 ? firstAtMs : nextMs;
    return this.#write({
      id: before?.id ?? randomUuid(),
      path,
      schedule,
      dueAtMs,
      changedAtMs: before?.changedAtMs ?? 0,
      failures: 0,
      triedAgainAtMs: dueAtMs,
    });
  }

  /** A missing job is no error: plugins call this whenever their configuration is written. */
  async deregister(path: string): Promise<void> {
    const jobs = await this.#all();
    if (!jobs.has(path)) return;
    await this.#options.storage.delete(encodeURIComponent(path));
    jobs.delete(path);
  }

  async find(path: string): Promise<RotationJob | undefined> {
    return (await this.#all()).get(path);
  }

  /** Moves the jobs that missed their window to the next one first. */
  async due(): Promise<RotationJob[]> {
    const nowMs = this.#options.wallMs();
    for (const job of (await this.#all()).values())
      if (hasMissedWindow(job, nowMs)) await this.commitOutcome(job, scheduled(job, job.dueAtMs, nowMs));
    return [...(await this.#all()).values()].filter(({ triedAgainAtMs }) => triedAgainAtMs <= nowMs);
  }

  /** The job's state after a successful rotation at this moment. */
  changedNow(job: RotationJob): RotationJob {
    const nowMs = this.wallMs();
    return { ...scheduled(job, nowMs, nowMs), changedAtMs: nowMs };
  }

  /** Records a result. @param before the job at the start: if the plugin changed it since, it is ignored */
  async commitOutcome(before: RotationJob, after: RotationJob | undefined): Promise<void> {
    if ((await this.#all()).get(before.path) !== before) return;
    await this.#write(after ?? failed(before, this.wallMs()));
  }

  async #write(job: RotationJob): Promise<RotationJob> {
    await this.#options.storage.put(encodeURIComponent(job.path), record.encode(job));
    (await this.#all()).set(job.path, job);
    return job;
  }

  #all(): Promise<Map<string, RotationJob>> {
    this.#jobs ??= this.#read().catch((error) => {
      this.#jobs = undefined;
      throw error;
    });
    return this.#jobs;
  }

  async #read(): Promise<Map<string, RotationJob>> {
    const { storage } = this.#options;
    const names = await storage.list("");
    const stored = names.flatMap((name) => {
      const bytes = storage.get(name);
      return bytes ? [record.decode(bytes)] : [];
    });
    return new Map(stored.map((job) => [job.path, job]));
  }
}

function hasMissedWindow({ schedule: { windowSeconds }, dueAtMs }: RotationJob, nowMs: number): boolean {
  return windowSeconds > 0 && nowMs > dueAtMs + windowSeconds * 1000;
}

function scheduled(job: RotationJob, afterMs: number, nowMs: number): RotationJob {
  const dueAtMs = nextRotationMs(job.schedule, { changedAtMs: afterMs, nowMs }) ?? Number.MAX_SAFE_INTEGER;
  return { ...job, dueAtMs, failures: 0, triedAgainAtMs: dueAtMs };
}

function failed(job: RotationJob, nowMs: number): RotationJob {
  const failures = job.failures + 1;
  return { ...job, failures, triedAgainAtMs: nowMs + backoffMs(failures, RETRY) };
}
