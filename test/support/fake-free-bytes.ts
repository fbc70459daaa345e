import fs from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { mock } from "node:test";

/** Makes every disk report this much free space to this thread, until disposed. */
export function fakeFreeBytes(freeBytes: () => number, inodes = { files: 0, ffree: 0 }): Disposable {
  const statfs = mock.method(fs, "statfs", async () => ({
    blocks: 1,
    bsize: 1,
    bavail: freeBytes(),
    ...inodes,
  }));
  syncBuiltinESMExports();
  return {
    [Symbol.dispose]: () => {
      statfs.mock.restore();
      syncBuiltinESMExports();
    },
  };
}
