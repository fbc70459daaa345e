// The user's pinned and recent secrets. Names can be confidential, so they are stored in the cluster, not in
// the browser. Tokens without an entity, such as root, keep them only until the next page load.
import { send } from "../api/client.ts";
import { textsOf } from "../api/json.ts";
import { dataAt } from "../api/read.ts";
import { session } from "../api/session.ts";
import { Store } from "./store.ts";

interface Bookmarks {
  /** Mounts with the paths of secrets in them, such as `secret/shop/mail`. */
  readonly pinned: readonly string[];
  /** Newest first. */
  readonly recent: readonly string[];
}

const PATH = "sys/internal/ui/bookmarks";
const NONE: Bookmarks = { pinned: [], recent: [] };
const MAX_RECENT = 12;
/** Batches quick successive visits into one write. */
const PAUSE_MS = 2000;

/** `undefined` until they are loaded. */
export const bookmarks = new Store<Bookmarks | undefined>(undefined);

let loading: Promise<void> | undefined;
/** Whether the cluster stores them. Bookmarks that could not be read must not be overwritten. */
let isKept = false;
let writing: ReturnType<typeof setTimeout> | undefined;

export function canPin(): boolean {
  return isKept;
}

/** Loads them once. Never rejects. */
export function loadBookmarks(): Promise<void> {
  loading ??= load();
  return loading;
}

async function load(): Promise<void> {
  try {
    if (session.value?.entityId) {
      const kept = await read();
      isKept = true;
      return bookmarks.set(kept);
    }
  } catch {
    // The web UI works without them.
  }
  bookmarks.set(NONE);
}

async function read(): Promise<Bookmarks> {
  const data = await dataAt(PATH);
  return { pinned: textsOf(data.pinned), recent: textsOf(data.recent) };
}

async function write(body: Partial<Bookmarks>): Promise<void> {
  await send({ method: "POST", path: PATH, body, isQuiet: true, isRepeatable: true });
}

/** @param isThere false for a secret that was deleted meanwhile */
export async function recordVisit(path: string, isThere: boolean): Promise<void> {
  await loadBookmarks();
  const { pinned, recent } = bookmarks.value ?? NONE;
  const others = recent.filter((one) => one !== path);
  const now = isThere ? [path, ...others].slice(0, MAX_RECENT) : others;
  if (now.join() === recent.join()) return;
  bookmarks.set({ pinned, recent: now });
  clearTimeout(writing);
  if (isKept) writing = setTimeout(() => void write({ recent: now }).catch(() => {}), PAUSE_MS);
}

/** Pins or unpins the secret, keeping pins from other tabs. */
export async function togglePin(path: string): Promise<void> {
  const { pinned } = await read();
  const { pinned: shown, recent } = bookmarks.value ?? NONE;
  const others = pinned.filter((one) => one !== path);
  const now = shown.includes(path) ? others : [...others, path];
  await write({ pinned: now });
  bookmarks.set({ pinned: now, recent });
}
