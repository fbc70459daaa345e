// Reads LevelDB's table files without LevelDB (its doc/table_format.md). Tables are never compressed.
import { hasChecksum, VarintReader } from "./table-bytes.ts";

const FOOTER_BYTES = 48;
const TRAILER_BYTES = 5;
const MAGIC = 0xdb4775248b80fb57n;

interface Block {
  readonly offset: number;
  readonly end: number;
}

/**
 * Returns the offset of the first damaged block. Each block is followed by a compression byte and a checksum,
 * and the footer locates the two index blocks.
 */
export function damagedBlock(table: Uint8Array): number | undefined {
  if (!hasFooter(table)) return Math.max(0, table.length - FOOTER_BYTES);
  for (const { offset, end } of blocksOf(table)) {
    const isInside = end + TRAILER_BYTES <= table.length - FOOTER_BYTES;
    if (!isInside || !hasChecksum(table, end + 1, [offset, end + 1])) return offset;
  }
  return undefined;
}

function hasFooter({ buffer, byteOffset, length }: Uint8Array): boolean {
  return length >= FOOTER_BYTES && new DataView(buffer, byteOffset).getBigUint64(length - 8, true) === MAGIC;
}

/** An index comes before the blocks that it lists: after a damaged one the check must stop. */
function* blocksOf(table: Uint8Array): Generator<Block> {
  const footer = new VarintReader(table, table.length - FOOTER_BYTES);
  for (const list of [blockAt(footer), blockAt(footer)]) {
    yield list;
    yield* listedIn(table.subarray(list.offset, list.end));
  }
}

function entriesIn(block: Uint8Array): VarintReader {
  const restarts = new DataView(block.buffer, block.byteOffset).getUint32(block.length - 4, true);
  return new VarintReader(block.subarray(0, block.length - 4 - 4 * restarts));
}

function* listedIn(list: Uint8Array): Generator<Block> {
  const entries = entriesIn(list);
  while (!entries.isAtEnd) {
    entries.integer(); // bytes that the key shares with the one before
    const keyBytes = entries.integer();
    entries.integer(); // length of the value, which is a block's location
    entries.skip(keyBytes);
    yield blockAt(entries);
  }
}

function blockAt(place: VarintReader): Block {
  const offset = place.integer();
  return { offset, end: offset + place.integer() };
}

export interface KeyVersion {
  /** One character per byte, so that keys compare as in LevelDB. */
  readonly key: string;
  /** Higher is newer. */
  readonly sequence: number;
}

/** The versions in an undamaged table, including deletions: by key, newest first. */
export function* versionsIn(table: Uint8Array): Generator<KeyVersion> {
  for (const [key] of recordsIn(table)) yield keyVersionOf(key);
}

/** The internal keys of an undamaged table, with values that share its memory. */
export function* recordsIn(table: Uint8Array): Generator<readonly [key: string, value: Uint8Array]> {
  const footer = new VarintReader(table, table.length - FOOTER_BYTES);
  blockAt(footer); // the index of filters
  const index = blockAt(footer);
  for (const { offset, end } of listedIn(table.subarray(index.offset, index.end))) {
    const entries = entriesIn(table.subarray(offset, end));
    for (let key = ""; !entries.isAtEnd;) {
      const [sharedBytes, ownBytes, valueBytes] = [entries.integer(), entries.integer(), entries.integer()];
      key = key.slice(0, sharedBytes) + entries.text(ownBytes);
      yield [key, entries.take(valueBytes)];
    }
  }
}

/** LevelDB appends kind(1) and sequence(7, little-endian) to each key. */
export function keyVersionOf(internalKey: string): KeyVersion {
  const end = internalKey.length - 8;
  let sequence = 0;
  for (let at = end + 7; at > end; at--) sequence = sequence * 256 + internalKey.charCodeAt(at);
  return { key: internalKey.slice(0, end), sequence };
}
