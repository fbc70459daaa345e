// No S3 listing of MinIO shows app/db while app has any version, even a delete marker, but MinIO serves the
// object by name. Such a name can be a policy with `deny` rules, so the import finds it on MinIO's drives.
import { existsSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { CliError } from "../../../cli-error.ts";
import { fileFault } from "../../../input/text.ts";

export interface MinioDirectories {
  /** Names below another object. Deleted objects of a versioned bucket are included. */
  readonly nested: ReadonlySet<string>;
  has(name: string): boolean;
}

/** MinIO stores an object as a directory with one of these files. */
const METADATA_FILES = ["xl.meta", "xl.json"];

/** @param directories of the bucket, one per drive @throws CliError */
export async function scanMinioDirectories(directories: readonly string[]): Promise<MinioDirectories> {
  const nested = new Set<string>();
  async function scan(root: string, name: string, isBelowObject: boolean): Promise<void> {
    const path = join(root, name);
    const items = await readdir(path, { withFileTypes: true }).catch((error: NodeJS.ErrnoException) => {
      // A running server deletes objects during the scan.
      if (name !== "" && error.code === "ENOENT") return [];
      throw new CliError(`Error reading -minio-dir: ${path}: ${fileFault(error)}`, 1, error);
    });
    const isObject = items.some((item) => !item.isDirectory() && METADATA_FILES.includes(item.name));
    if (isObject && isBelowObject) nested.add(name);
    for (const item of items) {
      if (item.isDirectory())
        await scan(root, name === "" ? item.name : `${name}/${item.name}`, isBelowObject || isObject);
    }
  }
  for (const root of directories) await scan(root, "", false);
  return { nested, has: (name) => directories.some((root) => existsSync(join(root, name))) };
}
