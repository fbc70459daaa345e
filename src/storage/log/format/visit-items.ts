import { LogDamageError, LogFormatError } from "../log-errors.ts";
import { ENTRY_KINDS, ITEM, ITEM_HEADER_BYTES, type ItemVisitor } from "./items.ts";
import { RECORD_HEADER_BYTES, recordCounts } from "./record.ts";
import { readU64 } from "./u64.ts";

/** Where a record was read, for error messages. */
export interface RecordLocation {
  readonly file: string;
  readonly offset: number;
}

/** @throws LogFormatError for an item kind from a newer version, LogDamageError for inconsistent items */
export function visitItems(record: Uint8Array, place: RecordLocation, visitor: ItemVisitor): void {
  const view = new DataView(record.buffer, record.byteOffset, record.byteLength);
  let at = RECORD_HEADER_BYTES;
  for (let left = recordCounts(record).items; left > 0; left--) {
    const length =
      at + ITEM_HEADER_BYTES <= record.length ? view.getUint32(at + 4) : Number.POSITIVE_INFINITY;
    const end = at + ITEM_HEADER_BYTES + length;
    if (end > record.length)
      throw new LogDamageError(place.file, place.offset, "the record's items do not fit it");
    visitItem({ record, view, place, at, end }, visitor);
    at = end;
  }
}

type ItemReader = (item: Item, visitor: ItemVisitor) => void;

const READERS: Readonly<Record<number, ItemReader>> = {
  [ITEM.start]: visitStart,
  [ITEM.install]: (item, visitor) => visitor.onInstall(mark(item)),
  [ITEM.hardState]: (item, visitor) =>
    visitor.onHardState({ term: field(item, 0), vote: field(item, 1), commit: field(item, 2) }),
  [ITEM.truncate]: (item, visitor) => visitor.onTruncate(field(item, 0)),
  [ITEM.entry]: visitEntry,
  [ITEM.snapshot]: (item, visitor) => visitor.onSnapshot(mark(item)),
  [ITEM.checkpoint]: (item, visitor) => visitor.onCheckpoint(field(item, 0)),
  [ITEM.compact]: (item, visitor) => visitor.onCompact(field(item, 0), field(item, 1)),
};

function visitItem(item: Item, visitor: ItemVisitor): void {
  const kind = item.view.getUint8(item.at);
  const read = READERS[kind];
  if (read === undefined) throw unknownKind(item, "item kind", kind);
  read(item, visitor);
}

function unknownKind({ place }: Item, what: string, kind: number): LogFormatError {
  return LogFormatError.unknownVersion(`${place.file} at offset ${place.offset}`, what, kind);
}

function visitEntry(item: Item, visitor: ItemVisitor): void {
  const code = item.view.getUint8(item.at + 1);
  const kind = ENTRY_KINDS[code];
  if (kind === undefined) throw unknownKind(item, "entry kind", code);
  const dataOffset = item.at + ITEM_HEADER_BYTES + 16;
  const dataBytes = item.end - dataOffset;
  visitor.onEntry({ index: field(item, 0), term: field(item, 1), kind, dataOffset, dataBytes });
}

function visitStart(item: Item, visitor: ItemVisitor): void {
  visitor.onStart({
    last: { index: field(item, 0), term: field(item, 1) },
    compacted: { index: field(item, 2), term: field(item, 3) },
    checkpoint: field(item, 4),
    hardState: { term: field(item, 5), vote: field(item, 6), commit: field(item, 7) },
  });
}

interface Item {
  record: Uint8Array;
  view: DataView;
  place: RecordLocation;
  at: number;
  end: number;
}

function mark(item: Item): { index: number; term: number; data: Uint8Array } {
  const data = item.record.subarray(item.at + ITEM_HEADER_BYTES + 16, item.end);
  return { index: field(item, 0), term: field(item, 1), data };
}

/** The n-th integer of an item's body. */
function field(item: Item, position: number): number {
  const offset = item.at + ITEM_HEADER_BYTES + 8 * position;
  if (offset + 8 > item.end)
    throw new LogDamageError(item.place.file, item.place.offset, "an item is too short");
  return readU64(item.view, offset);
}
