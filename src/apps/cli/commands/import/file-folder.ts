// Reads the data directory of a stopped server with `storage "file"`.
import { glob, readdir, readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { decodeBase64, EMPTY_BYTES } from "#lib/base/bytes.ts";
import { withLostSlash } from "#sdk/vault-format/lost-slash.ts";
import type { VaultEntry } from "#vault-import/reader/snapshot-entries.ts";

/** Whether the storage changed after `file`. A deletion changes only its directory. */
export async function hasNewerFiles(folder: string, file: string): Promise<boolean> {
  const { mtimeMs } = await stat(file);
  for await (const name of glob("{auth,core,logical,sys}/**", { cwd: folder }))
    if ((await stat(join(folder, name))).mtimeMs > mtimeMs) return true;
  return false;
}

/** One file per entry, named `_…`, and one directory per key segment. */
export async function* fileEntries(folder: string, prefix = ""): AsyncGenerator<VaultEntry> {
  for (const item of await readdir(join(folder, prefix), { withFileTypes: true })) {
    // Only root can read this directory of a dedicated volume.
    if (prefix === "" && item.name === "lost+found") continue;
    // The old server follows links, such as one to a directory on another disk.
    const target = item.isSymbolicLink() ? await stat(join(folder, prefix, item.name)) : item;
    if (target.isDirectory()) yield* fileEntries(folder, `${prefix}${item.name}/`);
    else if (item.name.startsWith("_")) {
      const value = await valueIn(join(folder, prefix, item.name));
      yield { key: withLostSlash(prefix + item.name.slice(1)), value: decodeBase64(value) ?? EMPTY_BYTES };
    }
  }
}

async function valueIn(path: string): Promise<string> {
  const text = await readFile(path, "utf8");
  try {
    const { Value: value } = JSON.parse(text);
    // Go writes an empty value as null.
    if (value !== null && typeof value !== "string") throw new TypeError("Value is not a string");
    return value ?? "";
  } catch (cause) {
    throw new Error(`${path} is empty or damaged`, { cause });
  }
}
