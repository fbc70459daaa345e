// Removes the `key_info` of listed items whose own path a policy denies. Their names stay in `keys`, and
// `list` alone still shows the details of all other items, as in Vault.

import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { withoutLastSlashes } from "#lib/base/slashes.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { requireAwaited, type Waiting } from "#sdk/logical/awaited-request.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { SubRequests } from "#sdk/logical/sub-requests.ts";
import type { Route } from "./route.ts";

export interface ListRequest {
  readonly path: string;
  readonly request: Waiting;
  readonly route: Route;
  readonly caller: Pick<SubRequests, "denies" | "firstDenied">;
  findRoute(path: string): Route | undefined;
}

export async function withoutDeniedDetails(response: Response, list: ListRequest): Promise<Response> {
  const rows = (response.data?.key_info ?? {}) as Readonly<Record<string, JsonObject>>;
  const pause = timeSlices(() => requireAwaited(list.request));
  const all = Object.keys(rows);
  const shown: string[] = [];
  for (const key of all) {
    await pause();
    if (!isDenied(list, key, rows[key] as JsonObject)) shown.push(key);
  }
  if (shown.length === all.length) return response;
  return {
    ...response,
    data: { ...response.data, key_info: Object.fromEntries(shown.map((key) => [key, rows[key]])) },
  };
}

function isDenied({ path, route, caller, findRoute }: ListRequest, key: string, info: JsonObject): boolean {
  const declared = route.match?.path.itemPaths?.({ key, info, mount: route.mount.entry.path });
  // A broad deny rule that the rule for this list overrides says nothing about an alternative path.
  if (declared)
    return (
      caller.firstDenied((denies) => declared.find((one, at) => denies(one, at === 0 ? undefined : path))) !==
      undefined
    );
  const own = `${withoutLastSlashes(path)}/${key}`;
  // Some items, such as token accessors, have no path below their list.
  return caller.denies(own) && findRoute(own)?.match?.path.operations.read !== undefined;
}
