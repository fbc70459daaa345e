// Compares the entries of a Vault with those at an earlier time. Both are sorted by key, so one pass over
// each is enough, and unchanged entries are not decrypted.
import { compareKeys } from "#storage/kv-store.ts";
import type { EntryStore } from "./entry-store.ts";

export interface ChangedEntry {
  readonly key: string;
  /** Encrypted. For a deleted entry, its last value. */
  readonly value: Uint8Array;
  /** The Vault no longer has this entry. */
  readonly isGone: boolean;
}

type Entry = readonly [key: string, value: Uint8Array];

/** New, changed and deleted entries below `prefix`; pages may be empty. @param onRead gets the count read */
export async function* changedEntries(
  { now, before }: { readonly now: EntryStore; readonly before: EntryStore },
  prefix: string,
  onRead: (count: number) => void = () => {},
): AsyncGenerator<readonly ChangedEntry[]> {
  const present = new Walk(now.rawPages(prefix));
  const former = new Walk(before.rawPages(prefix));
  try {
    while ((await present.hasMore()) || (await former.hasMore())) {
      await former.hasMore();
      const startedAt = present.passed;
      yield compared(present, former);
      onRead(present.passed - startedAt);
    }
  } finally {
    await present.end();
    await former.end();
  }
}

/** Continues until either side needs its next page. */
function compared(present: Walk, former: Walk): ChangedEntry[] {
  const changed: ChangedEntry[] = [];
  while (present.isReady && former.isReady) {
    const { entry: now } = present;
    const { entry: before } = former;
    if (now && before && now[0] === before[0]) {
      if (Buffer.compare(now[1], before[1]) !== 0) changed.push(changeOf(now, false));
      present.pass();
      former.pass();
    } else if (now && (!before || isBefore(now, before))) {
      changed.push(changeOf(now, false));
      present.pass();
    } else if (before) {
      changed.push(changeOf(before, true));
      former.pass();
    } else break;
  }
  return changed;
}

function isBefore([one]: Entry, [other]: Entry): boolean {
  return compareKeys(one, other) < 0;
}

function changeOf([key, value]: Entry, isGone: boolean): ChangedEntry {
  return { key, value, isGone };
}

class Walk {
  passed = 0;
  readonly #pages: AsyncIterator<readonly Entry[]>;
  #page: readonly Entry[] = [];
  #at = 0;
  #isEnded = false;

  constructor(pages: AsyncIterable<readonly Entry[]>) {
    this.#pages = pages[Symbol.asyncIterator]();
  }

  get entry(): Entry | undefined {
    return this.#page[this.#at];
  }

  /** Whether `entry` is the next one, or there is none. */
  get isReady(): boolean {
    return this.#isEnded || this.#at < this.#page.length;
  }

  pass(): void {
    this.#at++;
    this.passed++;
  }

  async hasMore(): Promise<boolean> {
    while (!this.isReady) {
      const { value, done } = await this.#pages.next();
      this.#page = done ? [] : value;
      this.#at = 0;
      this.#isEnded = done === true;
    }
    return this.entry !== undefined;
  }

  async end(): Promise<void> {
    if (!this.#isEnded) await this.#pages.return?.();
  }
}
