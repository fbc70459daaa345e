// Upcoming expirations and recent changes by other users. This scans all secrets, so the result is cached.
import { type JsonObject, objectOf, textOf } from "../../api/json.ts";
import { session } from "../../api/session.ts";
import type { NamedItem } from "../../parts/name-list.tsx";
import { namespace } from "../../state/namespace.ts";
import { agoText } from "../../texts/texts.ts";
import {
  datedIn,
  type ExpiringItem,
  expiringCertificates,
  partsOfSecrets,
} from "../cluster/expiring-items.ts";

interface Recent {
  readonly ending: readonly ExpiringItem[];
  readonly changes: readonly NamedItem[];
}

const DAY_MS = 86_400_000;
const SOON_MS = 30 * DAY_MS;
const RECENT_MS = 7 * DAY_MS;
const FRESH_MS = 300_000;
/** Each part has a few thousand secrets. The "Expiry and rotation" screen covers all of them. */
const MAX_PARTS = 10;
const MAX_SHOWN = 12;

let known: { readonly of: string; readonly atMs: number; readonly lately: Recent } | undefined;

export async function readRecent(signal: AbortSignal): Promise<Recent> {
  const of = `${namespace.value} ${session.value?.token}`;
  if (known?.of === of && performance.now() - known.atMs < FRESH_MS) return known.lately;
  const certificates = expiringCertificates(signal).catch(() => []);
  const secrets = await readSecrets(signal);
  const ending = [...(await certificates), ...secrets.ending].sort(byEnd).slice(0, MAX_SHOWN);
  const lately = { ending, changes: secrets.changes.map(({ item }) => item) };
  known = { of, atMs: performance.now(), lately };
  return lately;
}

interface Change {
  readonly time: string;
  readonly item: NamedItem;
}

async function readSecrets(signal: AbortSignal) {
  const ending: ExpiringItem[] = [];
  let changes: readonly Change[] = [];
  let parts = 0;
  const begin = new Date(Date.now() - RECENT_MS).toISOString();
  // Only changes newer than those already found can still be shown.
  const since = (): string => changes[MAX_SHOWN - 1]?.time ?? begin;
  for await (const { mounts } of partsOfSecrets(signal, () => ({ changed_since: since() }))) {
    for (const [mount, info] of mounts) {
      ending.push(...datedIn(mount, info).filter(({ ends }) => Date.parse(ends) - Date.now() < SOON_MS));
      const found = Object.entries(objectOf(info.changes)).flatMap(([name, change]) =>
        changeOf(mount + name, objectOf(change)),
      );
      changes = [...changes, ...found].sort((a, b) => b.time.localeCompare(a.time)).slice(0, MAX_SHOWN);
    }
    if (++parts === MAX_PARTS) break;
  }
  return { ending, changes };
}

function byEnd(a: ExpiringItem, b: ExpiringItem): number {
  return Date.parse(a.ends) - Date.parse(b.ends);
}

/** Omits the user's own changes. */
function changeOf(path: string, { time, by }: JsonObject): readonly Change[] {
  const { actor, client_id } = objectOf(by);
  const { entityId, name } = session.value ?? {};
  if (actor === undefined || (client_id === undefined ? actor === name : client_id === entityId)) return [];
  const tag = { text: agoText(textOf(time)), kind: "plain" } as const;
  return [{ time: textOf(time), item: { name: path, more: textOf(actor), to: `secrets/${path}`, tag } }];
}
