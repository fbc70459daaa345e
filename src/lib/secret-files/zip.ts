// Reads single files of a ZIP archive, with the decompression built into browsers and Node.
import { checkLimit, LIMITS } from "./limits.ts";
import { UnreadableFile } from "./secret-file.ts";

const END_OF_ARCHIVE = 0x06054b50;
const ENTRY = 0x02014b50;
const END_BYTES = 22;
const ENTRY_BYTES = 46;
const HEADER_BYTES = 30;
const STORED = 0;
const ENCRYPTED_FLAG = 1;
/** Replaces a size or offset whose value is in a ZIP64 record. */
const IN_ZIP64 = 0xffffffff;
const SLICE_BYTES = 16 * 1024;

export function isZip(bytes: Uint8Array): boolean {
  return bytes[0] === 0x50 && bytes[1] === 0x4b && bytes[2] === 3 && bytes[3] === 4;
}

interface Member {
  readonly method: number;
  readonly isEncrypted: boolean;
  readonly checksum: number;
  readonly at: number;
  readonly bytes: number;
}

/** @returns the members by their names, from the directory at the end */
function membersOf(archive: DataView): ReadonlyMap<string, Member> {
  let end = archive.byteLength - END_BYTES;
  while (end >= 0 && archive.getUint32(end, true) !== END_OF_ARCHIVE) end--;
  if (end < 0) throw new UnreadableFile("not valid");
  const members = new Map<string, Member>();
  let at = archive.getUint32(end + 16, true);
  rejectZip64(at);
  while (at + ENTRY_BYTES <= end && archive.getUint32(at, true) === ENTRY) {
    const [name, extra, comment] = [28, 30, 32].map((field) => archive.getUint16(at + field, true)) as [
      number,
      number,
      number,
    ];
    if (at + ENTRY_BYTES + name > end) throw new UnreadableFile("not valid");
    const text = new TextDecoder().decode(
      new Uint8Array(archive.buffer, archive.byteOffset + at + ENTRY_BYTES, name),
    );
    members.set(text, {
      method: archive.getUint16(at + 10, true),
      isEncrypted: (archive.getUint16(at + 8, true) & ENCRYPTED_FLAG) !== 0,
      checksum: archive.getUint32(at + 16, true),
      bytes: archive.getUint32(at + 20, true),
      at: archive.getUint32(at + 42, true),
    });
    at += ENTRY_BYTES + name + extra + comment;
  }
  return members;
}

function rejectZip64(...fields: readonly number[]): void {
  if (fields.includes(IN_ZIP64)) throw new UnreadableFile("not valid", "ZIP64 is not supported");
}

/** @returns the first of these members that is there, or else the names of all */
export async function unzip(
  bytes: Uint8Array<ArrayBuffer>,
  wanted: readonly string[],
): Promise<{ readonly name?: string; readonly content?: Uint8Array; readonly names: readonly string[] }> {
  const archive = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const members = membersOf(archive);
  const names = [...members.keys()];
  const name = wanted.find((one) => members.has(one));
  const member = members.get(name ?? "");
  if (name === undefined || !member) return { names };
  if (member.isEncrypted) throw new UnreadableFile("not valid", "password-protected ZIP is not supported");
  rejectZip64(member.at, member.bytes);
  if (member.at + HEADER_BYTES > bytes.length) throw new UnreadableFile("not valid");
  const start =
    member.at +
    HEADER_BYTES +
    archive.getUint16(member.at + 26, true) +
    archive.getUint16(member.at + 28, true);
  const packed = bytes.subarray(start, start + member.bytes);
  const content = member.method === STORED ? packed : await inflated(packed);
  checkLimit(content.length, LIMITS.text);
  if (crc32(content) !== member.checksum) throw new UnreadableFile("not valid", "checksum");
  return { name, names, content };
}

/** Counts what it unpacks, because the size that an archive declares may be false. */
async function inflated(packed: Uint8Array<ArrayBuffer>): Promise<Uint8Array> {
  const reader = inSlices(packed).pipeThrough(new DecompressionStream("deflate-raw")).getReader();
  const chunks: Uint8Array<ArrayBuffer>[] = [];
  let size = 0;
  try {
    for (let next = await reader.read(); !next.done; next = await reader.read()) {
      size += next.value.length;
      if (size > LIMITS.text.max) {
        await reader.cancel();
        break;
      }
      chunks.push(next.value);
    }
  } catch {
    throw new UnreadableFile("not valid");
  }
  checkLimit(size, LIMITS.text);
  return new Uint8Array(await new Blob(chunks).arrayBuffer());
}

/** Browsers unpack each input chunk completely, to up to 1,000 times its size. */
function inSlices(bytes: Uint8Array<ArrayBuffer>): ReadableStream<Uint8Array<ArrayBuffer>> {
  let at = 0;
  return new ReadableStream({
    pull(controller) {
      if (at < bytes.length) controller.enqueue(bytes.subarray(at, at + SLICE_BYTES));
      else controller.close();
      at += SLICE_BYTES;
    },
  });
}

const CRC_TABLE = Uint32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte;
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? 0xedb88320 ^ (crc >>> 1) : crc >>> 1;
  return crc;
});

/** Browsers have no CRC-32. */
function crc32(bytes: Uint8Array): number {
  return ~bytes.reduce((crc, byte) => (CRC_TABLE[(crc ^ byte) & 0xff] ?? 0) ^ (crc >>> 8), -1) >>> 0;
}
