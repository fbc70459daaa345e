// Loads and formats access requests for requesters and approvers.
import { send } from "../../api/client.ts";
import { type JsonObject, objectOf, textOf, textsOf } from "../../api/json.ts";
import { orEmpty } from "../../api/read.ts";
import { session } from "../../api/session.ts";
import type { NamedItem } from "../../parts/name-list.tsx";
import { isAllowed } from "../../state/capabilities.ts";
import { t } from "../../texts/texts.ts";

export const OWN_REQUESTS = "identity/access/own";
export const ALL_REQUESTS = "identity/access/request";

export const LENGTHS = [
  { value: "1h", text: t.oneHour },
  { value: "8h", text: t.eightHours },
  { value: "24h", text: t.oneDay },
  { value: "168h", text: t.oneWeek },
];

const PERMISSIONS: Readonly<Record<string, string>> = {
  read: t.rightRead,
  list: t.rightList,
  scan: t.rightList,
  create: t.rightWrite,
  update: t.rightWrite,
  patch: t.rightWrite,
  delete: t.rightDelete,
};

export function accessText(capabilities: readonly string[]): string {
  return [...new Set(capabilities.map((word) => PERMISSIONS[word] ?? word))].join(", ");
}

const STATES: Readonly<Record<string, NamedItem["tag"]>> = {
  open: { text: t.waits, kind: "plain" },
  granted: { text: t.accessGranted, kind: "good" },
  stopped: { text: t.accessStopped, kind: "bad" },
  denied: { text: t.accessDenied, kind: "bad" },
  ended: { text: t.accessEnded, kind: "plain" },
};

export function stateOf({ state }: JsonObject): NonNullable<NamedItem["tag"]> {
  return STATES[textOf(state)] ?? { text: textOf(state), kind: "plain" };
}

/** The server returns 404 if there are none. */
async function listed(path: string, query: Record<string, string> = {}): Promise<readonly JsonObject[]> {
  const { keys, key_info: info } = await orEmpty(send({ method: "LIST", path, query, isQuiet: true }));
  return textsOf(keys).map((id) => objectOf(objectOf(info)[id]));
}

export async function ownRequests(): Promise<readonly NamedItem[]> {
  const all = await listed(OWN_REQUESTS);
  return all.map((one) => ({
    name: textsOf(one.paths).join(", "),
    more: accessText(textsOf(one.capabilities)),
    tag: stateOf(one),
    to: `access/requests/own/${textOf(one.id)}`,
  }));
}

/** Other users' requests that this user may decide. */
export async function waitingRequests(): Promise<readonly NamedItem[]> {
  if (!(await isAllowed(`${ALL_REQUESTS}/`, ["write"]))) return [];
  const all = await listed(ALL_REQUESTS, { open: "true" });
  return all
    .filter(({ entity_id: id }) => id !== session.value?.entityId)
    .map((one) => ({
      name: textOf(one.entity_name),
      more: `${accessText(textsOf(one.capabilities))}: ${textsOf(one.paths).join(", ")}`,
      tag: stateOf(one),
      icon: "people" as const,
      to: `access/requests/${textOf(one.id)}`,
    }));
}
