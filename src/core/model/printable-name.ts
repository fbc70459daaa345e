// Names of directory users and groups. They follow one rule in the path and in the body, so that no second
// spelling avoids a user's policies, entity or MFA.
import { throwInvalid } from "#lib/base/vault-error.ts";

/** Letters, digits and symbols of all alphabets, between single spaces or slashes; nothing invisible. */
export const PRINTABLE_NAME =
  /^(?!\p{M}|.*\p{DI})[\p{L}\p{M}\p{N}\p{P}\p{S}]+(?: [\p{L}\p{M}\p{N}\p{P}\p{S}]+)*(?<!\/)$/u;

/** Bounds the work for a sender without a token. */
const MAX_LENGTH = 16_384;

/** @returns the name in NFC @throws VaultError invalid_request */
export function printableName(field: string, name: string): string {
  if (name.length > MAX_LENGTH) throwInvalid(`${field} must have at most ${MAX_LENGTH} characters`);
  if (name !== "" && !PRINTABLE_NAME.test(name))
    throwInvalid(`${field} must be printable, without leading, trailing or repeated spaces`);
  return name.normalize();
}
