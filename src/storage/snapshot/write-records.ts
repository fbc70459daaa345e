// Writes the records of an archive into an empty store, to be read there.
import type { StateStore } from "../state/applied-state.ts";
import { elementOf, encodeStored } from "../state/stored-value.ts";
import { ContentReader, type ContentRecord } from "./content-reader.ts";
import { type ArchiveVisitor, readArchive } from "./read-archive.ts";

export interface WrittenArchive extends Pick<ArchiveVisitor, "meta"> {
  /**
   * Selects the records to write; default: all. May throw to reject the archive.
   * @param bytes of the state that were read so far
   */
  select?(records: readonly ContentRecord[], bytes: number): readonly ContentRecord[];
}

const VERSION = 1;

/** The record in the format of the store. */
export function asStored({ key, value }: ContentRecord): ContentRecord {
  return { key, value: encodeStored(VERSION, elementOf(key, VERSION, value), value) };
}

/** @throws ArchiveError, and errors of the store and of `written` */
export async function writeRecords(
  archive: AsyncIterable<Uint8Array>,
  store: Pick<StateStore, "write">,
  { meta, select = (records) => records }: WrittenArchive = {},
): Promise<void> {
  const content = new ContentReader();
  let bytes = 0;
  await readArchive(archive, {
    ...(meta && { meta }),
    state: async (part) => {
      bytes += part.length;
      await store.write(select(content.take(part), bytes).map(asStored));
    },
  });
  content.end();
}
