// The leader's background tasks: jobs, expiration, engine tasks, external calls, autopilot and maintenance.
import { deleteAbandonedPieces } from "#backup/staged-pieces.ts";
import type { Autopilot } from "#cluster/membership/autopilot/autopilot.ts";
import { restoreCompletionTask } from "#cluster/membership/restore-ticket.ts";
import type { AuditBroker } from "#core/audit/audit-broker.ts";
import { storeDeclaredSalts } from "#core/audit/declared-salts.ts";
import { expiredWaitingLogins } from "#core/identity/mfa/waiting-login.ts";
import { EngineTasks } from "#core/jobs/engine-tasks.ts";
import { ExpiryWork } from "#core/jobs/expiry-work.ts";
import { JobWork } from "#core/jobs/job-work.ts";
import { MountJobs } from "#core/jobs/mount-jobs.ts";
import { WorkRunner } from "#core/jobs/work-runner.ts";
import { expiredLocks } from "#core/lockout/stored-locks.ts";
import { addIdentityMount } from "#core/mounts/identity-mount.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { PolicySweeper } from "#core/policies/policy-sweeper.ts";
import { EncryptionCounter } from "#core/sealing/encryption-counter.ts";
import { CHECK_INTERVAL_MS, KeyRotation } from "#core/sealing/key-rotation.ts";
import { type KeyHolders, UpgradeSweeper } from "#core/sealing/upgrade-sweeper.ts";
import { PeriodicLeaderTask, type PeriodicLeaderTaskOptions } from "#core/state/leader-task.ts";
import type { DueWork, WorkSource } from "#core/state/work-source.ts";
import { compareAccounts, verifyDaily } from "#core/verification/verification-paths.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import type { RequestTelemetry } from "../observability/threads/request-telemetry.ts";
import type { BackgroundTask, DeclaredTask, Stop } from "./leader-task-runner.ts";
import type { PluginTasks } from "./plugins/plugin-tasks.ts";
import type { ServerServices } from "./server-services.ts";

/**
 * Every task, and what stops it. The names identify suspects in storage, so they are stable. Each task needs
 * a row in the test of planted crashes.
 */
export const LEADER_TASKS = {
  "external work": ["hold", "pause"],
  "engine tasks": ["hold", "pause"],
  "plugin tasks": ["hold", "pause"],
  "scheduled snapshots": ["hold", "pause"],
  // These reach external systems only by external calls, which check the hold themselves.
  jobs: ["pause"],
  expiry: ["pause"],
  "account comparison": ["pause"],
  "password check": ["pause"],
  "upgrade records": ["pause"],
  "barrier key rotation": ["pause"],
  "abandoned restores": ["pause"],
  "expired policies": ["pause"],
  "daily integrity check": ["pause"],
  "usage count": ["pause"],
  // Requests, joining nodes or alerts depend on the rest.
  "uncertain passwords": ["hold"],
  "plugin starts": ["hold"],
  "self-initialization": ["hold"],
  "restore completion": [],
  "identity mount": [],
  "audit salts": [],
  autopilot: [],
  admission: [],
  "version record": [],
  "snapshot metrics": [],
} as const satisfies Record<string, readonly Stop[]>;

export type LeaderTaskName = keyof typeof LEADER_TASKS;

export interface LeaderTasksOptions {
  readonly thread: CoreResources;
  readonly parts: ServerServices;
  readonly audit: AuditBroker;
  readonly telemetry: RequestTelemetry;
  readonly autopilot: Autopilot;
  readonly holders: KeyHolders;
  /** Absent: plugins are disabled. */
  readonly plugins: PluginTasks | undefined;
  /** Admits nodes that become members without joining. */
  readonly admission: BackgroundTask;
  readonly selfInit: BackgroundTask;
  readonly schedules: { readonly task: BackgroundTask; readonly metricsTask: BackgroundTask };
}

export function leaderTasks(options: LeaderTasksOptions): readonly DeclaredTask[] {
  const { thread, telemetry, holders, plugins, schedules } = options;
  const logger = thread.logger.named("duties");
  const tasks: Record<LeaderTaskName, BackgroundTask | undefined> = {
    ...queuedWork(options),
    ...maintenance(options),
    "plugin starts": plugins?.starts,
    "plugin tasks": plugins?.periodicWork,
    "scheduled snapshots": schedules.task,
    "snapshot metrics": schedules.metricsTask,
    "upgrade records": new UpgradeSweeper({ ...thread, logger, holders }),
    "usage count": telemetry.tasks.counting,
    "version record": telemetry.tasks.noting,
    "self-initialization": options.selfInit,
    autopilot: options.autopilot,
    admission: options.admission,
  };
  return Object.entries(LEADER_TASKS).flatMap(([name, stoppedBy]) => {
    const task = tasks[name as LeaderTaskName];
    return task ? [{ name, task, stoppedBy }] : [];
  });
}

function queuedWork({ thread, parts, telemetry }: LeaderTasksOptions) {
  const { tokens, removal, move, upgrade, namespaceRemoval, leavingMembers, mounts, router, effectServices } =
    parts;
  const logger = thread.logger.named("duties");
  const { leases, queues, inPause } = effectServices;
  const run = <T extends DueWork>(source: WorkSource<T>) => new WorkRunner({ ...thread, logger }, source);
  const own = [removal, move, upgrade, namespaceRemoval, leavingMembers] as typeof tokens.jobKinds;
  const ofMounts = new MountJobs({
    cache: thread.cache,
    byAccessor: (...of) => mounts.byAccessor(...of),
    findMount: (...at) => router.findMount(...at),
  });
  const kinds = [...tokens.jobKinds, ...leases.jobKinds, ...own, ofMounts as (typeof own)[number]];
  const { onEnded } = telemetry.instruments;
  const handlers = [tokens.expiry, leases, expiredWaitingLogins, expiredLocks];
  return {
    "external work": run(queues),
    "uncertain passwords": run(inPause),
    "engine tasks": run(
      new EngineTasks({
        ...thread,
        mounts: {
          list: (...of) => mounts.whoseEngine(...of),
          engineOf: (entry) => mounts.engineOfMount(entry),
          find: (...at) => router.findMount(...at),
        },
      }),
    ),
    jobs: run(new JobWork({ ...thread, logger, kinds })),
    expiry: run(new ExpiryWork({ ...thread, handlers, onEnded })),
  };
}

async function checkExternalSystems(
  { fallbacks, comparison }: ServerServices["effectServices"],
  signal: AbortSignal,
) {
  const [accounts] = await Promise.all([comparison.run(signal), fallbacks.probe(signal)]);
  return accounts;
}

const SECOND_MS = 1000;
const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
/** Short, because a device without a salt records nothing. */
const SALTS_MS = 250;

function maintenance({ thread, parts: { policies, effectServices }, audit }: LeaderTasksOptions) {
  const { transactor, pause, memory, logTimeMs, clock } = thread;
  const logger = thread.logger.named("duties");
  const counter = new EncryptionCounter(memory.encryptions);
  const rotation = new KeyRotation({ transactor, logTimeMs, counter, logger });
  const policySweeper = new PolicySweeper({ ...thread, policies });
  const every = (everyMs: number, name: string, work: PeriodicLeaderTaskOptions["work"]) =>
    new PeriodicLeaderTask({ name, everyMs, work, logger, pause });
  return {
    "account comparison": every(SECOND_MS, "comparing accounts with leases", (_isFirst, signal) =>
      compareAccounts(thread, () => checkExternalSystems(effectServices, signal)),
    ),
    // Later, the daily integrity check does.
    "password check": every(HOUR_MS, "checking the passwords of mounts", async (isFirst, signal) =>
      isFirst ? effectServices.fallbacks.probe(signal) : undefined,
    ),
    "barrier key rotation": every(CHECK_INTERVAL_MS, "rotating the barrier key", (isFirst) =>
      rotation.check(isFirst),
    ),
    "restore completion": restoreCompletionTask({ ...thread, logger }, effectServices.effectsOwner),
    "abandoned restores": every(5 * SECOND_MS, "deleting an unfinished restore", () =>
      deleteAbandonedPieces({ ...thread, logger }),
    ),
    "identity mount": every(MINUTE_MS, "adding the identity mount", async () => {
      await transactor.run(addIdentityMount);
    }),
    "expired policies": every(MINUTE_MS, "deleting expired policies", async () => {
      const removed = await policySweeper.sweep();
      if (removed > 0) logger.info("deleted expired policies", { removed });
    }),
    "daily integrity check": every(HOUR_MS, "starting the daily integrity check", async (isFirst) => {
      await transactor.run((transaction) => verifyDaily(transaction, clock.wallMs(), isFirst));
    }),
    "audit salts": every(SALTS_MS, "storing salts of declared audit devices", () =>
      storeSalts(thread, audit),
    ),
  };
}

async function storeSalts(thread: CoreResources, audit: AuditBroker): Promise<void> {
  const { transactor, logger } = thread;
  const { mismatch } = audit;
  if (audit.retained.length > 0 || (!audit.lacksRecords && !mismatch)) return;
  if (mismatch?.missing.length)
    logger
      .named("duties")
      .warn("audit devices are disabled: the active node's configuration no longer declares them", {
        devices: mismatch.missing.join(", "),
      });
  await transactor.run((transaction) => storeDeclaredSalts(transaction, audit.declared, secureRandom));
}
