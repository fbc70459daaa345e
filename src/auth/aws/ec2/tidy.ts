// Deletes expired instance records and denied role tags after a safety buffer: hourly, or on tidy/….
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { removeExpired } from "#sdk/framework/remove-over.ts";
import type { EngineJob, PeriodicTask } from "#sdk/logical/engine.ts";
import { boolean, seconds } from "#sdk/logical/fields/scalars.ts";
import { type AnyPath, definePath, reads, writes } from "#sdk/logical/path.ts";
import { jsonRecord, type RecordKind } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import type { AwsLogin } from "../role.ts";
import { INSTANCES, instanceRecord } from "./known-instances.ts";
import { DENIED, deniedRecord } from "./role-tag-paths.ts";

interface TidySettings {
  /** How long expired entries stay. */
  bufferSeconds: number;
  isOff: boolean;
}

interface Tidied {
  /** Its path names; the second is the legacy one. */
  readonly names: readonly [string, string];
  readonly folder: string;
  readonly record: RecordKind<{ readonly expiresAtMs: number }>;
  readonly bufferSeconds: number;
}

const DAY = 86_400;
/** The default safety buffer of a manual tidy. */
const USUAL_BUFFER_SECONDS = 3 * DAY;
const KINDS: readonly Tidied[] = [
  {
    names: ["identity-accesslist", "identity-whitelist"],
    folder: INSTANCES,
    record: instanceRecord,
    bufferSeconds: 3 * DAY,
  },
  {
    names: ["roletag-denylist", "roletag-blacklist"],
    folder: DENIED,
    record: deniedRecord,
    bufferSeconds: 180 * DAY,
  },
];

const settingsRecord = jsonRecord<TidySettings>("aws-login-tidy", 1);
const settingsKey = ({ names: [name] }: Tidied) => `config/tidy/${name}`;

function tidyPage(
  storage: StorageView,
  { folder, record }: Tidied,
  { after, beforeMs }: { after: string; beforeMs: number },
): Promise<string | undefined> {
  return removeExpired(storage, { folder, record, after }, ({ expiresAtMs }) => expiresAtMs < beforeMs);
}

function jobOf(kind: Tidied): EngineJob<AwsLogin> {
  return {
    name: kind.names[0],
    async step(_aws, { storage }, state): Promise<JsonObject | undefined> {
      const { after = "", beforeMs = 0 } = state as { after?: string; beforeMs?: number };
      const last = await tidyPage(storage, kind, { after, beforeMs });
      return last === undefined ? undefined : { after: last, beforeMs };
    },
  };
}
export const tidyJobs = KINDS.map(jobOf);

const MINUTE_MS = 60_000;

/** Called every minute; starts a run only in the first two minutes of an hour. */
export const hourlyTidy: PeriodicTask<AwsLogin> = {
  step(_aws, views) {
    const { storage, nowMs } = views;
    if (Math.floor(nowMs / MINUTE_MS) % 60 > 1) return undefined;
    for (const kind of KINDS) {
      const { isOff, bufferSeconds } = readSettings(storage, kind) ?? { ...kind, isOff: false };
      if (!isOff) views.beginJob(kind.names[0], { beforeMs: nowMs - bufferSeconds * 1000 });
    }
    return undefined;
  },
};

function readSettings(storage: ReadStorageView, kind: Tidied): TidySettings | undefined {
  return storage.read(settingsRecord, settingsKey(kind));
}

const bufferField = { safety_buffer: seconds("How long entries are kept after they have expired.") };
const settingsFields = {
  ...bufferField,
  disable_periodic_tidy: boolean("Do not remove expired entries automatically."),
};

export const tidyPaths: AnyPath<AwsLogin>[] = KINDS.flatMap((kind) =>
  kind.names.flatMap((name) => [settingsPath(kind, name), tidyPath(kind, name)]),
);

function settingsPath(kind: Tidied, name: string): AnyPath<AwsLogin> {
  const key = settingsKey(kind);
  return definePath<AwsLogin>()(settingsFields, {
    pattern: `config/tidy/${name}`,
    keepsOmitted: true,
    summary: "When expired entries are removed.",
    exists: (_aws, { storage }) => storage.has(key),
    operations: {
      read: reads((_aws, { storage }): Response | undefined => {
        const found = readSettings(storage, kind);
        return found && { data: { safety_buffer: found.bufferSeconds, disable_periodic_tidy: found.isOff } };
      }),
      update: writes((_aws, { storage, fields: sent }) => {
        const before = readSettings(storage, kind) ?? { bufferSeconds: kind.bufferSeconds, isOff: false };
        storage.write(settingsRecord, key, {
          bufferSeconds: sent.safety_buffer ?? before.bufferSeconds,
          isOff: sent.disable_periodic_tidy ?? before.isOff,
        });
      }),
      delete: writes((_aws, { storage }) => void storage.delete(key)),
    },
  });
}

function tidyPath(kind: Tidied, name: string): AnyPath<AwsLogin> {
  return definePath<AwsLogin>()(bufferField, {
    pattern: `tidy/${name}`,
    writeEffect: "destroys",
    summary: "Remove expired entries now. The server also does this every hour.",
    operations: {
      update: writes(
        async (_aws, call): Promise<Response> => {
          const { safety_buffer: bufferSeconds = USUAL_BUFFER_SECONDS } = call.fields;
          const beforeMs = call.nowMs - bufferSeconds * 1000;
          // With few entries, one page completes it.
          const after = await tidyPage(call.storage, kind, { after: "", beforeMs });
          const isNew = after === undefined || call.beginJob(kind.names[0], { after, beforeMs });
          if (!isNew) return { warnings: ["Tidy operation already in progress."] };
          return { status: 202, warnings: ["Tidy operation successfully started."] };
        },
        { freesSpace: true },
      ),
    },
  });
}
