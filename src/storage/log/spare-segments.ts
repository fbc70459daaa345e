// Files that become the next segments. Their blocks are allocated and written in advance, so syncing an
// append writes no file system metadata. For 128 entries of 600 bytes that takes 0.16 ms on ext4, compared
// with 0.31 to 0.34 ms in a growing file or in unwritten blocks.
import type { Disk, DiskFile } from "../disk/disk.ts";
import { PAGE_BYTES, roundUp, SPARE_NAMES } from "./format/layout.ts";

const SLICE_BYTES = 256 * 1024;
const SLICES_A_SEGMENT = 16;

interface Spare {
  readonly path: string;
  file: DiskFile | undefined;
  /** Allocated so far. */
  bytes: number;
}

/** A spare in full size, open for writing. The caller renames it. */
export interface AcquiredSpare {
  readonly path: string;
  readonly file: DiskFile;
}

/**
 * Keeps up to two spares: while one is being prepared in small steps, a retired segment may be added, and
 * from then on the log reuses retired segments. Their content is harmless, since no old record continues a
 * newer chain.
 */
export class SpareSegments {
  readonly #disk: Disk;
  readonly #directory: string;
  readonly #segmentBytes: number;
  readonly #zeros: Uint8Array;
  readonly #spares: readonly [Spare, Spare];

  /** Adopts spares that an earlier process left. */
  constructor(disk: Disk, directory: string, segmentBytes: number) {
    this.#disk = disk;
    this.#directory = directory;
    this.#segmentBytes = segmentBytes;
    this.#zeros = new Uint8Array(Math.min(SLICE_BYTES, roundUp(segmentBytes / SLICES_A_SEGMENT, PAGE_BYTES)));
    const spare = (name: string): Spare => ({ path: `${directory}/${name}`, file: undefined, bytes: 0 });
    this.#spares = [spare(SPARE_NAMES[0]), spare(SPARE_NAMES[1])];
    for (const each of this.#spares) if (disk.exists(each.path)) this.#adopt(each);
  }

  /** Progress of the next segment, 0 … 1. */
  get progress(): number {
    return this.#best().bytes / this.#segmentBytes;
  }

  /** Bytes that the next segment has yet to allocate. */
  get missingBytes(): number {
    return this.#segmentBytes - this.#best().bytes;
  }

  /** Allocates the rest of the next segment. After a failure, it continues where it stopped. */
  complete(): void {
    const spare = this.#best();
    while (spare.bytes < this.#segmentBytes) this.#fillSlice(spare, this.#open(spare));
  }

  /** Returns the space of the spares to the disk, except for the `kept` most complete ones. */
  release(kept: number): void {
    for (const spare of this.#spares.toSorted((a, b) => b.bytes - a.bytes).slice(kept)) {
      if (spare.bytes > 0) this.#open(spare).truncate(0);
      spare.bytes = 0;
    }
  }

  /** Prepares one more slice, durably, so that no later sync has to write a whole segment. */
  prepareSlice(): void {
    const spare = this.#best();
    if (spare.bytes >= this.#segmentBytes) return;
    const file = this.#open(spare);
    this.#fillSlice(spare, file);
    file.sync();
  }

  /** Keeps a retired segment as a spare, if fewer than two exist. */
  recycle(path: string): boolean {
    const spare = this.#spares.find(({ bytes }) => bytes === 0);
    if (spare === undefined) return false;
    spare.file?.close();
    this.#disk.rename(path, spare.path);
    // It may be overwritten only once its old name is durably gone.
    this.#disk.syncDirectory(this.#directory);
    this.#adopt(spare);
    return true;
  }

  take(): AcquiredSpare {
    this.complete();
    const spare = this.#best();
    const file = this.#open(spare);
    spare.file = undefined;
    spare.bytes = 0;
    return { path: spare.path, file };
  }

  close(): void {
    for (const spare of this.#spares) spare.file?.close();
  }

  #best(): Spare {
    const [first, second] = this.#spares;
    return second.bytes > first.bytes ? second : first;
  }

  #open(spare: Spare): DiskFile {
    spare.file ??= this.#disk.open(spare.path, this.#disk.exists(spare.path) ? "write" : "create");
    return spare.file;
  }

  #fillSlice(spare: Spare, file: DiskFile): void {
    const bytes = Math.min(this.#zeros.length, this.#segmentBytes - spare.bytes);
    file.write([this.#zeros.subarray(0, bytes)], spare.bytes);
    spare.bytes += bytes;
  }

  #adopt(spare: Spare): void {
    spare.file = this.#disk.open(spare.path, "write");
    spare.bytes = spare.file.size();
    if (spare.bytes <= this.#segmentBytes && spare.bytes % PAGE_BYTES === 0) return;
    spare.file.truncate(0);
    spare.bytes = 0;
  }
}
