// Prepares the data directory before anything is opened. Errors name the path and what to do.
import fs, { chmodSync, constants, existsSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import type { LoadedConfig } from "#config/load-config.ts";
import type { ServerConfig } from "#config/server-config.ts";
import { makeDirectories } from "#lib/base/make-directories.ts";
import { memoryDirectory } from "#lib/process/platform.ts";
import { isNoSpace } from "#storage/disk/disk-space.ts";
import { stateDirectory } from "#storage/disk/state-directory.ts";
import { LevelStore } from "#storage/level/level-store.ts";

/** For storage `inmem`. Containers have a memory file system of 64 MB, which the log would fill. */
const LEAST_MEMORY_BYTES = 512 * 1024 * 1024;

export interface DataDirectory {
  readonly path: string;
  /** Deletes, in the background, what killed processes have left behind. */
  tidy(): void;
  /** Deletes a directory that must not outlive the process. */
  remove(): void;
}

/** @throws Error with a message for the operator */
export function prepareDataDirectory(
  { storage }: ServerConfig,
  tighten: LoadedConfig["tighten"],
): DataDirectory {
  const { path } = storage;
  if (storage.sharedStore !== undefined)
    return makeTemporary(`storage ${storage.type}`, join(tmpdir(), "coffer-copy-"));
  if (path === undefined)
    return makeTemporary("storage inmem", join(memoryDirectory(LEAST_MEMORY_BYTES), "coffer-inmem-"));
  createDataDirectory(path);
  if (tighten) close(tighten);
  requireAccess(path);
  return { path, tidy: () => {}, remove: () => {} };
}

/** Creates the directory and its parents with mode 0700. @throws Error with a message for the operator */
export function createDataDirectory(path: string): void {
  attempt(`the data directory ${path} cannot be created`, () => makeDirectories(fs, path, 0o700));
}

/** What a server writes (docs/internals/storage-layout.md). A volume holds more, such as `lost+found`. */
const OWN_ENTRIES = [
  /^(log|reserve(-inodes)?|repair\.lock|state(-\d+|\.damaged)?)$/,
  /^((node|state|clock|routes|repair-peers)\.json|(node|node-next|listener-\d+(-ca)?)\.pem|saved-config|served-cluster)(\.new)?$/,
  /^(loaded-\d+|restore-\d+|missing-writes|replaced-state|former-member)-/,
  /^import(ed)?-[0-9a-f]{16}(\.|$)/,
];

/**
 * A server that once ran as root leaves files that it cannot open as another user.
 * @throws Error with a message for the operator
 */
export function requireAccess(directory: string): void {
  const { R_OK, W_OK, X_OK } = constants;
  attempt(`the data directory ${directory} is not writable`, () =>
    fs.accessSync(directory, R_OK | W_OK | X_OK),
  );
  for (const name of readdirSync(directory).filter((one) => OWN_ENTRIES.some((own) => own.test(one)))) {
    const path = join(directory, name);
    attempt(`${path} cannot be opened`, () => fs.accessSync(path, R_OK | W_OK));
  }
}

/** Explains errors of the start whose own message says too little. */
export function startFailure(error: unknown, dataDirectory: string): string {
  const { message } = error as Error;
  if (!isNoSpace(error)) return message;
  return `the disk that holds ${dataDirectory} is full: free about 20 MB and 20 inodes, and start again (${message})`;
}

/** Shared and network file systems may not support modes. The configuration's warning remains. */
function close({ path, mode }: NonNullable<LoadedConfig["tighten"]>): void {
  try {
    chmodSync(path, mode);
  } catch {}
}

/** Deleted when the process exits. */
function makeTemporary(storage: string, prefix: string): DataDirectory {
  const folder = dirname(prefix);
  const path = attempt(
    `${storage} requires a temporary directory, and none can be created in ${folder}`,
    () => mkdtempSync(prefix),
  );
  return {
    path,
    // Abandoned copies remain if the parent directory is unreadable.
    tidy: () => void removeAbandonedCopies(path).catch(() => {}),
    // Retries, since another process may be checking whether the directory is in use.
    remove: () => rmSync(path, { recursive: true, force: true, maxRetries: 5 }),
  };
}

const ADVICE: Readonly<Record<string, string>> = {
  EACCES: `it belongs to another user; chown -R it to user ${process.geteuid?.() ?? "of the server"}`,
  EPERM: "the operating system denied permission",
  EROFS: "its file system is read-only; mount a writable volume there",
  ENOSPC: "its disk is full; free some space",
  EDQUOT: "its disk quota is exhausted; free some space",
  ENOENT: "the directory does not exist; mount a writable volume there",
  ENOTSUP: "its file system does not allow new directories; choose another path",
  EEXIST: "a file with this name exists; choose another path",
  ENOTDIR: "a part of its path is not a directory",
};

const MODE_ADVICE = "its mode denies access to its owner; run chmod -R u+rwX on it";

function isOwnFile(path: string | undefined): boolean {
  try {
    return path !== undefined && fs.statSync(path).uid === process.geteuid?.();
  } catch {
    return false;
  }
}

function attempt<T>(what: string, run: () => T): T {
  try {
    return run();
  } catch (error) {
    const code = error instanceof Error && "code" in error ? String(error.code) : "";
    const advice =
      code === "EACCES" && isOwnFile((error as NodeJS.ErrnoException).path) ? MODE_ADVICE : ADVICE[code];
    throw new Error(`${what}: ${advice ?? (error as Error).message} (${code || "unknown reason"})`, {
      cause: error,
    });
  }
}

const CACHE_BYTES = 1 << 20;
/** What mkdtemp adds to a name. */
const RANDOM_LETTERS = 6;

/**
 * A killed process cannot delete its temporary directory, and with storage `inmem` leaves occupied memory.
 * LevelDB's lock shows which of those next to `own` are in use, also by other containers.
 */
async function removeAbandonedCopies(own: string): Promise<void> {
  const folder = dirname(own);
  const prefix = basename(own).slice(0, -RANDOM_LETTERS);
  const names = (await readdir(folder)).filter(
    (name) => name.startsWith(prefix) && name.length === basename(own).length && name !== basename(own),
  );
  for (const name of names) {
    const copy = join(folder, name);
    try {
      const directory = stateDirectory(copy);
      // LevelDB would lock a directory that another process is about to use.
      if (!existsSync(join(directory, "CURRENT"))) continue;
      await (await LevelStore.open({ directory, cacheBytes: CACHE_BYTES, mustExist: true })).close();
      // A process that has just replaced its state no longer holds the lock of the old one.
      if (stateDirectory(copy) !== directory) continue;
      await rm(copy, { recursive: true, force: true });
    } catch {
      // It is in use, or belongs to another user.
    }
  }
}
