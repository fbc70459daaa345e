// <mount>/releases/:application/:cluster/:namespace: publishes a draft and lists the release history.
import { limitWarning } from "#lib/base/list-pages.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { parseCidrs } from "#sdk/framework/bound-cidrs.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { integer, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { readDraft, writeDraft } from "../drafts/draft.ts";
import { areSame, compareItems, type Item, valuesOf } from "../drafts/item.ts";
import { type ConfigMount, findPlace, type Place, placeFields, requirePlace } from "../place.ts";
import { publish } from "./publish.ts";
import {
  activeItems,
  describeRelease,
  findHead,
  findRelease,
  type Head,
  type Release,
  readItems,
} from "./stored-release.ts";

const MAX_SHOWN = 1000;
const STANDARD_SHOWN = 50;
const MAX_LABELS = 100;

const fields = {
  ...placeFields,
  title: text("A short name of the release."),
  comment: text("What changes, and why."),
  from: integer("Number of a release to release again, instead of the draft."),
  addresses: textList(
    "Addresses or networks of the instances that get this release. All others keep the current one.",
  ),
  labels: textList("Labels of such instances, as their clients send them (apollo.label)."),
  limit: apiOnly(integer(`GET: maximum number of releases; default ${STANDARD_SHOWN}.`)),
  after: apiOnly(text("GET: the same as older_than.")),
  older_than: apiOnly(integer("GET: return releases with lower numbers.")),
};
type Fields = typeof fields;

const releaseFields = { ...placeFields, number: integer("Number of the release.") };

export const releasePaths = [
  definePath<ConfigMount>()(fields, {
    pattern: "releases/:application/:cluster/:namespace",
    takesBounds: true,
    writeEffect: "destroys",
    summary: "Releases of a namespace.",
    operations: {
      read: reads(showReleases, { summary: "List releases with author and time, latest first." }),
      update: writes(release, { summary: "Release the draft." }),
      list: reads(async (_mount, call) => ({
        data: { keys: newestFirst(call).map(({ number }) => String(number)) },
      })),
    },
  }),
  definePath<ConfigMount>()(releaseFields, {
    pattern: "releases/:application/:cluster/:namespace/:number",
    summary: "One release with its settings.",
    operations: { read: reads(showRelease) },
  }),
];

function newestFirst({ cachedStorage, storage, fields: given, warn }: ReadCall<Fields>): readonly Release[] {
  const { limit = STANDARD_SHOWN, after = "", older_than: bound = 0 } = given;
  if (!/^\d{0,15}$/.test(after)) throwInvalid("after: expected the number of a release");
  const olderThan = Number(after) || bound;
  if (limit < 1 || limit > MAX_SHOWN) throwInvalid(`limit: expected a number from 1 to ${MAX_SHOWN}`);
  const place = findPlace(cachedStorage, given);
  const last = (place && findHead(cachedStorage, place)?.last) ?? 0;
  const newest = olderThan > 0 ? Math.min(last, olderThan - 1) : last;
  if (given.limit === undefined && newest > limit)
    warn(limitWarning(limit, `continue with after=${newest - limit + 1}`));
  const numbers = Array.from({ length: Math.min(limit, newest) }, (_, at) => newest - at);
  return place ? numbers.flatMap((number) => findRelease(storage, place, number) ?? []) : [];
}

function showReleases(_mount: ConfigMount, call: ReadCall<Fields>): Response | undefined {
  const place = findPlace(call.cachedStorage, call.fields);
  const head = place && findHead(call.cachedStorage, place);
  if (!head) return undefined;
  return { data: { releases: newestFirst(call).map((one) => describeRelease(one, head)) } };
}

function showRelease(
  _mount: ConfigMount,
  { cachedStorage, storage, fields: given }: ReadCall<typeof releaseFields>,
): Response | undefined {
  const place = findPlace(cachedStorage, given);
  const found = place && findRelease(storage, place, given.number ?? 0);
  if (!found) return undefined;
  const items = valuesOf(readItems(storage, place, found.content));
  return { data: { ...describeRelease(found, findHead(cachedStorage, place)), items } };
}

function release(mount: ConfigMount, call: WriteCall<Fields>): Response {
  const { cachedStorage, storage, fields: given, warn } = call;
  const place = requirePlace(cachedStorage, given);
  const head = findHead(cachedStorage, place);
  const { items, content } = chosen(call, place);
  const addresses = parseCidrs("addresses", given.addresses ?? []);
  const labels = given.labels ?? [];
  if (labels.length > MAX_LABELS) throwInvalid(`labels: at most ${MAX_LABELS}`);
  const isCanary = addresses.length > 0 || labels.length > 0;
  // An empty list names no instance, and must not release to all of them.
  if (!isCanary && (given.addresses ?? given.labels))
    throwInvalid("addresses, labels: specify at least one instance, or omit both");
  if (!isCanary && isReleased(call, place, head, items)) {
    warn("nothing has changed since the last release: no release was created");
    const last = findRelease(storage, place, head?.active?.release ?? 0);
    return { data: last ? describeRelease(last, head) : {} };
  }
  const before = head?.active?.release ?? 0;
  const kind = isCanary ? "canary" : "release";
  const { title, comment } = given;
  const made = publish(mount, call, place, {
    kind,
    before,
    items,
    content,
    title,
    comment,
    addresses,
    labels,
  });
  return { data: describeRelease(made, findHead(cachedStorage, place)) };
}

function isReleased(
  { storage }: WriteCall<Fields>,
  place: Place,
  head: Head | undefined,
  items: readonly Item[],
): boolean {
  return head?.active !== undefined && !head.canary && areSame(activeItems(storage, place, head), items);
}

function chosen(
  { storage, fields: { from } }: WriteCall<Fields>,
  place: Place,
): { items: readonly Item[]; content?: number } {
  if (from === undefined) return { items: readDraft(storage, place).items };
  const earlier = findRelease(storage, place, from);
  if (!earlier) throw new VaultError("not_found", "from: there is no release of that number");
  return { items: readItems(storage, place, earlier.content), content: earlier.content };
}

// <mount>/rollback/:application/:cluster/:namespace: restores an earlier release.
const rollbackFields = {
  ...placeFields,
  to: integer("Number of the release to roll back to. Default: the previous one."),
  comment: text("Why."),
};
type Call = WriteCall<typeof rollbackFields>;

export const rollbackPath = definePath<ConfigMount>()(rollbackFields, {
  pattern: "rollback/:application/:cluster/:namespace",
  writeEffect: "destroys",
  summary: "Roll back to an earlier release.",
  description:
    "Creates a new release with the settings of an earlier one. A draft without changes is updated as well.",
  operations: { update: writes(rollBack) },
});

function rollBack(mount: ConfigMount, call: Call): Response {
  const { cachedStorage, storage, fields: given } = call;
  const place = requirePlace(cachedStorage, given);
  const head = findHead(cachedStorage, place);
  if (!head?.active) throwInvalid("nothing was released yet");
  const present = findRelease(storage, place, head.active.release);
  const to = given.to ?? present?.before ?? 0;
  if (to === 0) throwInvalid("there is no earlier release");
  const target = findRelease(storage, place, to);
  if (!target) throw new VaultError("not_found", "to: there is no release of that number");
  const items = readItems(storage, place, target.content);
  followWith(call, place, { from: activeItems(storage, place, head), to: items });
  const { comment } = given;
  // The next rollback goes further back.
  const release = {
    kind: "rollback",
    before: target.before,
    items,
    content: target.content,
    comment,
  } as const;
  return { data: describeRelease(publish(mount, call, place, release), findHead(cachedStorage, place)) };
}

/** Otherwise the next release would undo the rollback. */
function followWith(
  { storage, nowMs, caller }: Call,
  place: Place,
  { from, to }: { readonly from: readonly Item[]; readonly to: readonly Item[] },
): void {
  const draft = readDraft(storage, place);
  if (!areSame(draft.items, from)) return;
  const changedBy = caller?.displayName ?? "";
  writeDraft(storage, place, { items: to, revision: draft.revision + 1, changedMs: nowMs, changedBy });
}

// <mount>/diff/:application/:cluster/:namespace: compares releases with each other and with the draft.
const diffFields = {
  ...placeFields,
  from: integer("Number of a release. Default: the current release."),
  to: integer("Number of a release. Default: the draft."),
};
type DiffCall = ReadCall<typeof diffFields>;

export const diffPath = definePath<ConfigMount>()(diffFields, {
  pattern: "diff/:application/:cluster/:namespace",
  summary: "Changes in the draft, or the differences between two releases.",
  operations: { read: reads(compare) },
});

function compare(_mount: ConfigMount, call: DiffCall): Response | undefined {
  const { cachedStorage, storage, fields: given } = call;
  const place = findPlace(cachedStorage, given);
  if (!place) return undefined;
  const from = given.from ?? findHead(cachedStorage, place)?.active?.release ?? 0;
  const before = from === 0 ? [] : itemsOf(call, place, from);
  const after = given.to === undefined ? readDraft(storage, place).items : itemsOf(call, place, given.to);
  return { data: { from, to: given.to ?? "draft", ...compareItems(before, after) } };
}

function itemsOf({ storage }: DiffCall, place: Place, number: number): readonly Item[] {
  const release = findRelease(storage, place, number);
  if (!release) throw new VaultError("not_found", "there is no release of that number");
  return readItems(storage, place, release.content);
}
