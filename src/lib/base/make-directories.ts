// Creates a directory and its missing parents. Node's `mkdirSync(path, { recursive: true })` never returns
// under /proc, where mkdir(2) reports an existing parent as missing.

export interface DirectoryFiles {
  mkdirSync(path: string, options: { mode: number }): unknown;
  statSync(path: string, options: { throwIfNoEntry: false }): { isDirectory(): boolean } | undefined;
}

/**
 * Does nothing if the directory exists. @param mode of each created directory
 * @throws the system's error, or ENOTSUP if the file system does not support directories
 */
export function makeDirectories(files: DirectoryFiles, path: string, mode = 0o777): void {
  if (tryCreate(files, path, mode)) return;
  const parent = parentOf(path);
  if (parent !== path) makeDirectories(files, parent, mode);
  if (parent !== path && tryCreate(files, path, mode)) return;
  const message = `${path} cannot be created: the file system of ${parent} does not allow new directories`;
  throw Object.assign(new Error(message), { code: "ENOTSUP" });
}

/** @returns false if the system reports a missing parent */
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
