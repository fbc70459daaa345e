// Replaces files atomically through a temporary file in the same directory.
import fs, { type Stats } from "node:fs";
import { type FileHandle, lstat, open, readFile, rename, rm, stat } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { sameBytes } from "#lib/base/bytes.ts";
import { ownerIds } from "#lib/base/id-table.ts";
import { makeDirectories } from "#lib/base/make-directories.ts";

export interface FileSettings {
  /** `undefined` keeps those of the existing file; a new one gets `newPermissions`. */
  readonly permissions: number | undefined;
  /** Default: 0640. */
  readonly newPermissions?: number;
  /** Names or numbers; empty to keep them. */
  readonly user: string;
  readonly group: string;
  /** Ignores an existing file that another user may have created to get the token. */
  readonly isCredential?: boolean;
  /** Copies the old file to `.bak` before it is replaced. */
  readonly keepsBackup: boolean;
  readonly makesFolders: boolean;
}

type Warn = (message: string) => void;

const NEW_FILE_MODE = 0o640;
const NEW_DIRECTORY_MODE = 0o755;
const PERMISSION_BITS = 0o777;
const WRITABLE_BY_OTHERS = 0o022;

/** The last write to each path. Writes to one path share a temporary file, so they take turns. */
const writes = new Map<string, Promise<unknown>>();

/** @returns whether the content changed. @throws the system's error */
export async function replaceFile(
  path: string,
  content: Uint8Array,
  settings: FileSettings,
  warn: Warn = () => undefined,
): Promise<boolean> {
  const key = resolve(path);
  const run = (): Promise<boolean> => replaceNow(path, content, settings, warn);
  const write = writes.get(key)?.then(run, run) ?? run();
  writes.set(key, write);
  try {
    return await write;
  } finally {
    if (writes.get(key) === write) writes.delete(key);
  }
}

async function replaceNow(
  path: string,
  content: Uint8Array,
  settings: FileSettings,
  warn: Warn,
): Promise<boolean> {
  const owner = ownerIds(settings, (table) => fs.readFileSync(table, "utf8"));
  const previous = await (settings.isCredential ? trustedFile(path, owner.uid) : stat(path)).catch(
    () => undefined,
  );
  const { newPermissions = NEW_FILE_MODE } = settings;
  const mode =
    settings.permissions ?? (previous === undefined ? newPermissions : previous.mode & PERMISSION_BITS);
  const access = { mode, owner, previous };
  // An agent that runs as another user than before may replace the file, but not read it.
  const hasContent = (): Promise<boolean> =>
    readFile(path).then(
      (stored) => sameBytes(stored, content),
      () => false,
    );
  const isSame = previous !== undefined && !settings.isCredential && (await hasContent());
  // Other permissions need a new file too: `chmod` would follow a link, and fail for another user's file.
  if (isSame && hasAccess(previous, access)) return false;
  if (settings.makesFolders) makeDirectories(fs, dirname(path), NEW_DIRECTORY_MODE);
  if (settings.keepsBackup && previous !== undefined && !isSame) await backUp(path);
  if (!(await writeAtomically(path, content, access)))
    warn(`${path} has a new owner or group, because the agent may not assign the previous one`);
  return !isSame;
}

/** A link, or a file that another user could have planted, must not decide who can read a credential. */
async function trustedFile(path: string, owner: number | undefined): Promise<Stats | undefined> {
  const [found, directory] = await Promise.all([lstat(path), stat(dirname(path))]);
  const isTrusted = ({ uid }: Stats): boolean => [0, owner, process.geteuid?.()].includes(uid);
  const isProtected = isTrusted(directory) && (directory.mode & WRITABLE_BY_OTHERS) === 0;
  return found.isFile() && (isTrusted(found) || isProtected) ? found : undefined;
}

interface Access {
  readonly mode: number;
  /** As configured. */
  readonly owner?: { readonly uid: number | undefined; readonly gid: number | undefined };
  /** The file whose owner and group apply otherwise, if the agent may assign them. */
  readonly previous: Stats | undefined;
}

function hasAccess({ mode, uid, gid }: Stats, { owner, ...wanted }: Access): boolean {
  return (
    (mode & PERMISSION_BITS) === wanted.mode && (owner?.uid ?? uid) === uid && (owner?.gid ?? gid) === gid
  );
}

/** Follows no links, because the directory may belong to a user with fewer privileges than the agent. */
async function backUp(path: string): Promise<void> {
  await using file = await open(path, fs.constants.O_RDONLY | fs.constants.O_NOFOLLOW).catch(
    (error: NodeJS.ErrnoException) => {
      // Replacing a link leaves its target unchanged.
      if (error.code !== "ELOOP") throw error;
      return undefined;
    },
  );
  if (file === undefined) return;
  const previous = await file.stat();
  const mode = previous.mode & PERMISSION_BITS;
  await writeAtomically(`${path}.bak`, await file.readFile(), { mode, previous });
}

/** @returns false if the previous owner or group could not be kept */
async function writeAtomically(path: string, content: Uint8Array, access: Access): Promise<boolean> {
  const beside = join(dirname(path), `.${basename(path)}.${process.pid}.new`);
  try {
    const isKept = await writeDurably(beside, content, access);
    await rename(beside, path);
    return isKept;
  } catch (error) {
    await rm(beside, { force: true });
    throw error;
  }
}

async function writeDurably(path: string, content: Uint8Array, access: Access): Promise<boolean> {
  await rm(path, { force: true });
  // Other users must not be able to open it before it has its group and permissions.
  await using file = await open(path, "wx", 0o600);
  await file.writeFile(content);
  const hasGroup = await assign(file, "gid", access);
  await file.chmod(access.mode);
  // Last, because CAP_CHOWN does not allow changing the mode of another user's file.
  const hasOwner = await assign(file, "uid", access);
  await file.sync();
  return hasGroup && hasOwner;
}

/** @returns false if the previous file's ID cannot be assigned. @throws if a configured one cannot */
async function assign(file: FileHandle, kind: "uid" | "gid", { owner, previous }: Access): Promise<boolean> {
  const id = owner?.[kind] ?? previous?.[kind];
  if (id === undefined || id === (await file.stat())[kind]) return true;
  try {
    await (kind === "uid" ? file.chown(id, -1) : file.chown(-1, id));
    return true;
  } catch (error) {
    // EINVAL: the ID is not mapped into the container's user namespace.
    const isDenied = ["EPERM", "EINVAL"].includes((error as NodeJS.ErrnoException).code ?? "");
    if (!isDenied || owner?.[kind] !== undefined) throw error;
    return false;
  }
}
