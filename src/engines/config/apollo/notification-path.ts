// <mount>/apollo/notifications/v2: long polling for changes.

import { utf8 } from "#lib/base/bytes.ts";
import { permissionDenied } from "#lib/base/permission-denied.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { type Pause, timeSlices } from "#sdk/framework/time-slices.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { SubRequests } from "#sdk/logical/sub-requests.ts";
import { clustersFor } from "../effective/layers.ts";
import { dataPathOf } from "../effective/resolve.ts";
import { DEFAULT_CLUSTER, type Definition, lineageOf } from "../namespaces/definition.ts";
import type { ConfigMount } from "../place.ts";
import { findHead, type Head } from "../releases/stored-release.ts";
import { isLayerDenied } from "../require-readable.ts";
import { forClient, SIGNATURE_HEADERS, storedName, withoutProperties } from "./client.ts";
import {
  DEFERRED,
  type NodesWanted,
  type Notification,
  type Poll,
  type Watched,
} from "./deferred-response.ts";

const fields = {
  appId: text("Name of the application."),
  cluster: text("Name of the cluster."),
  notifications: text("JSON: the namespaces, each with the last notification id that the client knows."),
  dataCenter: text("Fallback cluster if the requested one has no settings."),
  ip: text("Address of the client."),
  label: text("Label of the client."),
};
type Call = ReadCall<typeof fields>;

const MAX_NAMESPACES = 1000;
/** A path counts once for each namespace that it affects. */
const MAX_WATCHED = 50_000;

export const notificationPath = definePath<ConfigMount>()(fields, {
  pattern: "apollo/notifications/v2",
  access: "none",
  requestHeaders: SIGNATURE_HEADERS,
  summary: "Long-poll for settings changes (Apollo client API).",
  operations: {
    read: reads((mount, call) =>
      forClient(mount, call, call.fields.appId ?? "", (paths) => respond(mount, call, paths)),
    ),
  },
});

async function respond(mount: ConfigMount, call: Call, paths: SubRequests): Promise<Response> {
  const news: Notification[] = [];
  const watched: Record<string, Watched> = {};
  const known: Record<string, number> = {};
  const pause = timeSlices();
  let count = 0;
  for (const [namespaceName, notificationId] of knownTo(call.fields)) {
    await pause();
    const state = await stateOf(mount, call, namespaceName, { others: paths, pause });
    if (!state) continue;
    count += state.paths.size;
    if (count > MAX_WATCHED)
      throwInvalid(`notifications: a poll can watch at most ${MAX_WATCHED} releases and referenced secrets`);
    // A different number may come from a previous Apollo server.
    if (state.last !== notificationId)
      news.push({ namespaceName, notificationId: state.last, messages: { details: state.details } });
    known[namespaceName] = notificationId;
    for (const [pathInNamespace, after] of state.paths) {
      const path = mount.namespacePath + pathInNamespace;
      const namespaces = [...(watched[path]?.namespaces ?? []), namespaceName];
      watched[path] = { namespaces, ...(after !== undefined && { after }) };
    }
  }
  if (Object.keys(watched).length === 0) throw permissionDenied("the policies allow none of the namespaces");
  const deferred: Poll = { kind: "poll", watched, known };
  const isNew = news.length > 0;
  return {
    raw: {
      contentType: isNew ? "application/json;charset=UTF-8" : DEFERRED,
      body: utf8(JSON.stringify(isNew ? news : deferred)),
    },
  };
}

/** By namespace name. */
function knownTo({ notifications = "" }: Call["fields"]): ReadonlyMap<string, number> {
  const known = new Map<string, number>();
  for (const { namespaceName: name, notificationId: id } of listIn(notifications)) {
    if (typeof name !== "string" || !Number.isSafeInteger(id)) rejectForm();
    if (name !== "") known.set(withoutProperties(name), id as number);
  }
  if (known.size === 0) rejectForm();
  if (known.size > MAX_NAMESPACES) throwInvalid(`notifications: at most ${MAX_NAMESPACES} namespaces`);
  return known;
}

function listIn(json: string): readonly Partial<Record<"namespaceName" | "notificationId", unknown>>[] {
  try {
    const list: unknown = JSON.parse(json);
    if (Array.isArray(list) && list.every((one) => typeof one === "object" && one !== null)) return list;
  } catch {
    // Rejected below.
  }
  return rejectForm();
}

function rejectForm(): never {
  throwInvalid(
    'notifications: expected a list such as [{"namespaceName": "application", "notificationId": -1}]',
  );
}

interface NamespaceState {
  /** Number of the last change; -1: nothing was released. */
  readonly last: number;
  readonly details: Readonly<Record<string, number>>;
  readonly paths: ReadonlyMap<string, number | undefined>;
}

/** @returns undefined when the client may not read it */
async function stateOf(
  { path: mountPath }: ConfigMount,
  { cachedStorage, fields: { appId = "", cluster = "", dataCenter = "" } }: Call,
  given: string,
  { others, pause }: { readonly others: SubRequests; readonly pause: Pause },
): Promise<NamespaceState | undefined> {
  const name = storedName(cachedStorage, appId, given);
  const mayRead = (one: string) => others.may("read", `${mountPath}data/${appId}/${one}/${name}`);
  if (!mayRead(cluster)) return undefined;
  const lineage = lineageOf(cachedStorage, { application: appId, name });
  const clusters = clustersFor(cluster, dataCenter !== "" && mayRead(dataCenter) ? dataCenter : "");
  const details: Record<string, number> = {};
  const paths = new Map<string, number | undefined>();
  // It may be created during the poll.
  if (lineage.length === 0)
    for (const one of clusters) paths.set(`${mountPath}data/${appId}/${one}/${name}`, 0);
  const read = { mountPath, path: `${mountPath}data/${appId}/${cluster}/${name}` };
  for (const definition of lineage) {
    for (const one of watchedClusters(others, read, definition, clusters)) {
      const head = findHead(cachedStorage, { definition, cluster: one });
      const last = lastOf(definition, one, head);
      paths.set(`${mountPath}data/${definition.application}/${one}/${definition.name}`, last);
      if (head) details[`${definition.application}+${one}+${definition.name}`] = last;
      for (const reference of referencesOf(head)) {
        await pause();
        const secret = dataPathOf(others, reference);
        if (paths.has(secret) || others.may("read", secret)) paths.set(secret, undefined);
      }
    }
  }
  return { last: Math.max(-1, ...Object.values(details)), details, paths };
}

/**
 * Omits denied clusters. The default one stays with any other, since it reports changes of the definition.
 */
function watchedClusters(
  others: SubRequests,
  read: Parameters<typeof isLayerDenied>[1],
  definition: Definition,
  clusters: readonly string[],
): readonly string[] {
  const { application, name: namespace } = definition;
  const denies: SubRequests["denies"] = (path, allowed) => others.denies(path, allowed);
  const allowed = clusters.filter(
    (cluster) => !isLayerDenied(denies, read, { application, cluster, namespace, definition }),
  );
  return allowed.length === 0
    ? []
    : clusters.filter((one) => one === DEFAULT_CLUSTER || allowed.includes(one));
}

/** A change of the namespace definition counts for the default cluster. */
function lastOf({ notification }: Definition, cluster: string, head: Head | undefined): number {
  const own = head?.notification ?? 0;
  return cluster === DEFAULT_CLUSTER ? Math.max(own, notification) : own;
}

function referencesOf(head: Head | undefined): readonly string[] {
  return [...(head?.active?.references ?? []), ...(head?.canary?.references ?? [])];
}

const NODES: NodesWanted = { kind: "nodes" };

const clientFields = { appId: text("Name of the application."), ip: text("Address of the client.") };
export const servicesPath = definePath<ConfigMount>()(clientFields, {
  pattern: "apollo/services/config",
  access: "none",
  summary: "List node addresses (Apollo client API).",
  operations: {
    read: reads(() => ({ raw: { contentType: DEFERRED, body: utf8(JSON.stringify(NODES)) } })),
  },
});
