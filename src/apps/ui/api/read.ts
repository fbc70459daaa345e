// Reads for which a missing resource is not an error.
import { ApiError, type ApiResponse, type Call, send } from "./client.ts";
import { type JsonObject, objectOf, textsOf } from "./json.ts";

export function hasStatus(error: unknown, ...statuses: readonly number[]): error is ApiError {
  return error instanceof ApiError && statuses.includes(error.status);
}

/** @returns `undefined` if the server responds with one of `statuses` */
export async function unless<T>(statuses: readonly number[], asked: Promise<T>): Promise<T | undefined> {
  try {
    return await asked;
  } catch (error) {
    if (hasStatus(error, ...statuses)) return undefined;
    throw error;
  }
}

/** An internal read, which is not shown as a shell command. */
export async function dataAt(path: string, more: Partial<Call> = {}): Promise<JsonObject> {
  return (await send({ method: "GET", path, isQuiet: true, ...more })).data;
}

/** The API returns 404 for an empty list. @param sender may check the call first */
export async function fetchList(call: Call, sender = send): Promise<JsonObject> {
  return (await unless([404], sender(call)))?.data ?? {};
}

export const LIST_PAGE = 1000;

interface ListPage {
  readonly items: readonly { readonly key: string; readonly info: JsonObject }[];
  /** Start of the next page; `undefined` after the last one. */
  readonly next: string | undefined;
}

/** @param after the last key of the previous page, or "" */
export async function fetchPage(call: Call, after: string, sender = send): Promise<ListPage> {
  const query = { ...call.query, limit: String(LIST_PAGE), ...(after !== "" && { after }) };
  const items = rowsOf(await fetchList({ ...call, query }, sender));
  const last = items.at(-1)?.key;
  // During an upgrade, the leader may ignore both parameters and return the whole list each time.
  if (after !== "" && last === after) return { items: [], next: undefined };
  return { items, next: items.length === LIST_PAGE ? last : undefined };
}

export function rowsOf({ keys, key_info }: JsonObject): ListPage["items"] {
  const info = objectOf(key_info);
  return textsOf(keys).map((key) => ({ key, info: objectOf(info[key]) }));
}

/** As `dataAt`. */
export function listAt(path: string, query: Readonly<Record<string, string>> = {}): Promise<JsonObject> {
  return fetchList({ method: "LIST", path, query, isQuiet: true });
}

export async function namesAt(path: string): Promise<readonly string[]> {
  return textsOf((await listAt(path)).keys);
}

/** For sections that appear only if they have content that the user may read. */
export async function orEmpty(asked: Promise<Pick<ApiResponse, "data">>): Promise<JsonObject> {
  return (await unless([403, 404], asked))?.data ?? {};
}
