// Upcoming expirations and recent changes by other users. This scans all secrets, so the result is cached.
import { type JsonObject, objectOf, textOf } from "../../api/json.ts";
import { session } from "../../api/session.ts";
import { namespace } from "../../state/namespace.ts";
import { t } from "../../texts/texts.ts";
import {
  datedIn,
  type ExpiringItem,
  expiringCertificates,
  partsOfSecrets,
} from "../cluster/expiring-items.ts";

export interface Change {
  readonly path: string;
  readonly changed: string;
  readonly author: string;
}

export interface Recent {
  /** Earliest first, including those that have expired. */
  readonly ending: readonly ExpiringItem[];
  /** Newest first. */
  readonly changes: readonly Change[];
  /** False: there are more secrets than were read. */
  readonly isWhole: boolean;
}

const DAY_MS = 86_400_000;
const SOON_MS = 30 * DAY_MS;
const RECENT_MS = 7 * DAY_MS;
const FRESH_MS = 300_000;
/** Each part has a few thousand secrets. The "Expiry and rotation" screen covers all of them. */
const MAX_PARTS = 10;

let known: { readonly of: string; readonly atMs: number; readonly lately: Recent } | undefined;

export async function readRecent(signal: AbortSignal): Promise<Recent> {
  const of = `${namespace.value} ${session.value?.token}`;
  if (known?.of === of && performance.now() - known.atMs < FRESH_MS) return known.lately;
  const certificates = expiringCertificates(signal).catch(() => []);
  const secrets = await readSecrets(signal);
  const lately = { ...secrets, ending: [...(await certificates), ...secrets.ending].sort(byEnd) };
  known = { of, atMs: performance.now(), lately };
  return lately;
}

async function readSecrets(signal: AbortSignal): Promise<Recent> {
  const ending = new Map<string, ExpiringItem>();
  const add = (mount: string, info: JsonObject): void => {
    for (const item of datedIn(mount, info))
      if (Date.parse(item.ends) - Date.now() < SOON_MS) ending.set(item.name, item);
  };
  // The index finds `expires_at` even in secrets that the limited scan does not reach.
  let indexParts = 0;
  for await (const { mounts } of partsOfSecrets(signal, { expiring: "true" })) {
    for (const [mount, info] of mounts) add(mount, info);
    if (++indexParts === MAX_PARTS) break;
  }
  const changes: Change[] = [];
  let [parts, isWhole] = [0, false];
  const query = { changed_since: new Date(Date.now() - RECENT_MS).toISOString() };
  for await (const { mounts, isLast } of partsOfSecrets(signal, query)) {
    for (const [mount, info] of mounts) {
      add(mount, info);
      for (const [name, change] of Object.entries(objectOf(info.changes)))
        changes.push(...changeOf(mount + name, objectOf(change)));
    }
    isWhole = isLast;
    if (++parts === MAX_PARTS) break;
  }
  changes.sort((a, b) => Date.parse(b.changed) - Date.parse(a.changed));
  return { ending: [...ending.values()], changes, isWhole };
}

function byEnd(a: ExpiringItem, b: ExpiringItem): number {
  return Date.parse(a.ends) - Date.parse(b.ends);
}

/** Omits the user's own changes. A metadata change or a destroy has no author, so it may be anyone's. */
function changeOf(path: string, { time, by }: JsonObject): readonly Change[] {
  const { actor, client_id } = objectOf(by);
  const { entityId, name } = session.value ?? {};
  if (actor === undefined) return [{ path, changed: textOf(time), author: t.unknownUser }];
  if (client_id === undefined ? actor === name : client_id === entityId) return [];
  return [{ path, changed: textOf(time), author: textOf(actor) }];
}
