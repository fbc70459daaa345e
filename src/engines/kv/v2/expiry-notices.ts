// What the expiry index is for: the next expiration of a mount, and the periodic task that sends events and
// adds the secrets that an earlier release wrote.
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { fittingStep } from "#sdk/framework/list-names.ts";
import type { TaskViews } from "#sdk/logical/engine.ts";
import type { MountViews, ReadStorageView } from "#sdk/logical/storage-view.ts";
import {
  addEntry,
  deleteEntry,
  EXPIRY_INDEX,
  type ExpiryEntry,
  entryAt,
  expirySeconds,
  firstEntries,
  isIndexed,
  isRetired,
  STAGES,
  type Stage,
  writeEntry,
} from "./expiry-index.ts";
import type { KvMount } from "./mount-settings.ts";
import { keyPath, readKey } from "./stored-keys.ts";

interface ReadViews {
  readonly storage: ReadStorageView;
  /** Log time. */
  readonly nowMs: number;
}

const NOTICE_SECONDS = 30 * 86_400;
const ENTRIES_A_STEP = 64;
const SECRETS_A_STEP = 250;
/** Spreads the check of a large mount over many rounds. */
const STEPS_A_ROUND = 40;

function noticedSeconds({ storage, nowMs }: ReadViews, path: string): number | undefined {
  const key = readKey(storage, path);
  return key && !isRetired(key, nowMs) ? expirySeconds(key) : undefined;
}

function isCurrent(views: ReadViews, { path, seconds }: ExpiryEntry): boolean {
  return noticedSeconds(views, path) === seconds;
}

/** The secret of an index entry; `undefined`: the entry is stale. */
export function expiringSecretAt(views: ReadViews, name: string): string | undefined {
  const entry = entryAt(views.storage, name);
  return entry && isCurrent(views, entry) ? entry.path : undefined;
}

async function hasEntries({ storage }: ReadViews): Promise<boolean> {
  return (await storage.scan(EXPIRY_INDEX, { after: "", limit: 1 })).length > 0;
}

/** The earliest `expires_at` as Unix time, which may be in the past; `undefined`: there is none. */
export async function nextExpirySeconds(views: ReadViews): Promise<number | undefined> {
  if (!(await hasEntries(views))) return undefined;
  const times: number[] = [];
  for (const stage of STAGES) {
    const entries = await firstEntries(views.storage, stage, ENTRIES_A_STEP);
    // After a page of stale entries, an early alert is better than none. The task soon deletes them.
    const first = entries.find((entry) => isCurrent(views, entry)) ?? entries[ENTRIES_A_STEP - 1];
    if (first) times.push(first.seconds);
  }
  return times.length > 0 ? Math.min(...times) : undefined;
}

/** What the next step does. It is passed on as JSON, so it takes effect only if this step commits. */
type Progress =
  | { readonly phase: "check"; readonly after: string; readonly steps: number; readonly missing: Missing }
  | { readonly phase: "notify"; readonly isChecked: boolean };
type Missing = readonly (readonly [path: string, seconds: number])[];

/**
 * Any earlier leader, or a restored snapshot, may be of a release without the index. So each leader checks
 * every secret of a mount once, and stores nothing unless an entry is missing.
 */
export async function expiryStep(mount: KvMount, views: TaskViews, given: string | undefined) {
  const { memory } = views;
  const first: Progress = memory.has("isChecked")
    ? { phase: "notify", isChecked: true }
    : { phase: "check", after: memory.get("after") ?? "", steps: 0, missing: [] };
  const progress: Progress = given === undefined ? first : JSON.parse(given);
  if (progress.phase === "notify") {
    if (progress.isChecked) memory.set("isChecked", "");
    return (await notifySome(views, mount.wallMs() / 1000)) ? JSON.stringify(progress) : undefined;
  }
  if (progress.missing.length > 0) {
    // A separate step, so that writes of the checked secrets cause no conflict.
    const added = fittingStep(progress.missing, ([path]) => path);
    for (const [path, seconds] of added) addEntry(views.storage, path, seconds);
    return JSON.stringify({ ...progress, missing: progress.missing.slice(added.length) });
  }
  memory.set("after", progress.after);
  return JSON.stringify(await checkSome(views, progress.after, progress.steps));
}

async function checkSome(views: MountViews, after: string, steps: number): Promise<Progress> {
  if (steps === STEPS_A_ROUND) return { phase: "notify", isChecked: false };
  const paths = await views.storage.scan(keyPath(""), { after, limit: SECRETS_A_STEP });
  const last = paths.at(-1);
  if (last === undefined) return { phase: "notify", isChecked: true };
  const missing = paths.flatMap((path) => {
    const seconds = noticedSeconds(views, path);
    return seconds === undefined || isIndexed(views.storage, path, seconds) ? [] : [[path, seconds] as const];
  });
  return { phase: "check", after: last, steps: steps + 1, missing };
}

/** Sends the events that are due and deletes stale entries. @returns whether anything changed */
async function notifySome(views: TaskViews, nowSeconds: number): Promise<boolean> {
  if (!(await hasEntries(views))) return false;
  for (const stage of STAGES) {
    let hasChanged = false;
    const entries = await firstEntries(views.storage, stage, ENTRIES_A_STEP);
    for (const entry of fittingStep(entries, ({ path }) => path)) {
      if (!advance(views, entry, stageAt(entry.seconds - nowSeconds))) break;
      hasChanged = true;
    }
    if (hasChanged) return true;
  }
  return false;
}

function stageAt(leftSeconds: number): Stage {
  if (leftSeconds <= 0) return "expired";
  return leftSeconds <= NOTICE_SECONDS ? "expiring" : "pending";
}

/** @returns false if the entry stays, and with it all later ones of its stage */
function advance(views: TaskViews, entry: ExpiryEntry, due: Stage): boolean {
  const isStale = !isCurrent(views, entry);
  if (!isStale && due === entry.stage) return false;
  deleteEntry(views.storage, entry);
  if (isStale) return true;
  writeEntry(views.storage, { ...entry, stage: due });
  // An entry moves back without an event after a wrong clock is corrected, so the real event is still sent.
  if (STAGES.indexOf(due) > STAGES.indexOf(entry.stage)) return true;
  const metadata = { expires_at: formatRfc3339(entry.seconds * 1000) };
  views.emitEvent(`kv-v2/${due}`, { dataPath: `metadata/${entry.path}`, isModified: false, metadata });
  return true;
}
