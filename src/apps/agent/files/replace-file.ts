// Replaces files atomically through a temporary file in the same directory.
import fs from "node:fs";
import { chmod, chown, copyFile, open, readFile, rename, rm, stat } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { sameBytes } from "#lib/base/bytes.ts";
import { ownerIds } from "#lib/base/id-table.ts";
import { makeDirectories } from "#lib/base/make-directories.ts";

export interface FileSettings {
  /** `undefined` keeps those of the existing file; a new one gets `newPermissions`. */
  readonly permissions: number | undefined;
  /** Default: 0644. */
  readonly newPermissions?: number;
  /** Names or numbers; empty to keep them. */
  readonly user: string;
  readonly group: string;
  /** Copies the old file to `.bak` before it is replaced. */
  readonly keepsBackup: boolean;
  readonly makesFolders: boolean;
}

const NEW_FILE_MODE = 0o644;
const PERMISSION_BITS = 0o777;

/** The last write to each path. Writes to one path share a temporary file, so they take turns. */
const writes = new Map<string, Promise<unknown>>();

/** @returns whether the content changed. @throws the system's error */
export async function replaceFile(
  path: string,
  content: Uint8Array,
  settings: FileSettings,
): Promise<boolean> {
  const key = resolve(path);
  const run = (): Promise<boolean> => replaceNow(path, content, settings);
  const write = writes.get(key)?.then(run, run) ?? run();
  writes.set(key, write);
  try {
    return await write;
  } finally {
    if (writes.get(key) === write) writes.delete(key);
  }
}

async function replaceNow(path: string, content: Uint8Array, settings: FileSettings): Promise<boolean> {
  const before = await stat(path).catch(() => undefined);
  const { newPermissions = NEW_FILE_MODE } = settings;
  const mode =
    settings.permissions ?? (before === undefined ? newPermissions : before.mode & PERMISSION_BITS);
  const owner = ownerIds(settings, (table) => fs.readFileSync(table, "utf8"));
  const { uid = before?.uid, gid = before?.gid } = owner;
  if (before !== undefined && sameBytes(await readFile(path), content)) {
    if ((before.mode & PERMISSION_BITS) !== mode) await chmod(path, mode);
    if (uid !== before.uid || gid !== before.gid) await chown(path, uid ?? before.uid, gid ?? before.gid);
    return false;
  }
  const folder = dirname(path);
  if (settings.makesFolders) makeDirectories(fs, folder);
  if (settings.keepsBackup && before !== undefined) await copyFile(path, `${path}.bak`);
  const beside = join(folder, `.${basename(path)}.${process.pid}.new`);
  try {
    await writeDurably(beside, content, { mode, uid, gid });
    await rename(beside, path);
  } catch (error) {
    await rm(beside, { force: true });
    throw error;
  }
  return true;
}

interface Access {
  readonly mode: number;
  readonly uid: number | undefined;
  readonly gid: number | undefined;
}

async function writeDurably(path: string, content: Uint8Array, { mode, uid, gid }: Access): Promise<void> {
  await rm(path, { force: true });
  // Other users must not be able to open it before it has its owner and permissions.
  const file = await open(path, "wx", 0o600);
  try {
    await file.writeFile(content);
    const own = await file.stat();
    if ((uid ?? own.uid) !== own.uid || (gid ?? own.gid) !== own.gid) {
      await file.chown(uid ?? own.uid, gid ?? own.gid);
    }
    await file.chmod(mode);
    await file.sync();
  } finally {
    await file.close();
  }
}
