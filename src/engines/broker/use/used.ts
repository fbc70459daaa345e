// The last use per application and day, for operators. The audit log has every use.

import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { truncated } from "#lib/base/truncated.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import { MAX_NAME_LENGTH } from "../services/service.ts";
import type { Program, Use } from "./use.ts";

interface Used extends Use {
  readonly program: Program;
  readonly lastMs: number;
  readonly count: number;
}

const usedRecord = jsonRecord<Used>("broker-used", 1);
const FOLDER = "used/";
const DAY_MS = 86_400_000;
const KEPT_DAYS = 7;
const MAX_SHOWN = 1000;
const TRUNCATED = `The list is truncated to ${MAX_SHOWN} entries. The audit log has every use`;

const dayOf = (ms: number) => `${new Date(ms).toISOString().slice(0, 10)}/`;

export function noteUse(storage: StorageView, program: Program, { service, host, method, path }: Use): void {
  // Rejecting long values would deny the use.
  const use = {
    service: truncated(service, MAX_NAME_LENGTH),
    host: truncated(host, 261),
    method: truncated(method, 32),
    path: truncated(path, 1024),
  };
  const key = `${FOLDER}${dayOf(storage.nowMs)}${use.service}/${program.accessor}`;
  const before = storage.read(usedRecord, key);
  const count = (before?.count ?? 0) + 1;
  storage.write(usedRecord, key, { ...use, program, lastMs: storage.nowMs, count });
}

/** Newest first. */
export async function listUses(storage: ReadStorageView): Promise<Response> {
  const shown: JsonObject[] = [];
  for (const day of (await storage.list(FOLDER)).reverse()) {
    const keys = await storage.scan(FOLDER + day, { after: "", limit: MAX_SHOWN + 1 - shown.length });
    const uses = keys.flatMap((key) => storage.read(usedRecord, FOLDER + day + key) ?? []);
    shown.push(...uses.sort((a, b) => b.lastMs - a.lastMs).map(describe));
    if (shown.length > MAX_SHOWN) return { data: { uses: shown.slice(0, MAX_SHOWN) }, warnings: [TRUNCATED] };
  }
  return { data: { uses: shown } };
}

function describe({ program, lastMs, ...use }: Used): JsonObject {
  const { accessor, name, entityId } = program;
  return { ...use, accessor, display_name: name, entity_id: entityId, last_time: formatRfc3339(lastMs) };
}

/** Start of the retention period. */
export function firstKeptUse(nowMs: number): string {
  return FOLDER + dayOf(nowMs - KEPT_DAYS * DAY_MS);
}
