// Deletes snapshots from before a restore. Only they hold the replaced data, so an operator decides.
import { systemPath, systemWrites } from "#core/model/system-path.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { NO_STATUS, scheduleKey, scheduleRecord, statusKey, statusRecord } from "./schedule-record.ts";

const FIELDS = {
  name: text("Name of the schedule."),
  series: text("A series from earlier_series in the schedule's status."),
};

/** Below `config/`, so that the rules for a schedule's settings cover it. */
export const prunePath: AnyPath<unknown> = systemPath(FIELDS, {
  pattern: "storage/raft/snapshot-auto/config/:name/prune",
  access: "sudo",
  writeEffect: "destroys",
  alsoDeniedBy: (path) => path.replace(/\/prune$/, ""),
  summary: "Take a snapshot, then delete an earlier series that retention ignores.",
  operations: {
    update: systemWrites(({ fields: { name = "", series = "" }, transaction }) => {
      const schedule =
        transaction.read(scheduleRecord, scheduleKey(name)) ?? throwInvalid("the schedule does not exist");
      const status = transaction.read(statusRecord, statusKey(name)) ?? NO_STATUS;
      const earlier =
        status.kept.earlierSeries?.find((one) => one.series === series) ??
        throwInvalid("series: expected one of earlier_series in the schedule's status");
      if (!earlier.prunable)
        throwInvalid(
          `series: another cluster or DR site may still use it. If none does, delete ${schedule.file_prefix}-*${series}.snap manually`,
        );
      // Kept with the schedule, since each later leader may have such files in its own directory.
      const pruned = [...new Set(schedule.pruned).add(series)];
      transaction.write(scheduleRecord, scheduleKey(name), { ...schedule, pruned });
      transaction.write(statusRecord, statusKey(name), { ...status, dueMs: 0 });
      return {
        status: 202,
        warnings: ["The files are deleted once a new snapshot is stored: see the schedule's status"],
      };
    }),
  },
});
