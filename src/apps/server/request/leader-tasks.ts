// The leader's background tasks: jobs, expiration, engine tasks, external calls, autopilot and maintenance.
import { deleteAbandonedPieces } from "#backup/staged-pieces.ts";
import type { Autopilot } from "#cluster/membership/autopilot/autopilot.ts";
import { restoreCompletionTask } from "#cluster/membership/restore-ticket.ts";
import type { AuditBroker } from "#core/audit/audit-broker.ts";
import { storeDeclaredSalts } from "#core/audit/declared-salts.ts";
import { expiredWaitingLogins } from "#core/identity/mfa/waiting-login.ts";
import { EngineTasks } from "#core/jobs/engine-tasks.ts";
import { ExpirySweeper } from "#core/jobs/expiry-sweeper.ts";
import { JobRunner } from "#core/jobs/job-runner.ts";
import { MountJobs } from "#core/jobs/mount-jobs.ts";
import { expiredLocks } from "#core/lockout/stored-locks.ts";
import { addIdentityMount } from "#core/mounts/identity-mount.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { PolicySweeper } from "#core/policies/policy-sweeper.ts";
import { EncryptionCounter } from "#core/sealing/encryption-counter.ts";
import { CHECK_INTERVAL_MS, KeyRotation } from "#core/sealing/key-rotation.ts";
import { type KeyHolders, UpgradeSweeper } from "#core/sealing/upgrade-sweeper.ts";
import { LeaderTask, PeriodicLeaderTask } from "#core/state/leader-task.ts";
import { compareAccounts, verifyDaily } from "#core/verification/verification-paths.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import type { RequestTelemetry } from "../observability/threads/request-telemetry.ts";
import { type BackgroundTask, internal } from "./leader-task-runner.ts";
import type { ServerServices } from "./server-services.ts";

export interface LeaderTasksOptions {
  readonly thread: CoreResources;
  readonly parts: ServerServices;
  readonly audit: AuditBroker;
  readonly telemetry: RequestTelemetry;
  readonly autopilot: Autopilot;
  readonly holders: KeyHolders;
  /** Absent: this node runs none. */
  readonly plugins?: readonly BackgroundTask[];
  /** Admits nodes that become members without joining. */
  readonly admission: BackgroundTask;
  readonly schedules: { readonly task: BackgroundTask; readonly metricsTask: BackgroundTask };
}

export function leaderTasks(options: LeaderTasksOptions): readonly BackgroundTask[] {
  const { thread, parts, audit, telemetry, autopilot, holders } = options;
  const { tokens, removal, move, upgrade, namespaceRemoval, leavingMembers, mounts, router, effectServices } =
    parts;
  const logger = thread.logger.named("duties");
  const { leases, queues } = effectServices;
  const own = [removal, move, upgrade, namespaceRemoval, leavingMembers] as typeof tokens.jobKinds;
  const ofMounts = new MountJobs({
    cache: thread.cache,
    byAccessor: (...of) => mounts.byAccessor(...of),
    findMount: (...at) => router.findMount(...at),
  });
  const kinds = [...tokens.jobKinds, ...leases.jobKinds, ...own, ofMounts as (typeof own)[number]];
  const { onEnded } = telemetry.instruments;
  const handlers = [tokens.expiry, leases, expiredWaitingLogins, expiredLocks];
  const external = [
    new LeaderTask((signal) => queues.run(signal)),
    new EngineTasks({
      ...thread,
      logger,
      mounts: {
        list: (...of) => mounts.whoseEngine(...of),
        engineOf: (entry) => mounts.engineOfMount(entry),
        find: (...at) => router.findMount(...at),
      },
    }),
    ...(options.plugins ?? []),
    options.schedules.task,
  ];
  const withoutExternalEffects = [
    // Jobs, expiry and the comparison reach external systems only by external calls, which check the hold.
    new JobRunner({ ...thread, logger, kinds }),
    new ExpirySweeper({ ...thread, logger, handlers, onEnded }),
    new UpgradeSweeper({ ...thread, logger, holders }),
    telemetry.tasks,
    new PeriodicLeaderTask({
      ...thread,
      logger,
      name: "comparing accounts with leases",
      everyMs: SECOND_MS,
      work: (_isFirst, signal) => compareAccounts(thread, () => checkExternalSystems(effectServices, signal)),
    }),
    new PeriodicLeaderTask({
      ...thread,
      logger,
      name: "checking the passwords of mounts",
      everyMs: HOUR_MS,
      // Later, the daily integrity check does.
      work: async (isFirst, signal) => (isFirst ? effectServices.fallbacks.probe(signal) : undefined),
    }),
    ...maintenance(thread, parts, audit),
    autopilot,
    options.admission,
    options.schedules.metricsTask,
  ];
  return [...external, ...withoutExternalEffects.map(internal)];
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

function maintenance(
  thread: CoreResources,
  { policies, effectServices }: ServerServices,
  audit: AuditBroker,
): readonly BackgroundTask[] {
  const { transactor, pause, memory, logTimeMs, clock } = thread;
  const logger = thread.logger.named("duties");
  const rotation = new KeyRotation({
    transactor,
    logTimeMs,
    counter: new EncryptionCounter(memory.encryptions),
    logger,
  });
  const policySweeper = new PolicySweeper({ ...thread, policies });
  const every = (everyMs: number, name: string, work: (isFirst: boolean) => Promise<void>) =>
    new PeriodicLeaderTask({ name, everyMs, work, logger, pause });
  return [
    every(CHECK_INTERVAL_MS, "rotating the barrier key", (isFirst) => rotation.check(isFirst)),
    restoreCompletionTask({ ...thread, logger }, effectServices.effectsOwner),
    every(5 * SECOND_MS, "deleting an unfinished restore", () =>
      deleteAbandonedPieces({ ...thread, logger }),
    ),
    every(MINUTE_MS, "adding the identity mount", async () => {
      await transactor.run(addIdentityMount);
    }),
    every(MINUTE_MS, "deleting expired policies", async () => {
      const removed = await policySweeper.sweep();
      if (removed > 0) logger.info("deleted expired policies", { removed });
    }),
    every(HOUR_MS, "starting the daily integrity check", async (isFirst) => {
      await transactor.run((transaction) => verifyDaily(transaction, clock.wallMs(), isFirst));
    }),
    every(SALTS_MS, "storing salts of declared audit devices", async () => {
      const { mismatch } = audit;
      if (!audit.lacksSalts && !mismatch) return;
      if (mismatch?.missing.length)
        logger.warn("audit devices are disabled: the active node's configuration no longer declares them", {
          devices: mismatch.missing.join(", "),
        });
      await transactor.run((transaction) => storeDeclaredSalts(transaction, audit.declared, secureRandom));
    }),
  ];
}
