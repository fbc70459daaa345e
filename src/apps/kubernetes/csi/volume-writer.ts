// Replaces the files of a mounted volume all at once, in the layout that the driver and Kubernetes' own
// volumes have: the visible files lead through the link `..data` into a folder that is never changed.
import {
  chmod,
  lstat,
  mkdir,
  mkdtemp,
  readlink,
  rename,
  rm,
  symlink,
  utimes,
  writeFile,
} from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import type { VolumeFile } from "./volume-files.ts";

const DATA = "..data";
const NEXT = "..data_next";
const LONG_AGO = new Date(0);

async function haveAll(folder: string, files: readonly VolumeFile[]): Promise<boolean> {
  const found = await Promise.all(
    files.map(({ path }) =>
      lstat(join(folder, path)).then(
        () => true,
        () => false,
      ),
    ),
  );
  return found.every(Boolean);
}

/** The folder that the volume shows; `undefined` while the driver has not written there. */
export function shownFolder(volume: string): Promise<string | undefined> {
  return readlink(join(volume, DATA)).catch(() => undefined);
}

/**
 * Files come and go with the driver's next look only. @returns the folder that the volume shows now;
 * `undefined` while the driver has not written there
 */
export async function replaceFiles(
  volume: string,
  files: readonly VolumeFile[],
): Promise<string | undefined> {
  const before = await shownFolder(volume);
  if (before === undefined || !(await haveAll(join(volume, before), files))) return undefined;
  const folder = await mkdtemp(join(volume, `..${new Date().toISOString().replace(/[:.]/g, "_")}.`));
  await chmod(folder, 0o755);
  for (const { path, mode, contents } of files) {
    const file = join(folder, path);
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, contents, { mode });
    await chmod(file, mode);
  }
  await rm(join(volume, NEXT), { force: true });
  const shown = basename(folder);
  await symlink(shown, join(volume, NEXT));
  await rename(join(volume, NEXT), join(volume, DATA));
  await rm(join(volume, before), { recursive: true, force: true });
  // The driver asks again only when this folder has been unchanged for its interval, and until then its
  // Secrets are old:
  // https://github.com/kubernetes-sigs/secrets-store-csi-driver/blob/v1.6.0/pkg/secrets-store/nodeserver.go
  await utimes(volume, LONG_AGO, LONG_AGO);
  return shown;
}
