// Helpers for "list", which returns one folder, and "scan", which returns names at any depth.

import { utf8 } from "#lib/base/bytes.ts";
import { limitWarning } from "#lib/base/list-pages.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { integer, text } from "#sdk/logical/fields/scalars.ts";
import { type AnyPath, definePath, type ReadCall, reads } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { ListOptions, ReadStorageView } from "#sdk/logical/storage-view.ts";
import { mapInSlices } from "./time-slices.ts";

/** Their values are options of `ReadStorageView.list`. */
export const listFields = {
  after: apiOnly(text("LIST: return keys after this one.")),
  limit: apiOnly(integer("LIST: maximum number of keys.")),
};

/**
 * The page for a path without `listFields`. The pipeline cuts it from whatever names the handler returns, so
 * a handler needs this only to read fewer of them. A `limit` that is not a count means no limit.
 */
export function requestedPage({ parameters }: Pick<Request, "parameters">): { after: string; limit: number } {
  const [after, limit] = [parameters.get("after"), parameters.get("limit")];
  return {
    after: typeof after === "string" ? after : "",
    limit: typeof limit === "string" && /^\+?\d+$/.test(limit) ? Number(limit) : 0,
  };
}

export interface NamesPath {
  readonly pattern: string;
  readonly summary: string;
  readonly list: (call: ReadCall<typeof listFields>) => Promise<string[]>;
}

/** A path that only lists record names. */
export function namesPath<Mount>({ pattern, summary, list }: NamesPath): AnyPath<Mount> {
  return definePath<Mount>()(listFields, {
    pattern,
    summary,
    operations: {
      list: reads(async (_mount, call) => ({
        data: { keys: await list(call) },
      })),
    },
  });
}

/**
 * Warns if the server's limit, and not the caller's, has filled a page.
 * @param requested the caller's `limit`; 0: none @param most the limit that was applied
 */
export function warnIfPageIsFull(
  { warn }: Pick<ReadCall, "warn">,
  names: readonly string[],
  { requested, most }: { readonly requested: number; readonly most: number },
): void {
  if (most !== requested && names.length >= most)
    warn(limitWarning(most, `continue with after=${names.at(-1)}`));
}

const MIN_BATCH = 100;

/**
 * Lists a folder whose records may be omitted, such as expired ones. Only the rows count toward `limit`,
 * because clients take a short page for the end of the list.
 * @param rowOf returns `undefined` to omit the name
 */
export async function listRows<Row>(
  folder: ReadStorageView,
  { after = "", limit = 0 }: ListOptions,
  rowOf: (name: string) => Row | undefined,
): Promise<Row[]> {
  const rows: Row[] = [];
  const size = limit > 0 ? Math.max(limit, MIN_BATCH) : 0;
  for (let last = after; ;) {
    const names = await folder.list("", { after: last, limit: size });
    for (const row of await mapInSlices(names, rowOf)) if (row !== undefined) rows.push(row);
    if (size === 0) return rows;
    if (rows.length >= limit || names.length < size) return rows.slice(0, limit);
    last = names.at(-1) ?? last;
  }
}

/** The most that one response can hold without blocking the thread. */
const MAX_NAMES = 100_000;

/**
 * @param folder "" or with a trailing slash
 * @param part where to resume, and the maximum count; default: all names
 * @returns names relative to the folder, without folders. @throws VaultError for too many
 */
export async function scanNames(
  storage: ReadStorageView,
  folder: string,
  { after = "", limit = 0 }: ListOptions = {},
): Promise<string[]> {
  const most = limit > 0 ? Math.min(limit, MAX_NAMES + 1) : MAX_NAMES + 1;
  // Resuming after a folder skips everything in it.
  const last = after.endsWith("/") ? `${after}\u{10ffff}` : after;
  const found = await storage.scan(folder, { after: last, limit: most });
  if (found.length > MAX_NAMES) throwInvalid(`more than ${MAX_NAMES} names: scan one prefix at a time`);
  return found;
}

/** A log entry can repeat a name in its checks, writes and events. */
const NAME_BYTES_PER_STEP = 64 * 1024;

/** The first items whose names fit into one step of background work; at least one, if there are any. */
export function fittingStep<T>(items: readonly T[], nameOf: (item: T) => string): readonly T[] {
  let bytes = 0;
  const end = items.findIndex((item) => {
    bytes += utf8(nameOf(item)).length;
    return bytes > NAME_BYTES_PER_STEP;
  });
  return end < 0 ? items : items.slice(0, Math.max(1, end));
}
