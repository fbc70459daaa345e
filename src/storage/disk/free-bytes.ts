import { readdir, stat, statfs } from "node:fs/promises";
import { join } from "node:path";

/**
 * Bytes that this process may still write to the disk of `directory`. File systems that report no size count
 * as unlimited.
 */
export async function freeBytesAt(directory: string): Promise<number> {
  const { blocks, bavail, bsize } = await statfs(directory);
  return blocks === 0 ? Number.MAX_SAFE_INTEGER : bavail * bsize;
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
