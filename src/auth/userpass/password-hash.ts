// Derives the stored hash from the password or hash of a request.
import { utf8Text } from "#lib/base/bytes.ts";
import type { Secret } from "#lib/base/secret.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { bcryptCostOf, MAX_BCRYPT_COST } from "#lib/crypto/bcrypt-form.ts";
import { OncePerRequest } from "#sdk/framework/once-per-request.ts";
import type { PasswordHasher } from "#sdk/logical/mount-context.ts";
import type { Request } from "#sdk/logical/request.ts";

const MAX_PASSWORD_BYTES = 4096;

interface GivenPassword {
  readonly password?: Secret;
  readonly password_hash?: Secret;
}

/** An empty value counts as absent. */
export function givesPassword({ password, password_hash }: GivenPassword): boolean {
  return (password?.length ?? 0) > 0 || (password_hash?.length ?? 0) > 0;
}

const made = new OncePerRequest();

export async function hashOf(
  given: GivenPassword,
  { request, passwords }: { request: Request; passwords: PasswordHasher },
): Promise<string> {
  try {
    return await made.run(request, () => makeHash(given, passwords));
  } finally {
    given.password?.wipe();
  }
}

async function makeHash(given: GivenPassword, passwords: PasswordHasher): Promise<string> {
  const { password, password_hash: hash } = given;
  const hasPassword = (password?.length ?? 0) > 0;
  const hasHash = (hash?.length ?? 0) > 0;
  if (hasPassword && hasHash) throwInvalid("only one of password or password_hash may be provided");
  if (password && hasPassword) return passwords.hash(requireShort(password));
  if (hash && hasHash) return importedHash(hash);
  throwInvalid("must provide either password or password_hash");
}

/** @throws VaultError invalid_request for a password that is too long to hash cheaply */
export function requireShort(password: Secret): Secret {
  if (password.length <= MAX_PASSWORD_BYTES) return password;
  throwInvalid(`a password has at most ${MAX_PASSWORD_BYTES} bytes`);
}

function importedHash(hash: Secret): string {
  const text = hash.length === 60 ? utf8Text(hash.reveal()) : "";
  if (bcryptCostOf(text) !== undefined) return text;
  throwInvalid(`password_hash is not a valid bcrypt hash of a cost up to ${MAX_BCRYPT_COST}`);
}
