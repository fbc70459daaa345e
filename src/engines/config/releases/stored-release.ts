// Releases of a namespace in one cluster, numbered from 1. They stay until the namespace is deleted.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import type { WriteCall } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import type { Item } from "../drafts/item.ts";
import { contentFolder } from "../namespaces/definition.ts";
import { type Place, type PlaceNames, pathOf } from "../place.ts";

/** `canary`: for some instances only. */
type ReleaseKind = "release" | "rollback" | "canary";

export interface Release {
  readonly number: number;
  readonly key: string;
  readonly kind: ReleaseKind;
  readonly title: string;
  readonly comment: string;
  /** Display name of the publishing token. */
  readonly author: string;
  readonly entityId: string;
  readonly createdMs: number;
  /** The release that has stored the items. */
  readonly content: number;
  /** The full release that it replaced, and the default rollback target; 0: none. */
  readonly before: number;
  readonly addresses: readonly string[];
  readonly labels: readonly string[];
}

const releaseRecord = jsonRecord<Release>("config-release", 1);
const itemsRecord = jsonRecord<readonly Item[]>("config-items", 1);

type ReleasePlace = Pick<Place, "definition" | "cluster">;

const folderOf = ({ definition, cluster }: ReleasePlace) => `${contentFolder(definition.id)}${cluster}/`;

export function findRelease(
  storage: ReadStorageView,
  place: ReleasePlace,
  number: number,
): Release | undefined {
  return storage.read(releaseRecord, `${folderOf(place)}release/${number}`);
}

export function writeRelease(storage: StorageView, place: ReleasePlace, release: Release): void {
  storage.write(releaseRecord, `${folderOf(place)}release/${release.number}`, release);
}

/** @param content number of the release that has stored them */
export function readItems(storage: ReadStorageView, place: ReleasePlace, content: number): readonly Item[] {
  return storage.read(itemsRecord, `${folderOf(place)}items/${content}`) ?? [];
}

export function writeItems(
  storage: StorageView,
  place: ReleasePlace,
  content: number,
  items: readonly Item[],
): void {
  storage.write(itemsRecord, `${folderOf(place)}items/${content}`, items);
}

/** The items for instances outside the canary. */
export function activeItems(
  storage: ReadStorageView,
  place: ReleasePlace,
  head: Head | undefined,
): readonly Item[] {
  return head?.active ? readItems(storage, place, head.active.content) : [];
}

export function describeRelease(release: Release, head: Head | undefined): JsonObject {
  const { number, key, kind, title, comment, author, entityId, createdMs, content } = release;
  const isCanary = head?.canary?.release === number;
  return {
    release: number,
    key,
    kind,
    title,
    comment,
    author,
    entity_id: entityId,
    created_time: formatRfc3339(createdMs),
    ...(content !== number && { same_as: content }),
    ...(kind === "canary" && { addresses: release.addresses, labels: release.labels }),
    active: head?.active?.release === number || isCanary,
  };
}

// A release that readers currently get: the full one or the canary.
export interface ActiveRelease {
  readonly release: number;
  /** Clients compare it to detect changes. */
  readonly key: string;
  /** Number of the release that stores the items: a repeated release stores none. */
  readonly content: number;
  /** Paths of the secrets that its values refer to. */
  readonly references: readonly string[];
  readonly createdMs: number;
}

interface Canary extends ActiveRelease {
  /** Addresses or networks of the instances that get it. */
  readonly addresses: readonly string[];
  readonly labels: readonly string[];
}

export interface Head {
  /** Number of the newest release, including canaries. */
  readonly last: number;
  readonly active?: ActiveRelease;
  readonly canary?: Canary;
  /** Number of the last change. */
  readonly notification: number;
  /** Salt of the digests that signal changed secrets to clients. */
  readonly salt: string;
}

const headRecord = jsonRecord<Head>("config-head", 1);

const headFolderOf = (id: string) => `head/${id}/`;

type HeadPlace = Pick<Place, "definition" | "cluster">;

export function findHead(
  cachedStorage: ReadStorageView,
  { definition, cluster }: HeadPlace,
): Head | undefined {
  return cachedStorage.read(headRecord, headFolderOf(definition.id) + cluster);
}

export function writeHead(cachedStorage: StorageView, { definition, cluster }: HeadPlace, head: Head): void {
  cachedStorage.write(headRecord, headFolderOf(definition.id) + cluster, head);
}

export async function deleteHeads(cachedStorage: StorageView, id: string): Promise<void> {
  for (const cluster of await cachedStorage.list(headFolderOf(id)))
    cachedStorage.delete(headFolderOf(id) + cluster);
}

// Visible changes are numbered in commit order. Polling clients receive the number.
const lastRecord = jsonRecord<{ readonly last: number }>("config-notifications", 1);
const KEY = "notifications";

export function nextNotification(storage: StorageView): number {
  const next = (storage.read(lastRecord, KEY)?.last ?? 0) + 1;
  storage.write(lastRecord, KEY, { last: next });
  return next;
}

interface Change extends PlaceNames {
  readonly notification: number;
  readonly release?: number;
}

export function emitChange({ emitEvent }: Pick<WriteCall, "emitEvent">, type: string, change: Change): void {
  const { application, cluster, namespace, notification, release } = change;
  emitEvent(type, {
    dataPath: `data/${pathOf(change)}`,
    metadata: {
      application,
      cluster,
      namespace,
      notification: String(notification),
      ...(release !== undefined && { release: String(release) }),
    },
  });
}
