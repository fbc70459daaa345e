// Archives of Coffer's form, whole or damaged on purpose.
import { gzipSync } from "node:zlib";
import { concatBytes, encodeHex, utf8 } from "#lib/base/bytes.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import { encodeMeta } from "#storage/snapshot/archive-format.ts";
import { encodeSums } from "#storage/snapshot/archive-sums.ts";
import {
  encodeContentEnd,
  encodeContentHeader,
  encodeContentRecords,
} from "#storage/snapshot/state-content.ts";
import type { RawRecord } from "#storage/state/applied-state.ts";
import { encodeStored } from "#storage/state/stored-value.ts";

export type ArchiveFile = readonly [name: string, content: Uint8Array];

export function storedRecord(key: string, value: Uint8Array): RawRecord {
  return [key, encodeStored(1, new Uint8Array(16), value)];
}

export function contentOf(records: readonly RawRecord[], count = records.length): Uint8Array {
  return concatBytes(encodeContentHeader(1000), encodeContentRecords(records), encodeContentEnd(count));
}

/** The four files of a whole archive around this state. */
export function filesAround(state: Uint8Array): [ArchiveFile, ArchiveFile, ArchiveFile, ArchiveFile] {
  const stateBytes = state.length;
  const meta = utf8(encodeMeta({ id: "coffer-3-42", index: 42, term: 3, stateBytes, createdMs: 0 }));
  const sums = encodeSums(
    new Map([
      ["meta.json", encodeHex(sha256(meta))],
      ["state.bin", encodeHex(sha256(state))],
    ]),
  );
  return [
    ["meta.json", meta],
    ["state.bin", state],
    ["SHA256SUMS", utf8(sums)],
    ["SHA256SUMS.sealed", utf8("of nobody\n")],
  ];
}

/** A ustar header. @param type "0" is a regular file */
export function tarHeader(name: string, size: number, type = "0"): Uint8Array {
  const header = Buffer.alloc(512);
  header.write(name);
  header.write(size.toString(8).padStart(11, "0"), 124);
  header.write(`        ${type}`, 148);
  header.write("ustar\x0000", 257);
  header.write(
    `${header
      .reduce((sum, byte) => sum + byte, 0)
      .toString(8)
      .padStart(6, "0")}\0`,
    148,
  );
  return header;
}

export function tarOf(files: readonly ArchiveFile[], end = new Uint8Array(1024)): Uint8Array {
  const entries = files.flatMap(([name, content]) => [
    tarHeader(name, content.length),
    content,
    new Uint8Array((512 - (content.length % 512)) % 512),
  ]);
  return concatBytes(...entries, end);
}

export function archiveOf(files: readonly ArchiveFile[]): Uint8Array {
  return new Uint8Array(gzipSync(tarOf(files)));
}

/** In chunks, as a connection brings it. */
export async function* inChunks(bytes: Uint8Array, length = 1000): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += length) yield bytes.subarray(at, at + length);
}
