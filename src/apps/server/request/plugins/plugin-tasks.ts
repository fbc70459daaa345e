// The leader's tasks for plugins. They are separate, so that plugins serve requests during a pause.
import type { CoreThread } from "#core/state/core-thread.ts";
import { isFailure, LeaderTask } from "#core/state/leader-task.ts";
import type { WorkGuard } from "#core/state/work-guard.ts";
import type { Guarded, PluginHost } from "#plugins/host/plugin-host.ts";

export interface PluginTasks {
  readonly starts: LeaderTask;
  readonly periodicWork: LeaderTask;
}

const EVERY_MS = 1000;

export function pluginTasks(
  host: Promise<PluginHost>,
  { pause, logger }: Pick<CoreThread, "logger" | "pause">,
): PluginTasks {
  return {
    starts: new LeaderTask(async (signal, guard) =>
      (await host).run(signal, guardedBy(guard, signal, "the start of the plugin")),
    ),
    periodicWork: new LeaderTask(async (signal, guard) => {
      const guarded = guardedBy(guard, signal, "the periodic work of the plugin");
      for (; !signal.aborted; await pause(EVERY_MS, signal))
        await host
          .then((started) => started.startDueWork(guarded))
          .catch((error: unknown) => {
            if (isFailure(error, signal))
              logger.warn("cannot start the periodic work of plugins; will retry", { error: String(error) });
          });
    }),
  };
}

function guardedBy(guard: WorkGuard, signal: AbortSignal, subject: string): Guarded {
  return ({ uuid, namespace, accessor }, work) =>
    guard
      .run([{ id: uuid, name: () => ({ subject, place: { namespace, accessor } }) }], work, signal)
      // The work reports its own failures.
      .catch(() => {});
}
