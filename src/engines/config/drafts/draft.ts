// The settings of a namespace as people edit them, in one cluster. Readers get them with the next release.
// The draft stays then, as the place where the next change begins.
import { refuse } from "#lib/base/vault-error.ts";
import type { WriteCall } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadView, View } from "#sdk/logical/view.ts";
import { contentFolder, noteCluster } from "../namespaces/definition.ts";
import { formatOf } from "../namespaces/format.ts";
import { type Place, pathOf, requireName } from "../place.ts";
import { type Item, requireItems } from "./item.ts";

export interface Draft {
  readonly items: readonly Item[];
  /** Number of the changes so far. */
  readonly revision: number;
  readonly changedMs: number;
  /** Display name of a token. */
  readonly changedBy: string;
}

const NOTHING: Draft = { items: [], revision: 0, changedMs: 0, changedBy: "" };
const draftRecord = jsonRecord<Draft>("config-draft", 1);

type DraftPlace = Pick<Place, "definition" | "cluster">;

const keyOf = ({ definition, cluster }: DraftPlace) => `${contentFolder(definition.id)}${cluster}/draft`;

export function readDraft(storage: ReadView, place: DraftPlace): Draft {
  return storage.read(draftRecord, keyOf(place)) ?? NOTHING;
}

export function writeDraft(storage: View, place: DraftPlace, draft: Draft): void {
  storage.write(draftRecord, keyOf(place), draft);
}

export interface DraftChange {
  readonly items: (before: readonly Item[]) => readonly Item[];
  /** The revision that the change is for; undefined: any. */
  readonly cas?: number | undefined;
}

type DraftCall = Pick<WriteCall, "storage" | "settings" | "nowMs" | "caller" | "announce">;

export async function changeDraft(call: DraftCall, place: Place, change: DraftChange): Promise<Draft> {
  const { storage, settings, nowMs, caller, announce } = call;
  const before = readDraft(storage, place);
  if (change.cas !== undefined && change.cas !== before.revision)
    refuse(`cas: the draft is at revision ${before.revision}: another user has changed it`);
  const items = change.items(before.items);
  await requireItems(formatOf(place.namespace), items);
  await noteCluster(settings, place.application, requireName("cluster", place.cluster));
  const draft = {
    items,
    revision: before.revision + 1,
    changedMs: nowMs,
    changedBy: caller?.displayName ?? "",
  };
  writeDraft(storage, place, draft);
  announce("config/draft-write", { dataPath: `draft/${pathOf(place)}` });
  return draft;
}
