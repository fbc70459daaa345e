// Restricts a list to the caller's page, and to a policy's filter and page limit. Names are filtered before
// the page is cut, so a page's length and end depend only on the names that the caller may see.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { truncationWarning } from "#lib/base/list-pages.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { requestedPage } from "#sdk/framework/list-names.ts";
import { setKeyOf } from "#sdk/framework/set-key.ts";
import { mapInSlices, sortInSlices, timeSlices } from "#sdk/framework/time-slices.ts";
import { requireAwaited } from "#sdk/logical/awaited-request.ts";
import { addLongName, checkHugeNames } from "#sdk/logical/long-names.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ListOptions } from "#sdk/logical/storage-view.ts";
import { compareKeys } from "#storage/kv-store.ts";
import { requestedLimit } from "./list-rule.ts";

export interface RestrictedList {
  readonly request: Request;
  /** The policy's page size; 0: none. */
  readonly limit: number;
  /** `undefined`: the policy has no filter. */
  readonly shows: ((key: string) => boolean) | undefined;
  /** Whether the handler takes `after` and `limit`. */
  readonly isPaged: boolean;
  run(page: { readonly after: string; readonly limit: number }): MaybePromise<Response | undefined>;
}

/** A row of `key_info`, and the listed key that it describes. */
interface Detail {
  readonly id: string;
  readonly row: JsonObject | null;
  readonly key: string;
}

const BATCH = 1000;
const MAX_SHOWN = 100_000;
const MAX_EXAMINED = 1_000_000;

export function isPaged({ fields }: AnyPath<unknown>): boolean {
  return fields.after?.type === "string" && fields.limit?.type === "integer";
}

/** A plugin must not cut the page before its names are filtered. */
export function withoutLimit(request: Request): Request {
  return { ...request, parameters: new Map([...request.parameters].filter(([name]) => name !== "limit")) };
}

/** Applies `after` and `limit` for a handler that does not take them. */
export function cutToPage(
  response: Response | undefined,
  request: Request,
): MaybePromise<Response | undefined> {
  const { after, limit } = requestedPage(request);
  const data = response?.data;
  if ((after === "" && limit === 0) || !data || !isNames(data.keys)) return response;
  return pageOfNames(data.keys, { after, limit }).then(async (keys) => {
    const details = data.key_info ? [await detailsOf(data)] : [];
    const page = await dataOf(data, keys, details);
    return { ...response, data: { ...data, ...page } };
  });
}

function isNames(keys: unknown): keys is readonly string[] {
  return Array.isArray(keys) && keys.every((key) => typeof key === "string");
}

/** Sorts the names as storage does. */
export async function pageOfNames(
  names: readonly string[],
  { after = "", limit = 0 }: ListOptions,
): Promise<string[]> {
  const sorted = await sortInSlices(
    names.filter((name) => compareKeys(name, after) > 0),
    compareKeys,
  );
  return limit > 0 ? sorted.slice(0, limit) : sorted;
}

/** @throws VaultError */
export async function restrictedList(list: RestrictedList): Promise<Response | undefined> {
  const { request, shows = () => true } = list;
  const requested = requestedLimit(request.parameters);
  // A sub-request's caller could page through all names, and its handler expects them.
  const limit = requested > 0 ? requested : (!request.depth && list.limit) || Number.POSITIVE_INFINITY;
  const pause = timeSlices(() => requireAwaited(request));
  const shown: string[] = [];
  const details: Detail[][] = [];
  let first: JsonObject | undefined;
  let longLength = 0;
  for await (const { response, keys } of batchesOf(list, limit + 1)) {
    if (!keys) return unfiltered(response, list);
    first ??= response?.data;
    if (response?.data?.key_info) details.push(await detailsOf(response.data));
    for (const key of keys) {
      await pause();
      if (shown.length > limit || !shows(key)) continue;
      longLength = addLongName(longLength, key);
      shown.push(key);
    }
    if (shown.length > limit) break;
    if (shown.length > MAX_SHOWN) throwInvalid(`more than ${MAX_SHOWN} names: use after and limit`);
  }
  const page = shown.slice(0, limit);
  const isCut = page.length < shown.length && requested === 0;
  return { data: await dataOf(first, page, details), ...(isCut && { warnings: [truncationWarning(page)] }) };
}

/**
 * `keys` is undefined if the response is not a list of names.
 * @param needed the size of the first batch: a larger one could exceed the handler's limit on details
 */
async function* batchesOf(
  { request, isPaged, run }: RestrictedList,
  needed: number,
): AsyncGenerator<{ response: Response | undefined; keys: readonly string[] | undefined }> {
  const { after: start } = requestedPage(request);
  const seen = new Set<string>();
  for (let after = start, size = needed; ; size *= 2) {
    const response = await run({ after, limit: Math.min(size, BATCH) });
    const all = response ? keysOf(response) : [];
    if (!isNames(all)) return yield { response, keys: undefined };
    if (!isPaged) return yield { response, keys: await pageOfNames(all, { after: start }) };
    // A handler that repeats its names must not keep this loop running.
    const setKeys = await mapInSlices(all, setKeyOf);
    const keys = all.filter((key, at) => key !== start && !seen.has(setKeys[at] ?? key));
    if (keys.length === 0) return;
    yield { response, keys };
    for (const key of setKeys) seen.add(key);
    if (seen.size > MAX_EXAMINED) throwInvalid(`more than ${MAX_EXAMINED} names to filter: list a subfolder`);
    after = keys.at(-1) ?? after;
  }
}

/** A plugin's response is JSON text. */
function keysOf({ data, rawData }: Response): unknown {
  return (data ?? (rawData?.parse() as JsonObject | null | undefined))?.keys;
}

/** Lists of entity and group names have `key_info` by ID, with the name in each row. */
async function detailsOf({ keys, key_info: info }: JsonObject): Promise<Detail[]> {
  const rows = Object.entries(info as Readonly<Record<string, JsonObject | null>>);
  const listed = new Set(await mapInSlices(keys as readonly string[], setKeyOf));
  const isByKey = rows.every(([id]) => listed.has(setKeyOf(id)));
  return rows.map(([id, row]) => ({
    id,
    row,
    key: !isByKey && typeof row?.name === "string" ? row.name : id,
  }));
}

function unfiltered(response: Response | undefined, { shows }: RestrictedList): Response | undefined {
  if (shows) throwInvalid("list_scan_response_keys_filter_path: this path does not return a list of keys");
  return response;
}

/** Other members, such as a cursor or a total, could reveal hidden names. */
async function dataOf(
  all: JsonObject | undefined,
  keys: string[],
  details: readonly Detail[][],
): Promise<JsonObject> {
  const aliases = Object.keys(all ?? {}).filter((name) => all?.[name] === all?.keys);
  const data = { ...Object.fromEntries(aliases.map((name) => [name, keys])), keys };
  if (details.length === 0) return data;
  const wanted = new Set(await mapInSlices(keys, setKeyOf));
  const rows = details.flat().filter(({ key }) => wanted.has(setKeyOf(key)));
  checkHugeNames(rows.map(({ id }) => id));
  return { ...data, key_info: Object.fromEntries(rows.map(({ id, row }) => [id, row])) };
}
