// Makes a directory and those above it that are missing. Node's own `mkdirSync(path, { recursive: true })`
// never returns below /proc, where mkdir(2) reports a missing parent although the parent is there.

/** The functions of node:fs that are needed. */
export interface DirectoryFiles {
  mkdirSync(path: string, options: { mode: number }): unknown;
  statSync(path: string, options: { throwIfNoEntry: false }): { isDirectory(): boolean } | undefined;
}

/**
 * Does nothing if the directory exists.
 * @param mode of each directory that is made
 * @throws the system's error, or one with the code ENOTSUP if the file system takes no directories
 */
export function makeDirectories(files: DirectoryFiles, path: string, mode = 0o777): void {
  if (tryCreate(files, path, mode)) return;
  const parent = parentOf(path);
  if (parent !== path) makeDirectories(files, parent, mode);
  if (parent !== path && tryCreate(files, path, mode)) return;
  const message = `${path} cannot be created: the file system of ${parent} does not allow new directories`;
  throw Object.assign(new Error(message), { code: "ENOTSUP" });
}

/** @returns false when the directory above is missing, or the system says so */
function tryCreate(files: DirectoryFiles, path: string, mode: number): boolean {
  try {
    files.mkdirSync(path, { mode });
    return true;
  } catch (error) {
    if ((error as { code?: string }).code === "ENOENT") return false;
    if (files.statSync(path, { throwIfNoEntry: false })?.isDirectory()) return true;
    throw error;
  }
}

function parentOf(path: string): string {
  const own = path.replace(/(?<=.)\/+$/, "");
  const end = own.lastIndexOf("/");
  if (end < 0) return ".";
  return own.slice(0, end) || "/";
}
