import type { Scheduler } from "#core/audit/audit-device.ts";

/** The event loop's own turns. */
export const realScheduler: Scheduler = {
  atEndOfTurn(run) {
    setImmediate(run);
  },
  after(ms, run) {
    const timer = setTimeout(run, ms);
    return () => clearTimeout(timer);
  },
};
