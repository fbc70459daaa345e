// Counts the records of a snapshot by the beginnings of their names, while the archive is read.
import { ContentReader } from "#storage/snapshot/content-reader.ts";
import type { ArchiveVisitor } from "#storage/snapshot/read-archive.ts";
import { CONTENT_NAME, recordSize } from "#storage/snapshot/state-content.ts";
import { EntryReader } from "#vault-import/reader/snapshot-entries.ts";

const ROWS_TO_READ = 100;

export interface RecordGroup {
  readonly name: string;
  count: number;
  /** With names and values. */
  bytes: number;
}

interface Wanted {
  /** Segments of a name that make a group; 0: all. */
  readonly depth: number;
  /** Beginning of the names that count. */
  readonly filter: string;
}

export class RecordGroups {
  readonly #wanted: Wanted;
  readonly #groups = new Map<string, RecordGroup>();
  #reader: EntryReader | ContentReader = new EntryReader();
  #fault: Error | undefined;

  constructor(wanted: Wanted) {
    this.#wanted = wanted;
  }

  readonly visitor: ArchiveVisitor = {
    meta: (text) => {
      // Archives of earlier releases have a form of their own.
      if (text.includes(`"${CONTENT_NAME}/`)) this.#reader = new ContentReader();
    },
    state: (part) => {
      if (this.#fault) return;
      try {
        for (const { key, value } of this.#reader.take(part)) this.#add(key, value);
      } catch (error) {
        // The checksums, which come last, tell whether the file is damaged.
        this.#fault = error as Error;
      }
    },
  };

  /** @throws ArchiveError when the state is not that of a cluster */
  end(): void {
    if (this.#fault) throw this.#fault;
    this.#reader.end();
  }

  sorted(): RecordGroup[] {
    return largestFirst(this.#groups);
  }

  #add(key: string, value: Uint8Array): void {
    const { depth, filter } = this.#wanted;
    if (!key.startsWith(filter)) return;
    const name = depth === 0 ? key : key.split("/", depth).join("/");
    const group = this.#groups.get(name) ?? { name, count: 0, bytes: 0 };
    group.count++;
    group.bytes += recordSize(key, value);
    this.#groups.set(name, group);
  }
}

/** By the first segment of their names where a table would be longer than anybody reads. */
export function condensed(groups: RecordGroup[]): RecordGroup[] {
  if (groups.length <= ROWS_TO_READ) return groups;
  const fewer = new Map<string, RecordGroup>();
  for (const { name, count, bytes } of groups) {
    const [first = ""] = name.split("/", 1);
    const group = fewer.get(first);
    fewer.set(first, {
      name: first,
      count: count + (group?.count ?? 0),
      bytes: bytes + (group?.bytes ?? 0),
    });
  }
  return largestFirst(fewer);
}

function largestFirst(groups: ReadonlyMap<string, RecordGroup>): RecordGroup[] {
  return [...groups.values()].sort((a, b) => b.count - a.count || (a.name < b.name ? -1 : 1));
}
