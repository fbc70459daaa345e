// Flips bytes in a segment of a running node's Raft log, in place.
import { closeSync, existsSync, openSync, readFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import { findSegmentDamage } from "#storage/log/check-segment.ts";
import { ACK_BYTES, decodeAcknowledgement } from "#storage/log/format/ack-slot.ts";
import { ACK_SLOT_OFFSETS, segmentName } from "#storage/log/format/layout.ts";
import { listSegments } from "#storage/log/recovery/list-segments.ts";

const FLIPS = 4;
/** Most bytes of a quiet log are padding, so a zero is drawn again this often. */
const REDRAWS = 8;

/** @returns the number of the segment */
export function corruptLog(dataDirectory: string, random: SeededRandom): number {
  const directory = join(dataDirectory, "log");
  const segments = listSegments(new NodeDisk(), directory);
  const segment = segments[random.below(segments.length)] ?? 0;
  try {
    using stack = new DisposableStack();
    const file = stack.adopt(openSync(join(directory, segmentName(segment)), "r+"), closeSync);
    const bytes = readFileSync(file);
    const ends = ACK_SLOT_OFFSETS.map((at) => decodeAcknowledgement(bytes.subarray(at, at + ACK_BYTES))?.end);
    const end = Math.max(1, ...ends.filter((one) => one !== undefined));
    for (let flips = 0; flips < FLIPS; flips++) {
      let at = random.below(end);
      for (let draws = 0; draws < REDRAWS && bytes[at] === 0; draws++) at = random.below(end);
      writeSync(file, Uint8Array.of(bytes.readUInt8(at) ^ (1 << random.below(8))), 0, 1, at);
    }
  } catch (error) {
    // A checkpoint has just deleted the segment.
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
  }
  return segment;
}

/** False once the node has deleted the segment, or if only padding was hit. */
export async function isSegmentDamaged(dataDirectory: string, segment: number): Promise<boolean> {
  const directory = join(dataDirectory, "log");
  const damage = await findSegmentDamage({ directory, segment, isContinued: false, pause: async () => {} });
  return damage !== undefined && existsSync(damage.file);
}
