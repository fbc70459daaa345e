// Replaces a volume's files atomically, in the layout of the driver and of Kubernetes' own volumes: visible
// files link through `..data` to an immutable directory.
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

/** The volume's current directory; `undefined` until the driver has written it. */
export function shownFolder(volume: string): Promise<string | undefined> {
  return readlink(join(volume, DATA)).catch(() => undefined);
}

/**
 * Only the driver's next refresh adds or removes files.
 * @returns the volume's current directory; `undefined` until the driver has written it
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
  // The driver refreshes its Secrets only after this directory has been unchanged for its interval:
  // https://github.com/kubernetes-sigs/secrets-store-csi-driver/blob/v1.6.0/pkg/secrets-store/nodeserver.go
  await utimes(volume, LONG_AGO, LONG_AGO);
  return shown;
}
