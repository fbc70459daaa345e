// bcrypt, for password hashes that other systems made or read; the server's own accounts have argon2id. A
// hash keeps its thread busy for a tenth of a second and more.
import { isUtf8 } from "node:buffer";
import { compareSync, hashSync, truncates } from "bcryptjs";

/** Also false for a password that bcrypt would not use whole: over 72 bytes, or with a zero byte. */
export function isBcryptPassword(password: Uint8Array, hash: string): boolean {
  const text = Buffer.from(password).toString("utf8");
  const isWhole = !truncates(text) && !password.includes(0) && isUtf8(password);
  return compareSync(isWhole ? text : "", hash) && isWhole;
}

/** For other programs' files of accounts. @returns `undefined` for a password that bcrypt would cut off */
export function hashBcrypt(password: Uint8Array, cost = 10): string | undefined {
  const text = Buffer.from(password).toString("utf8");
  return truncates(text) ? undefined : hashSync(text, cost);
}
