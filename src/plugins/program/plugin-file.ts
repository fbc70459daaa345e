// Opens a plugin's file and checks it. The same open file is hashed and executed, so it cannot be replaced in
// between.
import { constants } from "node:fs";
import { type FileHandle, open, realpath, stat } from "node:fs/promises";
import { join, sep } from "node:path";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { equalSecrets } from "#lib/crypto/equal.ts";
import { sha256Stream } from "#lib/crypto/sha256.ts";
import { faultOfFile, faultOfOwner, type PluginDir } from "./plugin-dir.ts";

export interface PluginFile {
  /** A name below the plugin directory. */
  readonly command: string;
  /** In hexadecimal. */
  readonly sha256: string;
}

const PIECE_BYTES = 1024 * 1024;

/** @returns the open file, which the caller must close. @throws VaultError if the file is rejected */
export async function openPluginFile(
  plugins: PluginDir,
  { command, sha256 }: PluginFile,
): Promise<FileHandle> {
  const path = await findIn(plugins, command);
  const file = await open(path, constants.O_RDONLY).catch((error: Error) =>
    rejectFile(command, error.message),
  );
  try {
    const stats = await file.stat();
    if (!stats.isFile()) rejectFile(command, "it is not a regular file");
    const fault = faultOfFile(stats, plugins);
    if (fault !== undefined) rejectFile(command, fault);
    await requireChecksum(file, { command, sha256 });
    return file;
  } catch (error) {
    await file.close();
    throw error;
  }
}

/** Links are followed within the plugin directory. */
async function findIn({ directory, files }: PluginDir, command: string): Promise<string> {
  const folder = await realpath(directory).catch((error: Error) =>
    throwInvalid(`cannot read the plugin directory: ${error.message}`),
  );
  const fault = files && faultOfOwner(await stat(folder), files);
  if (fault !== undefined) throwInvalid(`the plugin directory ${directory}: ${fault}`);
  const path = await realpath(join(folder, command)).catch((error: NodeJS.ErrnoException) =>
    rejectFile(command, error.code === "ENOENT" ? `not found in ${directory} on this node` : error.message),
  );
  if (!path.startsWith(folder + sep))
    rejectFile(command, "it is a link to a file outside the plugin directory");
  return path;
}

/**
 * Copies the open file to `path`, for systems that cannot execute a descriptor. The copied bytes are hashed
 * again, because the file may have changed since it was opened. @throws VaultError if the copy is rejected
 */
export async function copyPluginFile(file: FileHandle, expected: PluginFile, path: string): Promise<void> {
  await using copy = await open(path, "wx", 0o500);
  await requireChecksum(file, expected, copy);
}

async function requireChecksum(
  file: FileHandle,
  { command, sha256 }: PluginFile,
  copy?: FileHandle,
): Promise<void> {
  const found = await hashOf(file, copy);
  if (!equalSecrets(found, sha256))
    rejectFile(command, `checksums did not match: its SHA-256 is ${found}, but ${sha256} is registered`);
}

async function hashOf(file: FileHandle, copy: FileHandle | undefined): Promise<string> {
  const hash = sha256Stream();
  const piece = new Uint8Array(PIECE_BYTES);
  for (let at = 0; ;) {
    const { bytesRead } = await file.read(piece, 0, piece.length, at);
    if (bytesRead === 0) return hash.digest().toHex();
    hash.update(piece.subarray(0, bytesRead));
    await copy?.appendFile(piece.subarray(0, bytesRead));
    at += bytesRead;
  }
}

function rejectFile(command: string, reason: string): never {
  throwInvalid(`plugin file ${JSON.stringify(command)}: ${reason}`);
}
