import type { Meter } from "#lib/metrics/meter.ts";
import type { UncheckedReason } from "#sdk/logical/mount-context.ts";

/** All series start at zero, so that `increase` sees the first such renewal. */
export function meterUncheckedRenewals(meter: Meter): (reason: UncheckedReason) => void {
  const counterOf = (reason: UncheckedReason) => meter.counter("coffer.renewals_unchecked", { reason });
  const counters = {
    denied: counterOf("denied"),
    no_reviewer: counterOf("no_reviewer"),
    unavailable: counterOf("unavailable"),
  };
  return (reason) => counters[reason].add();
}
