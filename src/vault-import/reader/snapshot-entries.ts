// The entries in `state.bin` of a Vault's raft snapshot: each a length, then a message of key and value.
import protobuf from "protobufjs/minimal.js";
import { EMPTY_BYTES, utf8Text } from "#lib/base/bytes.ts";
import { ArchiveError } from "#storage/storage-errors.ts";

export interface VaultEntry {
  readonly key: string;
  readonly value: Uint8Array;
}

/** Vault's default limit for an entry is 1 MiB; operators can raise it. */
const MAX_ENTRY_BYTES = 128 * 1024 * 1024;

/** Takes the content in parts of any size. */
export class EntryReader {
  #parts: Uint8Array[] = [];
  #held = 0;
  /** Bytes that must have arrived before the next entry is whole. */
  #needed = 1;

  /** Whole entries, which share memory with `part`. @throws ArchiveError */
  take(part: Uint8Array): VaultEntry[] {
    this.#parts.push(part);
    this.#held += part.length;
    if (this.#held < this.#needed) return [];
    const bytes = this.#parts.length === 1 ? part : Buffer.concat(this.#parts);
    const entries: VaultEntry[] = [];
    let at = 0;
    for (;;) {
      const size = lengthAt(bytes, at);
      const end = size === undefined ? bytes.length + 1 : size.next + size.length;
      if (size === undefined || end > bytes.length) {
        this.#needed = end - at;
        break;
      }
      entries.push(entryOf(bytes.subarray(size.next, end)));
      at = end;
    }
    this.#parts = [bytes.subarray(at)];
    this.#held = bytes.length - at;
    return entries;
  }

  /** @throws ArchiveError when the content ends inside of an entry */
  end(): void {
    if (this.#held > 0) throw new ArchiveError("state.bin ends in the middle of an entry");
  }
}

function entryOf(bytes: Uint8Array): VaultEntry {
  try {
    return readEntry(protobuf.Reader.create(bytes));
  } catch {
    throw new ArchiveError("state.bin contains data that is not a Vault entry");
  }
}

/** A faster equivalent of `Message`, since there may be millions of entries. */
function readEntry(reader: protobuf.Reader): VaultEntry {
  let [key, value] = [EMPTY_BYTES, EMPTY_BYTES];
  while (reader.pos < reader.len) {
    const tag = reader.uint32();
    if (tag >>> 3 === 1) key = reader.bytes();
    else if (tag >>> 3 === 2) value = reader.bytes();
    else reader.skipType(tag & 7);
  }
  return { key: utf8Text(key), value };
}

/** `undefined`: more bytes are needed. */
function lengthAt(bytes: Uint8Array, start: number): { length: number; next: number } | undefined {
  let length = 0;
  for (let at = start; at < bytes.length; at++) {
    const byte = bytes[at] ?? 0;
    length += (byte & 127) * 2 ** (7 * (at - start));
    if (length > MAX_ENTRY_BYTES) throw new ArchiveError("state.bin contains data that is not a Vault entry");
    if (byte < 128) return { length, next: at + 1 };
  }
  return undefined;
}
