// Reads for which something absent is an answer, too.
import { ApiError, type ApiResponse, type Call, send } from "./client.ts";
import { type JsonObject, textsOf } from "./json.ts";

export function hasStatus(error: unknown, ...statuses: readonly number[]): error is ApiError {
  return error instanceof ApiError && statuses.includes(error.status);
}

/** @returns `undefined` if the server answers with one of `statuses` */
export async function unless<T>(statuses: readonly number[], asked: Promise<T>): Promise<T | undefined> {
  try {
    return await asked;
  } catch (error) {
    if (hasStatus(error, ...statuses)) return undefined;
    throw error;
  }
}

/** For what the page wants to know itself: it is not shown as a shell command. */
export async function dataAt(path: string, more: Partial<Call> = {}): Promise<JsonObject> {
  return (await send({ method: "GET", path, isQuiet: true, ...more })).data;
}

/** For lists: the API answers with 404 if they are empty. */
export async function fetchList(call: Call): Promise<JsonObject> {
  return (await unless([404], send(call)))?.data ?? {};
}

/** As `dataAt`. */
export function listAt(path: string, query: Readonly<Record<string, string>> = {}): Promise<JsonObject> {
  return fetchList({ method: "LIST", path, query, isQuiet: true });
}

export async function namesAt(path: string): Promise<readonly string[]> {
  return textsOf((await listAt(path)).keys);
}

/** For parts of a screen that come only if there is something in them and the user may read it. */
export async function orEmpty(asked: Promise<Pick<ApiResponse, "data">>): Promise<JsonObject> {
  return (await unless([403, 404], asked))?.data ?? {};
}
