// Ids of tokens as clients see them, and the names under which tokens are stored.
import { randomBase62 } from "#lib/crypto/random-text.ts";

const RANDOM_LENGTH = 24;
const SERVICE_PREFIX = "hvs.";
/** The same length as Vault's: secret scanners such as gitleaks recognize ids of 90 to 100 characters. */
const SERVICE_LENGTH = 91;
/** Longer IDs are rejected before anything is computed from them. */
export const MAX_TOKEN_BYTES = 8192;

export function newServiceTokenId(): string {
  return SERVICE_PREFIX + randomBase62(SERVICE_LENGTH);
}

/** generate-root returns the token with a one-time password of 28 characters, which clients may choose. */
export function newRootTokenId(): string {
  return SERVICE_PREFIX + randomBase62(RANDOM_LENGTH);
}

export function newAccessor(): string {
  return randomBase62(RANDOM_LENGTH);
}

/** Why `id` is not valid as a custom token ID. */
export function customIdProblem(id: string): string | undefined {
  const prefix = /^(?:hvs|s)\./.exec(id)?.[0];
  if (prefix) return `custom token ID cannot have the '${prefix}' prefix`;
  if (id.includes(".")) return "custom token ID cannot have a '.' in the value";
  if (!/^[\x21-\x7e]{1,256}$/.test(id)) return "custom token ID must be 1 to 256 printable ASCII characters";
  return undefined;
}
