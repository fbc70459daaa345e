// A secret in a `seal` block: a literal value, or a file that is read on each use. Reads are synchronous and
// limited in size, since the path may name an endless device.
import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { utf8Text } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { asUtf8 } from "#lib/base/text-file.ts";

export type SecretLocation =
  { readonly kind: "value"; readonly secret: Secret } | { readonly kind: "file"; readonly path: string };

/** The file paths among these locations, for change detection. */
export function pathsOf(locations: readonly (SecretLocation | undefined)[]): string[] {
  return locations.flatMap((location) => (location?.kind === "file" ? [location.path] : []));
}

/** A token, a password or a file of credentials. */
const MAX_CREDENTIAL_BYTES = 16 * 1024;

const SPACES: readonly number[] = [0x09, 0x0a, 0x0d, 0x20];

/** Why a credential cannot be read. The message names setting and file, never the content. */
export class CredentialError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "CredentialError";
  }
}

/** Trims a file's content. @returns a copy that the caller must wipe. @throws CredentialError */
export function readCredential(location: SecretLocation, what: string): Secret {
  if (location.kind === "value") return new Secret(location.secret.reveal().slice());
  const buffer = new Uint8Array(MAX_CREDENTIAL_BYTES + 1);
  try {
    const { length } = readInto(buffer, location.path);
    if (length > MAX_CREDENTIAL_BYTES) {
      throw new CredentialError(
        `the ${what} file ${location.path} is longer than ${MAX_CREDENTIAL_BYTES} bytes`,
      );
    }
    const text = asUtf8(buffer.subarray(0, length));
    const content = trimmed(text).slice();
    text.fill(0);
    if (content.length === 0) throw new CredentialError(`the ${what} file ${location.path} is empty`);
    return new Secret(content);
  } catch (error) {
    if (error instanceof CredentialError) throw error;
    throw new CredentialError(`cannot read the ${what} file ${location.path} (${codeOf(error)})`);
  } finally {
    buffer.fill(0);
  }
}

/** For clients that take strings only. @throws CredentialError */
export function readCredentialText(location: SecretLocation, what: string): string {
  const secret = readCredential(location, what);
  try {
    return utf8Text(secret.reveal());
  } catch {
    throw new CredentialError(`the ${what} is not UTF-8 text`);
  } finally {
    secret.wipe();
  }
}

/** Fills the buffer from the beginning of a file. @throws the system's error */
export function readInto(
  buffer: Uint8Array,
  path: string,
): { readonly length: number; readonly mode: number } {
  const file = openSync(path, "r");
  try {
    let length = 0;
    for (let count = -1; count !== 0 && length < buffer.length; length += count) {
      count = readSync(file, buffer, length, buffer.length - length, null);
    }
    return { length, mode: fstatSync(file).mode };
  } finally {
    closeSync(file);
  }
}

/** Such as `ENOENT`. */
export function codeOf(error: unknown): string {
  return error instanceof Error && "code" in error ? String(error.code) : "failed";
}

function trimmed(bytes: Uint8Array): Uint8Array {
  let start = 0;
  let end = bytes.length;
  while (start < end && SPACES.includes(bytes[start] ?? 0)) start++;
  while (end > start && SPACES.includes(bytes[end - 1] ?? 0)) end--;
  return bytes.subarray(start, end);
}
