// sys/storage/raft/snapshot-load: loads a snapshot alongside the live data, to read and recover single items.

import { bodyOf } from "#cluster/membership/paths/snapshot-paths.ts";
import { type SystemReadCall, systemPath, systemReads } from "#core/model/system-path.ts";
import { limitWarning } from "#lib/base/list-pages.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { closeAfter } from "#storage/snapshot/read-archive.ts";
import { compare } from "./compare.ts";
import type { LoadedSnapshot } from "./loaded-record.ts";
import type { LoadedSnapshots } from "./loaded-snapshots.ts";

const BY_ID = { snapshot_id: text("ID of the loaded snapshot.") };
const REMOVAL = { ...BY_ID, force: boolean("Accepted as in Vault: a snapshot can always be unloaded.") };
const SCHEDULED = {
  name: text("Name of the schedule."),
  url: text("URL of the snapshot, from the schedule's status."),
};
const COMPARISON = {
  ...BY_ID,
  path: text("A secret, a prefix or a whole mount."),
  after: text("The `next` of an incomplete comparison, to continue it."),
};

export type Reading = Pick<SystemReadCall, "transaction">;

export interface ScheduledSnapshots {
  /** The snapshots in the storage of a schedule, newest first. */
  list(call: Reading, name: string): Promise<readonly { url: string; takenMs: number }[]>;
  open(call: Reading, name: string, url: string): Promise<AsyncIterable<Uint8Array>>;
}

export interface LoadedPathOptions {
  readonly loaded: LoadedSnapshots;
  readonly clusterId: () => string | undefined;
  readonly scheduled: ScheduledSnapshots;
}

export function loadedPaths({ loaded, clusterId, scheduled }: LoadedPathOptions): AnyPath<unknown>[] {
  const show = (snapshot: LoadedSnapshot): Response => {
    const error = loaded.problemOf(snapshot);
    const { source, takenMs } = snapshot;
    return {
      data: {
        snapshot_id: snapshot.id,
        cluster_id: clusterId() ?? "",
        status: error === "" ? "ready" : "error",
        ...(error !== "" && { error }),
        ...(takenMs !== undefined && { taken_at: formatRfc3339(takenMs) }),
        created_at: formatRfc3339(snapshot.createdMs),
        expires_at: formatRfc3339(snapshot.expiresMs),
        ...(source && { auto_config_name: source.schedule, url: source.url }),
      },
    };
  };
  const find = (id: string | undefined) => (loaded.present?.id === id ? loaded.present : undefined);
  return [
    systemPath({
      pattern: "storage/raft/snapshot-load",
      rawBody: { isForwarded: true },
      summary: "Load a snapshot to read from it and recover single objects.",
      operations: {
        update: systemReads(async ({ request, transaction }) =>
          show(await loaded.load(bodyOf(request), undefined, transaction.note?.origin)),
        ),
        list: systemReads(() => ({ data: { keys: loaded.present ? [loaded.present.id] : [] } })),
      },
    }),
    systemPath(REMOVAL, {
      pattern: "storage/raft/snapshot-load/:snapshot_id",
      summary: "A loaded snapshot. It is unloaded after 72 hours.",
      operations: {
        read: systemReads(({ fields }) => {
          const found = find(fields.snapshot_id);
          return found && show(found);
        }),
        delete: systemReads(async ({ fields, transaction }) => {
          const found = find(fields.snapshot_id);
          if (found) await loaded.unload(found.id, transaction.note?.origin);
        }),
      },
    }),
    comparePath(loaded),
    systemPath(SCHEDULED, {
      pattern: "storage/raft/snapshot-auto/snapshot-load/:name",
      summary: "List a schedule's snapshots, or load one.",
      operations: {
        read: systemReads((call) => listScheduled(scheduled, call, call.fields.name ?? "")),
        update: systemReads(async (call) => {
          const { name: schedule = "", url = "" } = call.fields;
          const archive = await scheduled.open(call, schedule, url);
          const source = { schedule, url, isManual: true } as const;
          const origin = call.transaction.note?.origin;
          return show(await closeAfter(archive, (parts) => loaded.load(parts, source, origin)));
        }),
      },
    }),
  ];
}

/** More than a user would choose from. Older ones can still be loaded by their URL. */
const MAX_LISTED = 100;

async function listScheduled(
  scheduled: ScheduledSnapshots,
  call: SystemReadCall,
  name: string,
): Promise<Response> {
  const all = await scheduled.list(call, name);
  const found = all.slice(0, MAX_LISTED);
  if (all.length > MAX_LISTED)
    call.warn(limitWarning(MAX_LISTED, `load older snapshots of ${name} by their url`));
  return {
    data: { snapshots: found.map(({ url, takenMs }) => ({ url, taken_at: formatRfc3339(takenMs) })) },
  };
}

function comparePath(loaded: LoadedSnapshots): AnyPath<unknown> {
  return systemPath(COMPARISON, {
    pattern: "storage/raft/snapshot-load/:snapshot_id/compare",
    inNamespaces: true,
    summary: "Compare the snapshot with the live data, without returning values.",
    operations: {
      read: systemReads(async (call) => {
        const { snapshot_id: id = "", path = "", after } = call.fields;
        if (path === "") throwInvalid("path: expected a secret, a prefix or a mount");
        const copy = await loaded.open(id, call.request);
        return { data: { ...(await compare(call, copy, path, after)) } };
      }),
    },
  });
}
