// Items and releases in Apollo's open API.

import { encodeJson } from "#lib/base/json/json-text.ts";
import type { JsonValue } from "#lib/base/json/raw-json.ts";
import { needsApproval, permissionDenied } from "#lib/base/permission-denied.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { filterInSlices } from "#sdk/framework/time-slices.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { changeDraft, type Draft, readDraft } from "../../drafts/draft.ts";
import { type Item, valuesOf } from "../../drafts/item.ts";
import { type ConfigMount, type Place, placeFields, requirePlace } from "../../place.ts";
import { publish } from "../../releases/publish.ts";
import { findHead, findRelease, type Release, readItems } from "../../releases/stored-release.ts";
import { storedName } from "../client.ts";

// Scripts send a Coffer token instead of Apollo's. The environment in a path is ignored: a mount is one
// environment.
export const ROOT = "apollo/openapi/v1";
export const CLUSTERS = `${ROOT}/envs/:env/apps/:application/clusters`;
export const NAMESPACES = `${CLUSTERS}/:cluster/namespaces`;
export const NAMESPACE = `${NAMESPACES}/:namespace`;

/** The token identifies the author. */
const operator = apiOnly(text("Accepted and ignored: the name of the token is recorded."));
export const operatorFields = {
  dataChangeCreatedBy: operator,
  dataChangeLastModifiedBy: operator,
  operator,
};
export const openFields = { ...placeFields, env: text("Name of the environment."), ...operatorFields };

type Given = Pick<ReadCall<typeof openFields>, "cachedStorage" | "fields" | "request" | "subRequests">;

const fields = {
  ...openFields,
  key: text("Name of the item."),
  value: text("Value of the item."),
  comment: text("Comment for readers of the draft."),
};
type Fields = typeof fields;

export const openItemPaths = [
  definePath<ConfigMount>()(fields, {
    pattern: `${NAMESPACE}/items`,
    summary: "Draft items (Apollo Open API).",
    operations: {
      read: reads(async (_mount, call) => plain(await shownItems(call, placeOf(call)))),
      update: writes((_mount, call) => writeItem(call, "create"), {
        summary: "Create an item.",
      }),
    },
  }),
  definePath<ConfigMount>()(fields, {
    pattern: `${NAMESPACE}/items/:key`,
    summary: "A draft item (Apollo Open API).",
    operations: {
      read: reads((_mount, call) => {
        const draft = readDraft(call.storage, placeOf(call));
        const item = draft.items.find(({ key }) => key === call.fields.key);
        return item && plain(itemOf(item, draft));
      }),
      update: writes(
        (_mount, call) => {
          const mayCreate = /[?&]createIfNotExists=true(?:&|$)/.test(call.request.target ?? "");
          return writeItem(call, mayCreate ? "either" : "update");
        },
        { summary: "Change an item." },
      ),
      delete: writes(deleteItem, { summary: "Remove an item." }),
    },
  }),
];

async function writeItem(call: WriteCall<Fields>, kind: "create" | "update" | "either"): Promise<Response> {
  const { key = "", value, comment } = call.fields;
  if (key === "" || value === undefined) throwInvalid(key === "" ? "key is missing" : "value is missing");
  const item: Item = { key, value, ...(comment && { comment }) };
  const place = placeOf(call);
  if (kind === "create") requireUnrestricted(call, place, key);
  const draft = await changeDraft(call, place, {
    items(before) {
      const at = before.findIndex((known) => known.key === key);
      if (at >= 0 && kind === "create") throwInvalid("key: this item already exists");
      if (at < 0 && kind === "update") throw new VaultError("not_found", "key: there is no such item");
      return at < 0 ? [...before, item] : before.with(at, item);
    },
  });
  return plain(itemOf(item, draft));
}

async function deleteItem(_mount: ConfigMount, call: WriteCall<Fields>): Promise<Response> {
  const place = placeOf(call);
  const isIt = ({ key }: Item): boolean => key === call.fields.key;
  if (!readDraft(call.storage, place).items.some(isIt))
    throw new VaultError("not_found", "key: there is no such item");
  await changeDraft(call, place, { items: (before) => before.filter((item) => !isIt(item)) });
  return { status: 200, ...plain({}) };
}

const releaseFields = {
  ...openFields,
  releaseTitle: text("A short name of the release."),
  releaseComment: text("What changes, and why."),
  releasedBy: apiOnly(text("Accepted and ignored: the name of the token is recorded.")),
  isEmergencyPublish: boolean("Has no effect: releases are always allowed."),
};
type ReleaseFields = typeof releaseFields;

export const openReleasePaths = [
  definePath<ConfigMount>()(releaseFields, {
    pattern: `${NAMESPACE}/releases`,
    summary: "Release a draft (Apollo Open API).",
    operations: { update: writes(release) },
  }),
  definePath<ConfigMount>()(releaseFields, {
    pattern: `${NAMESPACE}/releases/latest`,
    summary: "The latest release (Apollo Open API).",
    operations: {
      read: reads((_mount, call) => {
        const place = placeOf(call);
        const found = findRelease(
          call.storage,
          place,
          findHead(call.cachedStorage, place)?.active?.release ?? 0,
        );
        return found && releaseOf(call, place, found);
      }),
    },
  }),
];

function release(mount: ConfigMount, call: WriteCall<ReleaseFields>): Response {
  const { releaseTitle: title, releaseComment: comment } = call.fields;
  const place = placeOf(call);
  const made = publish(mount, call, place, {
    kind: "release",
    before: findHead(call.cachedStorage, place)?.active?.release ?? 0,
    items: readDraft(call.storage, place).items,
    title,
    comment,
  });
  return releaseOf(call, place, made);
}

function releaseOf({ storage }: Pick<ReadCall, "storage">, place: Place, release: Release): Response {
  return plain({
    appId: place.application,
    clusterName: place.cluster,
    namespaceName: place.namespace,
    name: release.title,
    comment: release.comment,
    configurations: valuesOf(readItems(storage, place, release.content)),
    dataChangeCreatedBy: release.author,
    dataChangeCreatedTime: formatRfc3339(release.createdMs),
  });
}

export function placeOf(call: Given, given = call.fields.namespace ?? ""): Place {
  const { cachedStorage, fields } = call;
  const namespace = storedName(cachedStorage, fields.application ?? "", given);
  if (namespace !== given) requireStoredName(call, given, namespace);
  return requirePlace(cachedStorage, { ...fields, namespace });
}

/** Policies must allow the request under the stored name too, or another spelling would bypass its rules. */
function requireStoredName(call: Given, given: string, namespace: string): void {
  const { operation, path } = call.request;
  const stored = namespacePathOf(call, namespace) + path.slice(namespacePathOf(call, given).length);
  if (!call.subRequests().mayRepeatAt(stored)) throw permissionDenied(`no ${operation} on ${stored}`);
}

/** The policy path of a namespace in the cluster of the request. */
export function namespacePathOf(call: Given, namespace: string): string {
  const { env, application, cluster } = call.fields;
  const mount = call.subRequests().mountOf(call.request.path)?.path;
  return `${mount}${ROOT}/envs/${env}/apps/${application}/clusters/${cluster}/namespaces/${namespace}`;
}

/** Tests whether a deny rule covers an item's own path. A rule that the request overrides does not count. */
function deniedItems(call: Given, { namespace }: Place): (key: string) => boolean {
  const others = call.subRequests();
  const folder = `${namespacePathOf(call, namespace)}/items/`;
  return (key) => others.denies(folder + key, call.request.path);
}

/** A request that creates an item has its key in the body, so rules for the item's path do not match it. */
function requireUnrestricted(call: Given, place: Place, key: string): void {
  if (call.subRequests().lacksApprovalAt(`${namespacePathOf(call, place.namespace)}/items/${key}`))
    throw needsApproval("the item needs approval");
  if (deniedItems(call, place)(key)) throw permissionDenied("a policy denies the item");
}

/** The items of the draft, without denied ones. */
export async function shownItems(call: ReadCall<typeof openFields>, place: Place) {
  const draft = readDraft(call.storage, place);
  const isDenied = deniedItems(call, place);
  const shown = await filterInSlices(draft.items, ({ key }) => !isDenied(key));
  return shown.map((item) => itemOf(item, draft));
}

/** JSON without Vault's envelope. */
export function plain(value: JsonValue): Response {
  return { raw: { contentType: "application/json;charset=UTF-8", body: encodeJson(value) } };
}

function itemOf({ key, value, comment = "" }: Item, { changedBy, changedMs }: Draft) {
  return {
    key,
    value,
    comment,
    dataChangeLastModifiedBy: changedBy,
    dataChangeLastModifiedTime: formatRfc3339(changedMs),
  };
}
