// Builds ZIP archives for tests of imports.
import { crc32, deflateRawSync } from "node:zlib";

/** An archive with one compressed member, followed by empty members named `others`. */
export function zip(name: string, content: string | Buffer, others: readonly string[] = []): Buffer {
  const members: Buffer[] = [];
  const entries: Buffer[] = [];
  let offset = 0;
  for (const [path, data] of [[name, content] as const, ...others.map((other) => [other, ""] as const)]) {
    const packed = deflateRawSync(data, { level: 1 });
    const common = Buffer.alloc(26);
    common.writeUInt16LE(8, 4);
    common.writeUInt32LE(crc32(data), 10);
    common.writeUInt32LE(packed.length, 14);
    common.writeUInt32LE(data.length, 18);
    common.writeUInt16LE(path.length, 22);
    const position = Buffer.alloc(14);
    position.writeUInt32LE(offset, 10);
    const member = Buffer.concat([Buffer.from("PK\x03\x04"), common, Buffer.from(path), packed]);
    members.push(member);
    entries.push(Buffer.from("PK\x01\x02\x14\x00"), common, position, Buffer.from(path));
    offset += member.length;
  }
  const end = Buffer.alloc(18);
  for (const at of [4, 6]) end.writeUInt16LE(members.length, at);
  end.writeUInt32LE(Buffer.concat(entries).length, 8);
  end.writeUInt32LE(offset, 12);
  return Buffer.concat([...members, ...entries, Buffer.from("PK\x05\x06"), end]);
}
