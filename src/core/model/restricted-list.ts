// Runs a list under a policy's filter and page limit. Names are filtered before the page is cut, so a page's
// length and end depend only on the names that the caller may see.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { requireAwaited } from "#sdk/logical/awaited-request.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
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

/** @throws VaultError */
export async function restrictedList(list: RestrictedList): Promise<Response | undefined> {
  const { request, shows = () => true } = list;
  const requested = requestedLimit(request.parameters);
  // A sub-request's caller could page through all names, and its handler expects them.
  const limit = requested > 0 ? requested : (!request.depth && list.limit) || Number.POSITIVE_INFINITY;
  const pause = timeSlices(() => requireAwaited(request));
  const shown: string[] = [];
  const details: JsonObject[] = [];
  let first: Response | undefined;
  for await (const { response, keys } of batchesOf(list)) {
    if (!keys) return unfiltered(response, list);
    first ??= response;
    if (response?.data?.key_info) details.push(response.data.key_info as JsonObject);
    for (const key of keys) {
      await pause();
      if (shown.length <= limit && shows(key)) shown.push(key);
    }
    if (shown.length > limit) break;
    if (shown.length > MAX_SHOWN) throwInvalid(`more than ${MAX_SHOWN} names: use after and limit`);
  }
  const page = shown.slice(0, limit);
  const isCut = page.length < shown.length && !request.parameters.has("limit");
  const warning = `pagination_limit shows only ${limit} names: continue with after=${page.at(-1)}`;
  return { data: dataOf(first?.data, page, details), ...(isCut && { warnings: [warning] }) };
}

/** `keys` is undefined if the response is not a list of names. */
async function* batchesOf({
  request,
  isPaged,
  run,
}: RestrictedList): AsyncGenerator<{ response: Response | undefined; keys: readonly string[] | undefined }> {
  const given = request.parameters.get("after");
  const start = typeof given === "string" ? given : "";
  const seen = new Set<string>();
  for (let after = start; ; ) {
    const response = await run({ after, limit: BATCH });
    const all = response ? response.data?.keys : [];
    if (!Array.isArray(all) || !all.every((key) => typeof key === "string"))
      return yield { response, keys: undefined };
    if (!isPaged)
      return yield { response, keys: all.filter((key) => compareKeys(key, start) > 0).sort(compareKeys) };
    // Some handlers page only one of their operations, and otherwise repeat their names.
    const keys = all.filter((key) => key !== start && !seen.has(key));
    if (keys.length === 0) return;
    yield { response, keys };
    for (const key of keys) seen.add(key);
    if (seen.size > MAX_EXAMINED) throwInvalid(`more than ${MAX_EXAMINED} names to filter: list a subfolder`);
    after = keys.at(-1) ?? after;
  }
}

function unfiltered(response: Response | undefined, { shows }: RestrictedList): Response | undefined {
  if (shows) throwInvalid("list_scan_response_keys_filter_path: this path does not return a list of keys");
  return response;
}

/** Other members, such as a cursor or a total, could reveal hidden names. */
function dataOf(all: JsonObject | undefined, keys: string[], details: readonly JsonObject[]): JsonObject {
  const aliases = Object.keys(all ?? {}).filter((name) => all?.[name] === all?.keys);
  const data = { ...Object.fromEntries(aliases.map((name) => [name, keys])), keys };
  if (details.length === 0) return data;
  const wanted = new Set(keys);
  const rows = details.flatMap((batch) => Object.entries(batch).filter(([key]) => wanted.has(key)));
  return { ...data, key_info: Object.fromEntries(rows) };
}
