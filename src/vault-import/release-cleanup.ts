// Deletes the old server's entries once this cluster manages the external systems, since no more changes are
// imported after that.
import type { CoreServices } from "#core/pipeline/core-services.ts";
import { confirmCurrentState } from "#core/state/current-state.ts";
import { OWNER_KEY } from "#core/state/effects-owner-record.ts";
import type { ImportServiceOptions } from "./import-service.ts";
import { PlanDirectories } from "./plan-directories.ts";
import { KeptSource } from "./source/kept-source.ts";

export function cleanUpOnRelease(
  { thread, dataDirectory, record }: Pick<ImportServiceOptions, "thread" | "dataDirectory" | "record">,
  parts: CoreServices,
): void {
  const { barrier, cache, logger } = thread;
  const plans = new PlanDirectories(dataDirectory);
  const kept = new KeptSource(dataDirectory, record.nodeId);
  const isReleased = (): boolean => !barrier.isSealed && !parts.effectServices.effectsOwner.holdReason();
  const removeKept = async (): Promise<void> => {
    // An import may follow the release: in the log that a restarted node replays, or while this waited.
    const isCurrent = await confirmCurrentState(thread);
    cache.refresh();
    if (isCurrent && isReleased()) await kept.removeOthers();
  };
  cache.onChange("core", (key) => {
    if (key !== OWNER_KEY || !isReleased()) return;
    plans.inTurn(removeKept).catch((error: unknown) => {
      logger.warn("cannot delete the data of an earlier import", { error: String(error) });
    });
  });
}
