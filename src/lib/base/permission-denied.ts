// The refusal of a request that its caller may not make, in Vault's words. Clients decide by the status 403;
// Vault Agent and Vault Proxy log in again when they also read "invalid token".
import { oneError, VaultError } from "./vault-error.ts";

export const PERMISSION_DENIED = "permission denied";
export const INVALID_TOKEN = "invalid token";

/** @param cause goes to the server's log and the audit log, not to the client */
export function permissionDenied(cause: string): VaultError {
  return new VaultError("permission_denied", PERMISSION_DENIED, { cause });
}

/** How policies refuse. */
export function deniedByPolicy(cause: string): VaultError {
  return new VaultError("permission_denied", oneError(PERMISSION_DENIED), { cause });
}

/** The same answer for every reason why a token is refused. */
export function invalidToken(cause: string): VaultError {
  const message = `2 errors occurred:\n\t* ${PERMISSION_DENIED}\n\t* ${INVALID_TOKEN}\n\n`;
  return new VaultError("permission_denied", message, { cause });
}

/** Whether the message of a 403 adds nothing to the status. */
export function isPlainDenial(message: string): boolean {
  return message === "" || message === PERMISSION_DENIED || message.includes(INVALID_TOKEN);
}
