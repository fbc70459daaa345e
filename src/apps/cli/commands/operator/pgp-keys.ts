// Reads public PGP keys from files and returns them in the API's format: the binary form in base64.
import { decodeBase64, encodeBase64 } from "#lib/base/bytes.ts";
import { readPem } from "#lib/base/pem.ts";
import { decodeText } from "#lib/base/text-file.ts";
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
  const blocks = readPem(bytes).filter(({ label }) => label.startsWith("PGP "));
  const [key, ...others] = blocks;
  if (others.length > 0) throw rejected(`more than one key found: the file contains ${blocks.length}`);
  if (key?.label === "PGP PRIVATE KEY BLOCK")
    throw rejected("the file contains a private key instead of a public one");
  if (key && !key.der) throw rejected("the file does not contain a valid PGP key");
  if (key?.der) return encodeBase64(key.der);
  // A key in binary form is not UTF-8 text.
  const text = (decodeText(bytes) ?? "").replace(/\s+/g, "");
  return text === "" || decodeBase64(text) === undefined ? encodeBase64(bytes) : text;
}
