// The leader's tasks for plugins. They are separate, so that plugins serve requests during a pause.
import type { CoreThread } from "#core/state/core-thread.ts";
import { LeaderTask, PeriodicLeaderTask } from "#core/state/leader-task.ts";
import type { WorkGuard } from "#core/state/work-guard.ts";
import type { Guarded, PluginHost } from "#plugins/host/plugin-host.ts";

export interface PluginTasks {
  readonly starts: LeaderTask;
  readonly periodicWork: LeaderTask;
}

const EVERY_MS = 1000;

export function pluginTasks(
  host: Promise<PluginHost>,
  thread: Pick<CoreThread, "logger" | "pause">,
): PluginTasks {
  return {
    starts: new LeaderTask(async (signal, guard) =>
      (await host).run(signal, guardedBy(guard, "the start of the plugin")),
    ),
    periodicWork: new PeriodicLeaderTask({
      ...thread,
      name: "starting the periodic work of plugins",
      everyMs: EVERY_MS,
      hasItems: true,
      work: async (_isFirst, _signal, guard) =>
        (await host).startDueWork(guardedBy(guard, "the periodic work of the plugin")),
    }),
  };
}

function guardedBy(guard: WorkGuard, subject: string): Guarded {
  return ({ uuid, name, namespace, accessor }, work) =>
    guard
      .run([{ id: uuid, family: name, name: () => ({ subject, place: { namespace, accessor } }) }], work)
      // The work reports its own failures. The guard fails only if it cannot write, and then retries.
      .catch(() => {});
}
