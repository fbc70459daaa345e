// An archive's SHA256SUMS, in the format of `sha256sum`, and a MAC that proves that the writer had the
// cluster's root key.
import { decodeHex, encodeHex, utf8 } from "#lib/base/bytes.ts";
import { equalSecrets } from "#lib/crypto/equal.ts";
import { hmacOfDerivedKey } from "#lib/crypto/hkdf.ts";
import { ArchiveError } from "../storage-errors.ts";

export type ArchiveSums = ReadonlyMap<string, string>;

const SEAL_PREFIX = "coffer-sums-hmac-sha256/1 ";
const INFO = utf8("coffer snapshot sums v1");

export function encodeSums(sums: ArchiveSums): string {
  return [...sums].map(([name, sum]) => `${sum}  ${name}\n`).join("");
}

/** @throws ArchiveError */
export function decodeSums(text: string): ArchiveSums {
  const sums = new Map<string, string>();
  for (const line of text.split("\n").filter((part) => part.trim() !== "")) {
    const match = /^([0-9a-f]{64}) [ *](.+)$/.exec(line);
    if (match === null) throw new ArchiveError("SHA256SUMS is not valid");
    sums.set(match[2] ?? "", match[1] ?? "");
  }
  return sums;
}

/** @param rootKey is not kept */
export function sealSums(rootKey: Uint8Array, sums: string): string {
  return `${SEAL_PREFIX}${encodeHex(hmacOfDerivedKey(rootKey, INFO, sums))}\n`;
}

export function isSealOfSums(rootKey: Uint8Array, sums: string, sealed: string): boolean {
  const text = sealed.startsWith(SEAL_PREFIX) ? sealed.slice(SEAL_PREFIX.length).trimEnd() : "";
  const found = decodeHex(text);
  return found !== undefined && equalSecrets(found, hmacOfDerivedKey(rootKey, INFO, sums));
}
