import { readdir, rm, stat, statfs, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { threadId } from "node:worker_threads";
import { INODE_BYTES, isNoSpace } from "./disk-space.ts";

export interface FreeSpace {
  readonly bytes: number;
  /** `undefined`: the file system does not limit the number of files. */
  readonly inodes: number | undefined;
  readonly totalInodes: number;
}

/** More inodes than this limit nothing, because some file systems always report a small fixed number. */
const FEW_INODES = 128;

/** What this process may still use of the disk of `directory`. A disk that reports no size is unlimited. */
export async function freeSpaceAt(directory: string): Promise<FreeSpace> {
  const { blocks, bavail, bsize, files, ffree } = await statfs(directory);
  const isCounted = files > 0 && (ffree > 0 || (ffree === 0 && (await countsInodes(directory))));
  return {
    bytes: blocks === 0 ? Number.MAX_SAFE_INTEGER : bavail * bsize,
    inodes: isCounted ? ffree : undefined,
    totalInodes: files,
  };
}

/** Bytes that this process may still write to new files on the disk of `directory`. */
export async function freeBytesAt(directory: string): Promise<number> {
  return (await freeRoomAt(directory)).freeBytes;
}

/** @returns also the free inodes, if they limit the bytes */
export async function freeRoomAt(directory: string): Promise<{ freeBytes: number; freeInodes?: number }> {
  const { bytes, inodes = FEW_INODES } = await freeSpaceAt(directory);
  const isLimited = inodes < FEW_INODES && inodes * INODE_BYTES < bytes;
  return isLimited ? { freeBytes: inodes * INODE_BYTES, freeInodes: inodes } : { freeBytes: bytes };
}

/** A file system may report no free inodes because it does not count them. Creating a file tells. */
async function countsInodes(directory: string): Promise<boolean> {
  const probe = join(directory, `.inode-probe-${threadId}`);
  try {
    await writeFile(probe, "", { mode: 0o600 });
    await rm(probe, { force: true });
  } catch (error) {
    return isNoSpace(error);
  }
  return (await statfs(directory)).ffree > 0;
}

/** Total size of the files in a directory. Files may be created and deleted meanwhile. */
export async function sizeOfFiles(folder: string, suffix = ""): Promise<number> {
  const names = (await readdir(folder).catch(() => [])).filter((name) => name.endsWith(suffix));
  const sizes = await Promise.all(
    names.map((name) =>
      stat(join(folder, name)).then(
        ({ size }) => size,
        () => 0,
      ),
    ),
  );
  return sizes.reduce((sum, size) => sum + size, 0);
}
