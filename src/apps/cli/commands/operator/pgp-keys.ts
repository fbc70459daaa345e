// Reads public PGP keys from files and returns them in the API's format: the binary form in base64.
import { PgpKeyError, pgpKeyOfFile } from "#lib/crypto/pgp-key.ts";
import { CliError } from "../../cli-error.ts";
import { readFileOr } from "../../input/text.ts";

/** @param list paths, separated by commas @throws CliError (exit 1) that names the file */
export async function readPgpKeys(list: string, flag: string): Promise<string[]> {
  const paths = list.split(",").map((path) => path.trim());
  return await Promise.all(paths.map((path) => readPgpKey(path, flag)));
}

export async function readPgpKey(path: string, flag: string): Promise<string> {
  const rejected = (reason: string) => new CliError(`invalid value "${path}" for flag -${flag}: ${reason}`);
  if (path.startsWith("keybase:"))
    throw rejected("Keybase is not supported: save the public key to a file and specify the file");
  const bytes = await readFileOr(path.replace(/^@/, ""), rejected);
  try {
    return pgpKeyOfFile(bytes);
  } catch (error) {
    throw error instanceof PgpKeyError ? rejected(error.message) : error;
  }
}
