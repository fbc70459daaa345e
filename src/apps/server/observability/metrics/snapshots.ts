// Metrics of scheduled snapshots, under Vault's names, on the node that takes them.
import type { NamedSchedule } from "#backup/schedule/schedule-record.ts";
import type { ScheduleMeter } from "#backup/schedule/snapshot-schedules.ts";
import type { Meter } from "#lib/metrics/meter.ts";
import { gauge } from "#lib/metrics/reading.ts";

export function snapshotMeter(meter: Meter): ScheduleMeter {
  const labelsOf = (name: string) => ({ snapshot_config_name: name });
  let shown: readonly NamedSchedule[] = [];
  meter.gauges(() =>
    shown.flatMap(({ name, schedule, status: { kept } }) => {
      const labels = labelsOf(name);
      const { local_max_space: most } = schedule.storage;
      return [
        gauge("autosnapshots.last.success.time", kept.endedMs / 1000, labels),
        gauge("coffer.snapshot_interval_seconds", schedule.interval, labels),
        ...(most
          ? [gauge("autosnapshots.percent.maxspace.used", (100 * kept.allBytes) / Number(most), labels)]
          : []),
      ];
    }),
  );
  return {
    saved: (name, tookMs) => meter.timer("autosnapshots.save.duration", labelsOf(name)).observe(tookMs),
    failed: (name) => meter.counter("autosnapshots.save.errors", labelsOf(name)).add(),
    rotated: (name, tookMs) => meter.timer("autosnapshots.rotate.duration", labelsOf(name)).observe(tookMs),
    show: (schedules) => {
      shown = schedules;
    },
  };
}
