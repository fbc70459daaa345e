// <mount>/draft/…: edits the unreleased settings of a namespace.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { integer, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { CONTENT, formatOf } from "../namespaces/format.ts";
import {
  type ConfigMount,
  findPlace,
  type Place,
  placeFields,
  requireComment,
  requirePlace,
} from "../place.ts";
import { activeItems, findHead } from "../releases/stored-release.ts";
import { changeDraft, type Draft, readDraft } from "./draft.ts";
import { compareItems, type Item, type ItemChanges, itemChanges, valuesOf, withChanges } from "./item.ts";

const fields = {
  ...placeFields,
  items: itemChanges("Values by name."),
  comments: itemChanges("Comments by the names of items."),
  content: text("Content of a namespace that is not in the format properties."),
  cas: integer("Check-and-set: change only if this is the current revision; 0 means that there is none."),
};
type Fields = typeof fields;

export const draftPath = definePath<ConfigMount>()(fields, {
  pattern: "draft/:application/:cluster/:namespace",
  summary: "The draft settings. Applications receive them once they are released.",
  exists: (_mount, { cachedStorage, storage, fields: given }) => {
    const place = findPlace(cachedStorage, given);
    return place !== undefined && readDraft(storage, place).revision > 0;
  },
  operations: {
    read: reads(showDraft, { summary: "Read the draft and its changes." }),
    update: writes(replaceDraft, { summary: "Replace all items." }),
    patch: writes(patchDraft, { summary: "Change the given items; null removes one." }),
    delete: writes(discardDraft, { summary: "Discard the draft." }),
  },
});

function showDraft(
  _mount: ConfigMount,
  { cachedStorage, storage, fields: given }: ReadCall<Fields>,
): Response | undefined {
  const place = findPlace(cachedStorage, given);
  if (!place) return undefined;
  const draft = readDraft(storage, place);
  if (draft.revision === 0) return undefined;
  const released = activeItems(storage, place, findHead(cachedStorage, place));
  const { added, changed, removed } = compareItems(released, draft.items);
  const pending = {
    added: Object.keys(added),
    changed: Object.keys(changed),
    removed: Object.keys(removed),
  };
  const comments = draft.items.flatMap(({ key, comment }) => (comment ? [[key, comment] as const] : []));
  return {
    data: {
      items: valuesOf(draft.items),
      comments: Object.fromEntries(comments),
      pending,
      ...describeRevision(draft),
    },
  };
}

function describeRevision({ revision, changedMs, changedBy }: Draft): JsonObject {
  return { revision, changed_time: formatRfc3339(changedMs), changed_by: changedBy };
}

async function replaceDraft(_mount: ConfigMount, call: WriteCall<Fields>): Promise<Response> {
  const place = requirePlace(call.cachedStorage, call.fields);
  const items = withChanges([], changesIn(call.fields, place));
  return change(call, place, () => items);
}

async function patchDraft(_mount: ConfigMount, call: WriteCall<Fields>): Promise<Response> {
  const place = requirePlace(call.cachedStorage, call.fields);
  const changes = changesIn(call.fields, place);
  return change(call, place, (items) => withChanges(items, changes));
}

function changesIn(
  { items, content, comments }: WriteCall<Fields>["fields"],
  { namespace }: Place,
): ItemChanges {
  const isProperties = formatOf(namespace) === "properties";
  if (content !== undefined && (isProperties || items))
    throwInvalid(
      isProperties ? "content: this namespace has items" : "content: cannot be combined with items",
    );
  if (content !== undefined) return new Map([[CONTENT, content]]);
  if (!items && !comments) throwInvalid(isProperties ? "items are missing" : "content is missing");
  return items ?? new Map();
}

async function change(
  call: WriteCall<Fields>,
  place: Place,
  itemsOf: (before: readonly Item[]) => readonly Item[],
): Promise<Response> {
  const { comments, cas } = call.fields;
  const items = (before: readonly Item[]) => withComments(itemsOf(before), comments);
  return { data: describeRevision(await changeDraft(call, place, { items, cas })) };
}

function withComments(items: readonly Item[], comments: ItemChanges = new Map()): readonly Item[] {
  return items.map((item) => {
    const comment = comments.get(item.key);
    if (comment === undefined) return item;
    const { key, value } = item;
    return comment ? { key, value, comment } : { key, value };
  });
}

async function discardDraft(_mount: ConfigMount, call: WriteCall<Fields>): Promise<undefined> {
  const { cachedStorage, storage, fields: given } = call;
  const place = findPlace(cachedStorage, given);
  if (!place || readDraft(storage, place).revision === 0) return;
  const released = activeItems(storage, place, findHead(cachedStorage, place));
  await changeDraft(call, place, { items: () => released, cas: given.cas });
}

// <mount>/items/:application/:cluster/:namespace: single settings of a draft.
const itemFields = {
  ...placeFields,
  item: text("Name of the item, such as db.url."),
  // biome-ignore lint/suspicious/noTemplateCurlyInString: it is the form of a reference
  value: text("Value of the item. ${secret:secret/app/db#password} refers to a field of a secret."),
  comment: text("Comment for readers of the draft."),
  cas: integer("Check-and-set: change only if this is the current revision of the draft."),
};
type Call = ReadCall<typeof itemFields>;

export const itemPaths = [
  definePath<ConfigMount>()(placeFields, {
    pattern: "items/:application/:cluster/:namespace",
    summary: "Names of a draft's items.",
    operations: {
      list: reads(async (_mount, call) => {
        const place = findPlace(call.cachedStorage, call.fields);
        const items = place ? readDraft(call.storage, place).items : [];
        return { data: { keys: items.map(({ key }) => key) } };
      }),
    },
  }),
  definePath<ConfigMount>()(itemFields, {
    pattern: "items/:application/:cluster/:namespace/:item*",
    keepsOmitted: true,
    printable: ["item"],
    summary: "An item of a draft.",
    exists: (_mount, call) => findItem(call) !== undefined,
    operations: {
      read: reads(readItem, { summary: "Read an item of the draft." }),
      update: writes(writeItem, { summary: "Change an item in the draft." }),
      delete: writes(deleteItem, { summary: "Remove an item from the draft." }),
    },
  }),
];

function findItem({ cachedStorage, storage, fields: given }: Call): Item | undefined {
  const place = findPlace(cachedStorage, given);
  return place && readDraft(storage, place).items.find(({ key }) => key === given.item);
}

function readItem(_mount: ConfigMount, call: Call): Response | undefined {
  const item = findItem(call);
  return item && { data: { value: item.value, comment: item.comment ?? "" } };
}

async function writeItem(_mount: ConfigMount, call: WriteCall<typeof itemFields>): Promise<undefined> {
  const { item: key = "", value, comment, cas } = call.fields;
  const place = requirePlace(call.cachedStorage, call.fields);
  if (comment !== undefined) requireComment("comment", comment);
  await changeDraft(call, place, {
    cas,
    items(before) {
      const at = before.findIndex((item) => item.key === key);
      const known = before[at];
      const text = value ?? known?.value;
      if (text === undefined) throwInvalid("value is missing");
      const note = comment ?? known?.comment;
      const item: Item = { key, value: text, ...(note && { comment: note }) };
      return known ? before.with(at, item) : [...before, item];
    },
  });
}

async function deleteItem(_mount: ConfigMount, call: WriteCall<typeof itemFields>): Promise<undefined> {
  const { item = "", cas } = call.fields;
  if (!findItem(call)) return;
  const place = requirePlace(call.cachedStorage, call.fields);
  await changeDraft(call, place, { cas, items: (before) => before.filter(({ key }) => key !== item) });
}
