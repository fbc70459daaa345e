// bcrypt, for hashes exchanged with external systems; the server's own accounts use argon2id. A hash blocks
// its thread for 100 ms or more.
import { isUtf8 } from "node:buffer";
import { compareSync, hashSync, truncates } from "bcryptjs";

/** Also false for a password that bcrypt would not use whole: over 72 bytes, or with a zero byte. */
export function isBcryptPassword(password: Uint8Array, hash: string): boolean {
  const text = Buffer.from(password).toString("utf8");
  const isWhole = !truncates(text) && !password.includes(0) && isUtf8(password);
  return compareSync(isWhole ? text : "", hash) && isWhole;
}

/** For other programs' password files. @returns `undefined` for a password that bcrypt would truncate */
export function hashBcrypt(password: Uint8Array, cost = 10): string | undefined {
  const text = Buffer.from(password).toString("utf8");
  return truncates(text) ? undefined : hashSync(text, cost);
}
