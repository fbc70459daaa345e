// A core whose mounts can be changed over the API, and whose jobs run when a test asks for it.
import { userpassEngine } from "#auth/userpass/userpass-engine.ts";
import { Jobs } from "#core/jobs/jobs.ts";
import { MountMove } from "#core/mounts/mount-move.ts";
import { mountPaths } from "#core/mounts/mount-paths.ts";
import { MountRemoval } from "#core/mounts/mount-removal.ts";
import { MountUpgrade } from "#core/mounts/mount-upgrade.ts";
import { remountPaths } from "#core/mounts/remount-paths.ts";
import type { JobKind } from "#core/state/job-record.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import { transitEngine } from "#engines/transit/transit-engine.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { jobRunner } from "#test/core-harness/job-runner.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

export interface MountsCore {
  core: TestCore;
  /** Runs jobs until none is left. */
  finishJobs(): Promise<void>;
}

/** With kv at `kv/` and userpass at `auth/people/`. */
export async function mountsCore(): Promise<MountsCore> {
  // The paths need services of the core, and are first read by a request.
  const paths: AnyPath<unknown>[] = [];
  const system = {
    type: "system",
    kind: "secret",
    isBuiltIn: true,
    paths,
    open: () => undefined,
  } as const;
  const core = await aCore({
    engines: [system, kvEngine, transitEngine, userpassEngine],
    mounts: [
      { path: "sys/", type: "system" },
      { path: "kv/", type: "kv" },
      { path: "auth/people/", type: "userpass" },
    ],
  });
  const { thread, clock, node, store } = core;
  const { mounts, tokens, effectServices } = thread;
  const { leases } = effectServices;
  const monotonicMs = () => clock.monotonicMs();
  const jobs = new Jobs({ store, monotonicMs, pause: clock.pause });
  const removal = new MountRemoval({
    logger: node.logger,
    sealEpoch: () => node.status.get("sealEpoch"),
    leaderTerm: () => node.status.openLeaderTerm,
    mounts,
    jobs,
    belongings: [],
    dependents: [tokens.mountLogins],
    leases,
  });
  const move = new MountMove({ mounts, jobs, removal, leases, logger: node.logger });
  const upgrade = new MountUpgrade(mounts, jobs);
  paths.push(
    ...mountPaths({ mounts, removal, upgrade }),
    ...remountPaths({
      mounts,
      move,
      placeOf: ({ namespace }, path) => ({ namespace, namespacePath: "", path }),
    }),
  );
  const kinds = [...tokens.jobKinds, removal, move, upgrade] as JobKind[];
  const { cache, transactor } = thread;
  const runner = jobRunner({
    store,
    cache,
    transactor,
    kinds,
    logger: node.logger,
    monotonicMs,
    pause: clock.pause,
  });
  return {
    core,
    async finishJobs() {
      runner.start();
      await core.until(() => store.allKeys("job/").length === 0, "the jobs are done");
      await node.turns.during(runner.stop());
    },
  };
}
