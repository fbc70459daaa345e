// The user's own access requests, which Home, the sidebar, secrets and denials show.
import { type JsonObject, objectOf, textsOf } from "../api/json.ts";
import { listAt } from "../api/read.ts";
import { session } from "../api/session.ts";
import { Store } from "./store.ts";

export const OWN_REQUESTS = "identity/access/own";

export const ownRequests = new Store<readonly JsonObject[]>([]);

export async function loadOwnRequests(): Promise<void> {
  const { key_info: info } = session.value?.entityId ? await listAt(OWN_REQUESTS) : {};
  ownRequests.set(Object.values(objectOf(info)).map(objectOf));
}

/** The pending request, or else the grant, that covers an API path. @param capability by default, any */
export function requestFor(
  all: readonly JsonObject[],
  path: string,
  capability?: string,
): JsonObject | undefined {
  const covers = (rule: string): boolean =>
    rule.endsWith("*") ? `${path}/`.startsWith(rule.slice(0, -1)) : rule === path;
  const found = all.filter(
    ({ paths, capabilities }) =>
      textsOf(paths).some(covers) && (!capability || textsOf(capabilities).includes(capability)),
  );
  return found.find(({ state }) => state === "open") ?? found.find(({ state }) => state === "granted");
}
