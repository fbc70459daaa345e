// Loads and formats access requests for requesters and approvers.

import { send } from "../../api/client.ts";
import { type JsonObject, objectOf, textOf, textsOf } from "../../api/json.ts";
import { orEmpty } from "../../api/read.ts";
import { session } from "../../api/session.ts";
import type { NamedItem } from "../../parts/name-list.tsx";
import { isAllowed, sendIfAllowed } from "../../state/capabilities.ts";
import { findMount } from "../../state/find-mount.ts";
import { mounts } from "../../state/mounts.ts";
import { locale } from "../../texts/language.ts";
import { fill, momentText, t } from "../../texts/texts.ts";

export const ALL_REQUESTS = "identity/access/request";

export const HELD_REQUESTS = "sys/control-group/request";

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
  return new Intl.ListFormat(locale).format(new Set(capabilities.map((word) => PERMISSIONS[word] ?? word)));
}

/** As the rest of the UI shows them: without `data/` or `metadata/` of KV version 2. */
export function pathsText({ paths, capabilities }: JsonObject): string {
  // Deleting metadata destroys all versions, so it must not look like a soft delete.
  const omitted = textsOf(capabilities).includes("delete") ? /^data\// : /^(meta)?data\//;
  const shown = textsOf(paths).map((path) => {
    const [mount, rest = ""] = findMount(mounts.value ?? [], path) ?? [];
    return mount?.version === 2 ? mount.path + rest.replace(omitted, "") : path;
  });
  return [...new Set(shown)].join(", ");
}

const STATES: Readonly<Record<string, NamedItem["tag"]>> = {
  open: { text: t.accessRequested, kind: "plain" },
  granted: { text: t.accessGranted, kind: "good" },
  stopped: { text: t.accessStopped, kind: "bad" },
  denied: { text: t.accessDenied, kind: "bad" },
  ended: { text: t.accessEnded, kind: "plain" },
};

export function stateOf({ state, revoked, expire_time: end }: JsonObject): NonNullable<NamedItem["tag"]> {
  if (revoked) return { text: t.accessRevoked, kind: "bad" };
  if (state === "granted" && end)
    return { text: fill(t.accessGrantedUntil, { time: momentText(textOf(end)) }), kind: "good" };
  return STATES[textOf(state)] ?? { text: textOf(state), kind: "plain" };
}

export function ownItem(request: JsonObject): NamedItem {
  return {
    name: pathsText(request),
    more: accessText(textsOf(request.capabilities)),
    tag: stateOf(request),
    icon: "key",
    to: `access/requests/own/${textOf(request.id)}`,
  };
}

export function heldItem(accessor: string, request: JsonObject): NamedItem {
  return {
    name: textOf(objectOf(request.request_entity).name),
    more: `${textOf(request.request_operation)} ${textOf(request.request_path)}`,
    needsMore: true,
    tag: request.approved ? { text: t.heldApproved, kind: "good" } : { text: t.controlGroup, kind: "plain" },
    icon: "people",
    to: `access/requests/control-group/${accessor}`,
  };
}

/** The requests of control groups that have this flag. */
export async function heldItems(flag: "is_own" | "can_approve"): Promise<readonly NamedItem[]> {
  const data = await orEmpty(send({ method: "LIST", path: HELD_REQUESTS, isQuiet: true }));
  return Object.entries(objectOf(data.key_info))
    .map(([accessor, request]) => [accessor, objectOf(request)] as const)
    .filter(([, request]) => request[flag] && (flag === "is_own" || !request.approved))
    .map((held) => heldItem(...held));
}

/** Other users' requests that this user may decide. */
export async function waitingRequests(): Promise<readonly NamedItem[]> {
  return (await Promise.all([heldItems("can_approve"), othersRequests(true)])).flat();
}

/** Other users' temporary grants, which this user may revoke. */
export function activeGrants(): Promise<readonly NamedItem[]> {
  return othersRequests(false);
}

export function isRevocable({ state, expire_time: end }: JsonObject): boolean {
  return (state === "granted" || state === "stopped") && end !== null;
}

async function othersRequests(isOpen: boolean): Promise<readonly NamedItem[]> {
  if (!(await isAllowed(`${ALL_REQUESTS}/`, ["write"]))) return [];
  const query = { open: String(isOpen) };
  const data = await orEmpty(sendIfAllowed({ method: "LIST", path: ALL_REQUESTS, query, isQuiet: true }));
  return Object.values(objectOf(data.key_info))
    .map(objectOf)
    .filter((one) => one.entity_id !== session.value?.entityId && (isOpen || isRevocable(one)))
    .map((one) => ({
      name: textOf(one.entity_name),
      more: `${accessText(textsOf(one.capabilities))}: ${pathsText(one)}`,
      needsMore: true,
      tag: stateOf(one),
      icon: "people" as const,
      to: `access/requests/${textOf(one.id)}`,
    }));
}
