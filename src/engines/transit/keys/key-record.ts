// The stored form of a key (docs/internals/storage-layout.md), with its newest versions: encryption reads
// only this record, from the thread's cache. Layout, big-endian: name(2+n) type(2+n) flags(2)
// autoRotateSeconds(8) keySize(4) minDecryption(4) minEncryption(4) minAvailable(4) latest(4) archived(4)
// backedUp(8+4) restored(8+4) versions.
import { ByteReader } from "#lib/base/byte-reader.ts";
import type { ByteWriter } from "#lib/base/byte-writer.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import { bytesCodec } from "#sdk/logical/record.ts";
import { findKeyType, typeId } from "../key-types/key-types.ts";
import type { KeySettings, KeyVersion } from "./key-settings.ts";
import type { KeyMoment, TransitKey } from "./transit-key.ts";

/** In the order of their bits, from the lowest. */
const FLAGS = [
  "derived",
  "convergent",
  "exportable",
  "allowPlaintextBackup",
  "deletionAllowed",
  "imported",
  "allowImportedRotation",
  "softDeleted",
] as const satisfies readonly (keyof KeySettings)[];

export const keyRecord = bytesCodec<TransitKey>("transit-key", 1, { encode: encodeKey, decode: decodeKey });

function encodeKey(out: ByteWriter, key: TransitKey): void {
  const { settings } = key;
  const flags = FLAGS.reduce((bits, flag, at) => bits | (settings[flag] ? 1 << at : 0), 0);
  out
    .text16(key.name)
    .text16(typeId(key.type))
    .u16(flags)
    .u64(settings.autoRotateSeconds)
    .u32(settings.keySize);
  out.u32(settings.minDecryption).u32(settings.minEncryption).u32(settings.minAvailable);
  out.u32(key.latest).u32(key.archived);
  for (const moment of [key.backedUp, key.restored]) out.u64(moment?.timeMs ?? 0).u32(moment?.version ?? 0);
  writeVersions(out, key.recent);
}

/** @throws Error for a type that only later versions of Coffer know */
function decodeKey(content: Uint8Array): TransitKey {
  const input = new ByteReader(content);
  const name = input.text16();
  const typeName = input.text16();
  const type = findKeyType(typeName);
  if (!type) throw new Error(`unknown type of transit key "${typeName}": upgrade this node`);
  const flags = input.u16();
  const settings: KeySettings = {
    ...readFlags(flags),
    autoRotateSeconds: input.u64(),
    keySize: input.u32(),
    minDecryption: input.u32(),
    minEncryption: input.u32(),
    minAvailable: input.u32(),
  };
  const latest = input.u32();
  const archived = input.u32();
  const backedUp = readMoment(input);
  const restored = readMoment(input);
  return { name, type, settings, latest, archived, backedUp, restored, recent: readVersions(input) };
}

function readFlags(bits: number): Pick<KeySettings, (typeof FLAGS)[number]> {
  const flags = FLAGS.map((flag, at) => [flag, (bits & (1 << at)) !== 0]);
  return Object.fromEntries(flags) as Pick<KeySettings, (typeof FLAGS)[number]>;
}

function readMoment(input: ByteReader): KeyMoment | undefined {
  const timeMs = input.u64();
  const version = input.u32();
  return version === 0 ? undefined : { timeMs, version };
}

export function writeVersions(out: ByteWriter, versions: readonly KeyVersion[]): void {
  out.u32(versions.length);
  for (const version of versions) {
    out.u32(version.number).u64(version.createdMs);
    for (const part of [version.hmacKey, version.secret, version.publicKey]) out.u16(part.length).raw(part);
    out.text32(version.certificateChain);
  }
}

export function readVersions(input: ByteReader): KeyVersion[] {
  const versions: KeyVersion[] = [];
  for (let left = input.u32(); left > 0; left--) {
    versions.push({
      number: input.u32(),
      createdMs: input.u64(),
      hmacKey: input.raw(input.u16()),
      secret: input.raw(input.u16()),
      publicKey: input.raw(input.u16()),
      certificateChain: utf8Text(input.raw(input.u32())),
    });
  }
  return versions;
}
