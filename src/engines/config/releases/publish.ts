// Creates a release, which is visible to readers once it commits.
import { sha256 } from "#lib/crypto/sha256.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { Item } from "../drafts/item.ts";
import { referencesIn } from "../effective/reference.ts";
import { type ConfigMount, findPlace, type Place, pathOf, placeFields, requireComment } from "../place.ts";
import {
  type ActiveRelease,
  describeRelease,
  emitChange,
  findHead,
  findRelease,
  type Head,
  nextNotification,
  type Release,
  writeHead,
  writeItems,
  writeRelease,
} from "./stored-release.ts";

export interface NewRelease extends Pick<Release, "kind" | "before"> {
  readonly items: readonly Item[];
  /** The release that has stored the items already. */
  readonly content?: number | undefined;
  readonly title?: string | undefined;
  readonly comment?: string | undefined;
  /** Addresses of the canary instances. */
  readonly addresses?: readonly string[];
  readonly labels?: readonly string[];
}

export type PublishCall = Pick<WriteCall, "cachedStorage" | "storage" | "nowMs" | "caller" | "emitEvent">;

const SALT_BYTES = 16;

function emptyHead({ random }: ConfigMount): Head {
  return { last: 0, notification: 0, salt: random.bytes(SALT_BYTES).toHex() };
}

export function publish(mount: ConfigMount, call: PublishCall, place: Place, made: NewRelease): Release {
  const { cachedStorage, storage, nowMs, caller } = call;
  const head = findHead(cachedStorage, place) ?? emptyHead(mount);
  const number = head.last + 1;
  const release: Release = {
    number,
    key: keyOf(place, number, nowMs),
    kind: made.kind,
    title: requireComment("title", made.title ?? ""),
    comment: requireComment("comment", made.comment ?? ""),
    author: caller?.displayName ?? "",
    entityId: caller?.entityId ?? "",
    createdMs: nowMs,
    content: made.content ?? number,
    before: made.before,
    addresses: made.addresses ?? [],
    labels: made.labels ?? [],
  };
  writeRelease(storage, place, release);
  if (release.content === number) writeItems(storage, place, number, made.items);
  activate(call, place, { ...withRelease(head, release, made.items), last: number });
  return release;
}

/** A full release replaces the canary release. */
function withRelease({ canary: _, ...head }: Head, release: Release, items: readonly Item[]): Head {
  const { number, key, content, createdMs, kind, addresses, labels } = release;
  const made: ActiveRelease = {
    release: number,
    key,
    content,
    references: [...new Set(items.flatMap(({ value }) => referencesIn(value).map(({ path }) => path)))],
    createdMs,
  };
  return kind === "canary" ? { ...head, canary: { ...made, addresses, labels } } : { ...head, active: made };
}

function activate(call: PublishCall, place: Place, head: Head): void {
  const notification = nextNotification(call.storage);
  writeHead(call.cachedStorage, place, { ...head, notification });
  const { application, cluster, namespace } = place;
  const release = head.canary?.release ?? head.active?.release ?? 0;
  emitChange(call, "config/release", { application, cluster, namespace, notification, release });
}

/** Unique in a mount, even after a deletion. Apollo clients join keys with "+". */
function keyOf(place: Place, number: number, nowMs: number): string {
  const time = new Date(nowMs).toISOString().replace(/\D/g, "").slice(0, 14);
  const digest = sha256(`${pathOf(place)}/${number}/${nowMs}`);
  return `${time}-${digest.subarray(0, 8).toHex()}`;
}

// <mount>/canary/:application/:cluster/:namespace: the release that some instances get first.
export const canaryPath = definePath<ConfigMount>()(placeFields, {
  pattern: "canary/:application/:cluster/:namespace",
  summary: "A release for selected instances.",
  description:
    "Write to releases/… with `addresses` or `labels` to create it, and with `from` to release it to all " +
    "instances.",
  operations: {
    read: reads(showCanary, { summary: "Read this release and its instances." }),
    delete: writes(endCanary, { summary: "Cancel the release for selected instances." }),
  },
});

function showCanary(
  _mount: ConfigMount,
  { cachedStorage, storage, fields }: ReadCall<typeof placeFields>,
): Response | undefined {
  const place = findPlace(cachedStorage, fields);
  const head = place && findHead(cachedStorage, place);
  if (!place || !head?.canary) return undefined;
  const release = findRelease(storage, place, head.canary.release);
  return release && { data: describeRelease(release, head) };
}

function endCanary(_mount: ConfigMount, call: WriteCall<typeof placeFields>): undefined {
  const place = findPlace(call.cachedStorage, call.fields);
  const present = place && findHead(call.cachedStorage, place);
  if (!place || !present?.canary) return;
  const { canary: _, ...head } = present;
  activate(call, place, head);
}
