// Stores a CRL's serial numbers. Public CAs revoke a million certificates, so they are split into
// content-addressed parts: a login reads one part, and an update writes only those that changed.

import { crc32c } from "node:zlib";
import { ByteWriter } from "#lib/base/byte-writer.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import { mapInSlices } from "#sdk/framework/time-slices.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { bytesRecord } from "#sdk/logical/record.ts";
import type { MountViews, ReadStorageView } from "#sdk/logical/storage-view.ts";

/** Concatenated numbers, zero-padded to the same length. */
const partRecord = bytesRecord("cert-revoked-serials", 1);
interface Serials {
  serials(): Iterable<Uint8Array>;
}

const PART_BYTES = 64 * 1024;
/** Parts per log entry, which is limited to 1 MiB by default. */
const PARTS_AT_ONCE = 8;
/** One long serial number pads all others. A CRL of 128 MiB with 20-byte numbers needs about 66 MiB. */
const MAX_TOTAL_MIB = 80;
/** Only repeated or crafted serial numbers fill one part this far. */
const MAX_PART_MIB = 1;
/** The thread yields after this many numbers. */
const NUMBERS_AT_ONCE = 10_000;

export interface SerialParts {
  /** Bytes of each number. */
  readonly width: number;
  readonly parts: readonly string[];
}

export interface SplitSerials extends SerialParts {
  readonly contents: readonly Uint8Array[];
}

/** @throws RangeError when an entry is damaged, VaultError invalid_request above a limit */
export async function splitSerials(lists: readonly Serials[]): Promise<SplitSerials> {
  let [count, width] = [0, 1];
  await forEach(lists, (serial) => {
    count++;
    width = Math.max(width, serial.length);
    if (count * width > MAX_TOTAL_MIB * 2 ** 20)
      throwInvalid(`the CRL's entries times its longest serial number exceed ${MAX_TOTAL_MIB} MiB`);
  });
  // The part count is a power of two: otherwise each change of it would move all serial numbers.
  const most = Math.max(1, (count * width) / PART_BYTES);
  const writers = Array.from({ length: 2 ** Math.ceil(Math.log2(most)) }, () => new ByteWriter());
  await forEach(lists, (serial) => {
    const writer = writers[partOf(serial, writers.length)] as ByteWriter;
    if (writer.raw(new Uint8Array(width - serial.length)).raw(serial).length > MAX_PART_MIB * 2 ** 20)
      throwInvalid(`the CRL has more than ${MAX_PART_MIB} MiB of repeated serial numbers`);
  });
  const contents = await mapInSlices(writers, (writer) => writer.finish());
  return {
    width,
    contents,
    parts: await mapInSlices(contents, (content, at) => `${at}-${sha256(content).toHex().slice(0, 24)}`),
  };
}

async function forEach(lists: readonly Serials[], visit: (serial: Uint8Array) => void): Promise<void> {
  let count = 0;
  for (const list of lists) {
    for (const serial of list.serials()) {
      visit(serial);
      if (++count % NUMBERS_AT_ONCE === 0) await new Promise((resolve) => setImmediate(resolve));
    }
  }
}

function partOf(serial: Uint8Array, count: number): number {
  return crc32c(serial) % count;
}

/** Stores new parts, and removes those of the list's earlier form. `folder` ends in a slash. */
export async function storeParts(
  commitPart: MountContext["commitPart"],
  { storage }: MountViews,
  folder: string,
  { parts, contents }: SplitSerials,
): Promise<void> {
  const before = await storage.list(folder);
  const isNew = (part: string) => !before.includes(part);
  const added = parts.flatMap((part, at) =>
    isNew(part) ? [{ key: folder + part, content: contents[at] as Uint8Array }] : [],
  );
  const last = added.splice(-PARTS_AT_ONCE);
  for (let at = 0; at < added.length; at += PARTS_AT_ONCE) {
    const some = added.slice(at, at + PARTS_AT_ONCE);
    await commitPart((views) => {
      for (const { key, content } of some) views.storage.write(partRecord, key, content);
    });
  }
  for (const { key, content } of last) storage.write(partRecord, key, content);
  const written = new Set(last.map(({ key }) => key));
  for (const part of parts) {
    // A concurrent request may store the same CRL.
    if (!written.has(folder + part) && !storage.has(folder + part))
      throw new VaultError("not_executed", "not executed: the list is changed by another request");
  }
  for (const part of before) if (!parts.includes(part)) storage.delete(folder + part);
}

/** @param serial without leading zeros. @returns whether the number is among those below `folder` */
export function hasSerial(
  storage: ReadStorageView,
  folder: string,
  { serial, table: { width, parts } }: { serial: Uint8Array; table: SerialParts },
): boolean {
  if (serial.length > width) return false;
  const content = readPart(storage, folder + parts[partOf(serial, parts.length)]);
  const wanted = Buffer.concat([new Uint8Array(width - serial.length), serial]);
  for (let at = content.indexOf(wanted); at >= 0; at = content.indexOf(wanted, at + 1)) {
    if (at % width === 0) return true;
  }
  return false;
}

export function* serialsIn(
  storage: ReadStorageView,
  folder: string,
  { width, parts }: SerialParts,
): Generator<Uint8Array> {
  for (const part of parts) {
    const content = readPart(storage, folder + part);
    for (let at = 0; at < content.length; at += width) yield content.subarray(at, at + width);
  }
}

/** Fails closed if a part is missing. */
function readPart(storage: ReadStorageView, key: string): Buffer {
  const content = storage.read(partRecord, key);
  if (!content) throw new VaultError("internal", "part of a CRL is missing: write the CRL again");
  return Buffer.from(content.buffer, content.byteOffset, content.length);
}
