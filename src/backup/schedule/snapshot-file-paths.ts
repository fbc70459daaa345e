// Lists, takes and downloads scheduled snapshots, through any node.
import { archiveResponse } from "#cluster/membership/paths/snapshot-paths.ts";
import { systemPath, systemReads, systemWrites } from "#core/model/system-path.ts";
import { limitWarning } from "#lib/base/list-pages.ts";
import { PERMISSION_DENIED } from "#lib/base/permission-denied.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { chooseSnapshot, findSnapshots, type SnapshotPlaces } from "./cluster-snapshots.ts";
import { messageOf } from "./retention.ts";
import {
  MAX_RETAINED,
  madeDue,
  NO_STATUS,
  scheduleKey,
  scheduleRecord,
  statusKey,
  statusRecord,
  storedSchedules,
} from "./schedule-record.ts";

const NAME = { name: text("Name of the schedule.") };
const DOWNLOAD = { url: text("URL of the snapshot. Default: the newest of the current series.") };

/** @param whyStopped why no schedule runs at the moment */
export function snapshotFilePaths(
  places: SnapshotPlaces,
  whyStopped: () => string | undefined,
): AnyPath<unknown>[] {
  return [listPath(places), downloadPath(places), takePath(whyStopped)];
}

function listPath(places: SnapshotPlaces): AnyPath<unknown> {
  return systemPath({
    pattern: "storage/raft/snapshot-auto/snapshots",
    access: "sudo",
    runsOn: "asked",
    summary: "List the snapshots of all schedules and nodes, newest first.",
    operations: {
      read: systemReads(async (call) => {
        const { transaction } = call;
        const all = await findSnapshots(places, await storedSchedules(transaction), (why) => call.warn(why));
        if (all.length > MAX_RETAINED)
          call.warn(limitWarning(MAX_RETAINED, "download older ones by their url"));
        const nowMs = transaction.wallOf(transaction.nowMs);
        const snapshots = all.slice(0, MAX_RETAINED).map(({ schedule, url, node, takenMs, ...one }) => ({
          schedule,
          url,
          node,
          taken_at: formatRfc3339(takenMs),
          age: Math.max(0, Math.floor((nowMs - takenMs) / 1000)),
          current_series: one.isCurrent,
          available: one.isAvailable,
        }));
        return { data: { snapshots } };
      }),
    },
  });
}

/** The node that is asked streams the file, because a forwarded response must fit in memory. */
function downloadPath(places: SnapshotPlaces): AnyPath<unknown> {
  return systemPath(DOWNLOAD, {
    pattern: "storage/raft/snapshot-auto/download",
    access: "sudo",
    runsOn: "asked",
    summary: "Download a scheduled snapshot from its bucket or node.",
    operations: {
      read: systemReads(async ({ fields, transaction, request, requests }) => {
        if (!requests.check({ operation: "read", path: "sys/storage/raft/snapshot" }))
          throw new VaultError("permission_denied", PERMISSION_DENIED);
        if (request.wrapTtlSeconds !== undefined) throwInvalid("a snapshot cannot be wrapped");
        const problems: string[] = [];
        const all = await findSnapshots(places, await storedSchedules(transaction), (why) =>
          problems.push(why),
        );
        const { schedule, url, node } = chooseSnapshot(all, fields.url, problems);
        const file = places.filesOf(node || places.self).open(schedule, url);
        return archiveResponse(await started(file, url));
      }),
    },
  });
}

/** Reads the first part, so that a file that cannot be opened gets an error status. @throws VaultError */
async function started(file: AsyncIterable<Uint8Array>, url: string): Promise<ReadableStream<Uint8Array>> {
  const parts = file[Symbol.asyncIterator]();
  const first = await parts.next().catch((error) => throwInvalid(`cannot read ${url}: ${messageOf(error)}`));
  if (first.done) throwInvalid(`${url} is empty`);
  return new ReadableStream({
    start: (stream) => stream.enqueue(first.value),
    async pull(stream) {
      const { done, value } = await parts.next();
      if (done) stream.close();
      else stream.enqueue(value);
    },
    cancel: async () => void (await parts.return?.()),
  });
}

/** Below `config/`, so that the rules for a schedule's settings cover it. */
function takePath(whyStopped: () => string | undefined): AnyPath<unknown> {
  return systemPath(NAME, {
    pattern: "storage/raft/snapshot-auto/config/:name/take",
    access: "sudo",
    alsoDeniedBy: (path) => path.replace(/\/take$/, ""),
    summary: "Run a schedule now. Its status shows the result.",
    operations: {
      update: systemWrites(({ fields: { name = "" }, transaction }) => {
        const schedule =
          transaction.read(scheduleRecord, scheduleKey(name)) ?? throwInvalid("the schedule does not exist");
        const reason = whyStopped();
        if (reason !== undefined) throwInvalid(`no schedule runs: ${reason}`);
        const status = transaction.read(statusRecord, statusKey(name)) ?? NO_STATUS;
        // The new version keeps the schedule due when a run that began earlier ends.
        transaction.write(scheduleRecord, scheduleKey(name), schedule);
        transaction.write(statusRecord, statusKey(name), madeDue(status, transaction.nowMs));
        const requested_at = formatRfc3339(transaction.wallOf(transaction.nowMs));
        return { data: { requested_at, consecutive_errors: status.failures } };
      }),
    },
  });
}
