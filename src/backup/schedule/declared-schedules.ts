// The schedules of the server's configuration, which the leader stores like those of the API.
import { isDeepStrictEqual } from "node:util";
import type { Transaction } from "#core/state/transaction.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { Fields } from "#sdk/logical/fields/field.ts";
import { bucketOf } from "./destination.ts";
import { scheduleOf } from "./schedule-paths.ts";
import {
  BEGUN_KEY,
  begunRecord,
  COMMON_FIELDS,
  type DeclaredSchedules,
  firstSchedule,
  MAX_SCHEDULES,
  madeDue,
  NO_STATUS,
  SCHEDULES,
  type Schedule,
  STORAGE_FIELDS,
  STORAGE_TYPES,
  scheduleKey,
  scheduleRecord,
  statusKey,
  statusRecord,
} from "./schedule-record.ts";

/** @param values of a `snapshot_schedule` block @throws VaultError that names the key */
export function declaredSchedule(values: ReadonlyMap<string, string>): Schedule {
  const type =
    STORAGE_TYPES.find((known) => known === values.get("storage_type")) ??
    throwInvalid(`storage_type: expected one of ${STORAGE_TYPES.join(", ")}`);
  const known: Fields = { ...COMMON_FIELDS, ...STORAGE_FIELDS[type] };
  const fields = Array.from(values, ([name, text]) => {
    const field = Object.hasOwn(known, name) ? known[name] : undefined;
    if (!field) throwInvalid(`${name}: is not a setting of storage_type ${type}`);
    return [name, field.parse(text) ?? throwInvalid(`${name}: expected ${field.expected}`)];
  });
  const { interval, retain } = firstSchedule("");
  const schedule = scheduleOf({ interval, retain, ...Object.fromEntries(fields) });
  if (type !== "local") bucketOf(schedule);
  return schedule;
}

/**
 * Creates the default schedule once per cluster, and applies the declared ones. Deletes none, so that a block
 * that is dropped by mistake does not end the backups.
 * @returns the names that exceed the limit of schedules
 */
export async function storeConfigured(
  transaction: Transaction,
  folder: string | undefined,
  declared: DeclaredSchedules,
): Promise<string[]> {
  const names = new Set(await transaction.children(SCHEDULES, { limit: MAX_SCHEDULES }));
  const wanted = new Map(declared);
  if (folder !== undefined && !transaction.has(BEGUN_KEY)) {
    transaction.write(begunRecord, BEGUN_KEY, {});
    if (!names.has("daily") && !wanted.has("daily")) wanted.set("daily", firstSchedule(folder));
  }
  const excess: string[] = [];
  for (const [name, settings] of wanted) {
    const stored = transaction.read(scheduleRecord, scheduleKey(name));
    const schedule = { ...settings, ...(stored?.pruned && { pruned: stored.pruned }) };
    if (isDeepStrictEqual(stored, schedule)) continue;
    if (!stored && names.add(name).size > MAX_SCHEDULES) excess.push(name);
    else {
      const status = transaction.read(statusRecord, statusKey(name)) ?? NO_STATUS;
      transaction.write(scheduleRecord, scheduleKey(name), schedule);
      transaction.write(statusRecord, statusKey(name), madeDue(status, transaction.nowMs));
    }
  }
  return excess;
}
