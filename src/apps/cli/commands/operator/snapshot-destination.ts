// Where `snapshot save` writes. A rename protects an older snapshot, but does not reach a file that the
// caller holds open.
import { createReadStream, fstatSync, type Stats } from "node:fs";
import { open, readlink, realpath, rename, rm, stat, writeFile } from "node:fs/promises";
import { dirname, resolve } from "node:path";

const DESCRIPTOR_DIRECTORY = /^\/(?:dev|proc\/.+)\/fd$/;
/** As in Linux. */
const MAX_LINKS = 40;

/** "stream": a pipe, a device or standard output. "descriptor": another open file, such as `/dev/fd/3`. */
export async function destinationKind(path: string): Promise<"stream" | "descriptor" | "file"> {
  const found = await stat(path).catch(() => undefined);
  if (!found) return "file";
  if (!found.isFile() || isStandardOutput(found)) return "stream";
  return (await namesDescriptor(path)) ? "descriptor" : "file";
}

function isStandardOutput({ dev, ino }: Stats): boolean {
  const output = fstatSync(1);
  return output.dev === dev && output.ino === ino;
}

async function namesDescriptor(path: string, links = 0): Promise<boolean> {
  const directory = await realpath(dirname(path));
  if (DESCRIPTOR_DIRECTORY.test(directory)) return true;
  const target = await readlink(path).catch(() => undefined);
  if (target === undefined || links === MAX_LINKS) return false;
  return await namesDescriptor(resolve(directory, target), links + 1);
}

/** Moves a verified snapshot to its path, durably. */
export async function publish(temporary: string, path: string): Promise<void> {
  if (await isPlaceholder(path)) {
    await fill(path, temporary);
    await rm(temporary);
  } else await rename(temporary, path);
  await using directory = await open(dirname(path), "r");
  await directory.sync();
}

/** An empty, writable file of this user, as from `mkstemp`, whose creator may read it through its handle. */
async function isPlaceholder(path: string): Promise<boolean> {
  const found = await stat(path).catch(() => undefined);
  return found?.size === 0 && found.uid === process.geteuid?.() && (found.mode & 0o600) === 0o600;
}

async function fill(path: string, source: string): Promise<void> {
  await using file = await open(path, "r+");
  // Some file systems have no modes.
  await file.chmod(0o600).catch(() => undefined);
  try {
    await writeFile(file, createReadStream(source));
    await file.sync();
  } catch (error) {
    await file.truncate();
    throw error;
  }
}
