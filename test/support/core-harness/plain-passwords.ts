import type { Secret } from "#lib/base/secret.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import type { PasswordHasher } from "#sdk/logical/mount-context.ts";

/** Stores passwords unhashed, so that tests are fast. */
export const plainPasswords: PasswordHasher = {
  hash: async (password) => digest(password),
  verify: async (password, stored, onTurn) => {
    await onTurn?.();
    return digest(password) === stored;
  },
  isCurrent: (stored) => stored.startsWith("$test$"),
};

function digest(password: Secret): string {
  return `$test$${sha256(password.reveal()).toHex()}`;
}
