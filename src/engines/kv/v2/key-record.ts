// The stored form of a key (docs/internals/storage-layout.md). Layout, big-endian: flags(1) id(12) current(4)
// oldest(4) metadataVersion(4) maxVersions(4) deleteAfter(8) created(8) updated(8) infosFrom(4) infos(4+n)
// custom(4+n) newest(4+n) inline(4+n), then optionally earlierFrom(4) earlier(4+n) writersFrom(4)
// writers(4+n) deleters(n). `newest` is the newest version's response JSON, so that reads, which far
// outnumber writes, format no timestamps.
import { ByteReader } from "#lib/base/byte-reader.ts";
import type { ByteWriter } from "#lib/base/byte-writer.ts";
import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import { encodeJson } from "#lib/base/json/json-text.ts";
import { type JsonObject, MetadataJson, RawJson } from "#lib/base/json/raw-json.ts";
import { bytesCodec } from "#sdk/logical/record.ts";
import { describeVersion, ID_BYTES, NOTHING, type SecretKey } from "./secret-key.ts";
import { VersionInfos } from "./version-infos.ts";
import { VersionValues } from "./version-values.ts";

/** A read describes a version with a deletion time again, since the offset of log time can change. */
const AS_STORED = { wallOf: (logTimeMs: number): number => logTimeMs };

/** `undefined`: no version was written yet. */
function describeNewest(key: SecretKey): JsonObject | undefined {
  const { currentVersion, infos } = key;
  return currentVersion === 0
    ? undefined
    : describeVersion(key, currentVersion, infos.at(currentVersion), AS_STORED);
}
export interface StoredKey extends SecretKey {
  /** `describeNewest` as JSON text; empty when no version was written yet. */
  newest: RawJson;
}

const CAS_REQUIRED = 1;
const METADATA_CAS_REQUIRED = 2;
const HAS_INLINE = 4;
const HAS_BEEN_FULL = 8;

export const keyRecord = bytesCodec<StoredKey>("kv-key", 1, { encode: encodeKey, decode: decodeKey });

export function withNewest(key: SecretKey, described = describeNewest(key)): StoredKey {
  return { ...key, newest: described ? new MetadataJson(encodeJson(described)) : NOTHING };
}

function encodeKey(out: ByteWriter, key: StoredKey): void {
  const { settings, infos, inline, newest, earlier, writers, deleters } = key;
  const custom = settings.customMetadata?.bytes ?? EMPTY_BYTES;
  out.u8(flagsOf(key)).raw(key.id).u32(key.currentVersion).u32(key.oldestVersion).u32(key.metadataVersion);
  out.u32(settings.maxVersions).u64(settings.deleteAfterSeconds).u64(key.createdMs).u64(key.updatedMs);
  out.u32(infos.from);
  for (const part of [infos.bytes, custom, newest.bytes, inline ?? EMPTY_BYTES])
    out.u32(part.length).raw(part);
  const more = writers.bytes.length + deleters.bytes.length;
  if (earlier.bytes.length + more > 0) encodeValues(out, earlier);
  if (more > 0) encodeValues(out, writers);
  out.raw(deleters.bytes);
}

function encodeValues(out: ByteWriter, { from, bytes }: VersionValues): void {
  out.u32(from).u32(bytes.length).raw(bytes);
}

function decodeValues(input: ByteReader): VersionValues {
  return input.remaining > 0 ? new VersionValues(input.u32(), input.raw(input.u32())) : VersionValues.none;
}

function flagsOf({ settings, inline, hasBeenFull }: SecretKey): number {
  return (
    (settings.casRequired ? CAS_REQUIRED : 0) |
    (settings.metadataCasRequired ? METADATA_CAS_REQUIRED : 0) |
    (inline ? HAS_INLINE : 0) |
    (hasBeenFull ? HAS_BEEN_FULL : 0)
  );
}

function decodeKey(content: Uint8Array): StoredKey {
  const input = new ByteReader(content);
  const flags = input.u8();
  const id = input.raw(ID_BYTES);
  const currentVersion = input.u32();
  const oldestVersion = input.u32();
  const metadataVersion = input.u32();
  const maxVersions = input.u32();
  const deleteAfterSeconds = input.u64();
  const createdMs = input.u64();
  const updatedMs = input.u64();
  const infos = new VersionInfos(input.u32(), input.raw(input.u32()));
  const custom = input.raw(input.u32());
  const newest = new MetadataJson(input.raw(input.u32()));
  const inline = input.raw(input.u32());
  return {
    id,
    settings: {
      maxVersions,
      casRequired: (flags & CAS_REQUIRED) !== 0,
      deleteAfterSeconds,
      metadataCasRequired: (flags & METADATA_CAS_REQUIRED) !== 0,
      customMetadata: custom.length === 0 ? undefined : new RawJson(custom),
    },
    metadataVersion,
    createdMs,
    updatedMs,
    currentVersion,
    oldestVersion,
    // Keys from early releases lack this flag, but an oldest version above 1 implies it.
    hasBeenFull: (flags & HAS_BEEN_FULL) !== 0 || oldestVersion > 1,
    infos,
    inline: (flags & HAS_INLINE) === 0 ? undefined : inline,
    newest,
    earlier: decodeValues(input),
    writers: decodeValues(input),
    deleters: input.remaining > 0 ? new RawJson(input.raw(input.remaining)) : NOTHING,
  };
}
