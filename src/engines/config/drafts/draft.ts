// The editable settings of a namespace in one cluster. The draft remains after a release.
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { WriteCall } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import { contentFolder, noteCluster } from "../namespaces/definition.ts";
import { formatOf } from "../namespaces/format.ts";
import { type Place, pathOf, requireName } from "../place.ts";
import { type Item, requireItems } from "./item.ts";

export interface Draft {
  readonly items: readonly Item[];
  /** Incremented by each change. */
  readonly revision: number;
  readonly changedMs: number;
  /** Display name of a token. */
  readonly changedBy: string;
}

const NOTHING: Draft = { items: [], revision: 0, changedMs: 0, changedBy: "" };
const draftRecord = jsonRecord<Draft>("config-draft", 1);

type DraftPlace = Pick<Place, "definition" | "cluster">;

const keyOf = ({ definition, cluster }: DraftPlace) => `${contentFolder(definition.id)}${cluster}/draft`;

export function readDraft(storage: ReadStorageView, place: DraftPlace): Draft {
  return storage.read(draftRecord, keyOf(place)) ?? NOTHING;
}

export function writeDraft(storage: StorageView, place: DraftPlace, draft: Draft): void {
  storage.write(draftRecord, keyOf(place), draft);
}

export interface DraftChange {
  readonly items: (before: readonly Item[]) => readonly Item[];
  /** Expected revision; undefined: any. */
  readonly cas?: number | undefined;
}

type DraftCall = Pick<WriteCall, "storage" | "cachedStorage" | "nowMs" | "caller" | "emitEvent">;

export async function changeDraft(call: DraftCall, place: Place, change: DraftChange): Promise<Draft> {
  const { storage, cachedStorage, nowMs, caller, emitEvent } = call;
  const before = readDraft(storage, place);
  if (change.cas !== undefined && change.cas !== before.revision)
    throwInvalid(`cas: the draft is at revision ${before.revision}: another user has changed it`);
  const items = change.items(before.items);
  await requireItems(formatOf(place.namespace), items);
  await noteCluster(cachedStorage, place.application, requireName("cluster", place.cluster));
  const draft = {
    items,
    revision: before.revision + 1,
    changedMs: nowMs,
    changedBy: caller?.displayName ?? "",
  };
  writeDraft(storage, place, draft);
  emitEvent("config/draft-write", { dataPath: `draft/${pathOf(place)}` });
  return draft;
}
