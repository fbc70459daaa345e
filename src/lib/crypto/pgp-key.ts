// A public OpenPGP key (RFC 9580) that encrypts new key shares, so that the operator does not see them. The
// package is loaded on first use.
import type { PublicKey } from "openpgp";
import { decodeBase64, encodeBase64 } from "#lib/base/bytes.ts";
import { readPem } from "#lib/base/pem.ts";
import { decodeText } from "#lib/base/text-file.ts";

/** The largest keys in use are a few tens of kilobytes, mostly third-party signatures. */
const MAX_KEY_BYTES = 512 * 1024;

/** The input is not a usable encryption key. */
export class PgpKeyError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "PgpKeyError";
  }
}

/** Reads an armored, binary or base64 file. @returns the text for `PgpKey.parse` @throws PgpKeyError */
export function pgpKeyOfFile(bytes: Uint8Array): string {
  const blocks = readPem(bytes).filter(({ label }) => label.startsWith("PGP "));
  const [key, ...others] = blocks;
  if (others.length > 0) throw new PgpKeyError(`more than one key found: the file contains ${blocks.length}`);
  if (key?.label === "PGP PRIVATE KEY BLOCK")
    throw new PgpKeyError("the file contains a private key instead of a public one");
  if (key && !key.der) throw new PgpKeyError("the file does not contain a valid PGP key");
  if (key?.der) return encodeBase64(key.der);
  // A key in binary form is not UTF-8 text.
  const text = (decodeText(bytes) ?? "").replace(/\s+/g, "");
  return text === "" || decodeBase64(text) === undefined ? encodeBase64(bytes) : text;
}

export class PgpKey {
  /** Lower-case hexadecimal. */
  readonly fingerprint: string;
  readonly #key: PublicKey;

  private constructor(key: PublicKey) {
    this.#key = key;
    this.fingerprint = key.getFingerprint();
  }

  /** @param text base64 of the binary form. @throws PgpKeyError for no key, or one that cannot encrypt */
  static async parse(text: string): Promise<PgpKey> {
    const binaryKey = decodeBase64(text.replace(/\s+/g, ""));
    if (!binaryKey || binaryKey.length === 0) throw new PgpKeyError("it is not base64");
    if (binaryKey.length > MAX_KEY_BYTES) throw new PgpKeyError(`it is longer than ${MAX_KEY_BYTES} bytes`);
    const { readKeys } = await import("openpgp");
    const [key, ...others] = await readKeys({ binaryKeys: binaryKey }).catch((error: unknown) => {
      throw new PgpKeyError(reasonOf(error));
    });
    if (!key) throw new PgpKeyError("it contains no key");
    if (others.length > 0) {
      const advice = "export only the holder's key, as in gpg --export ann@example.org";
      throw new PgpKeyError(`more than one key found (${others.length + 1}): ${advice}`);
    }
    if (key.isPrivate()) throw new PgpKeyError("it is a private key");
    const parsed = new PgpKey(key);
    try {
      await key.getEncryptionKey();
      // Otherwise a key with unusable numbers would fail only after the holders have entered their keys.
      await parsed.encrypt(new Uint8Array(1));
    } catch (error) {
      throw new PgpKeyError(reasonOf(error));
    }
    return parsed;
  }

  /** @returns an OpenPGP message, binary */
  async encrypt(plaintext: Uint8Array): Promise<Uint8Array> {
    const { createMessage, encrypt } = await import("openpgp");
    const message = await createMessage({ binary: plaintext.slice() });
    return await encrypt({ message, encryptionKeys: this.#key, format: "binary" });
  }
}

function reasonOf(error: unknown): string {
  const text = error instanceof Error ? error.message : String(error);
  return text.replace(/[^\x20-\x7e]+/g, " ").slice(0, 200);
}
