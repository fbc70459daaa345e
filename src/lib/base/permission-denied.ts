// Vault's permission errors. Clients check for status 403; Vault Agent and Vault Proxy log in again if the
// message also contains "invalid token".
import { oneError, VaultError } from "./vault-error.ts";

export const PERMISSION_DENIED = "permission denied";
export const INVALID_TOKEN = "invalid token";
/** The cause of a denied mount lookup that no policy would allow. */
export const NOT_MOUNTED = "nothing is mounted at the path";

/** @param cause goes to the server's log and the audit log, not to the client */
export function permissionDenied(cause: string): VaultError {
  return new VaultError("permission_denied", PERMISSION_DENIED, { cause });
}

export function deniedByPolicy(cause: string): VaultError {
  return new VaultError("permission_denied", oneError(PERMISSION_DENIED), { cause });
}

/** Only `cause` names the controlled path, since the caller may not know it. */
export function needsApproval(cause: string): VaultError {
  const reason = "the request uses a path that needs the approval of a control group";
  return new VaultError("permission_denied", oneError(`${PERMISSION_DENIED}: ${reason}`), { cause });
}

/** The response is the same for every reason why a token is invalid. */
export function invalidToken(cause: string): VaultError {
  const message = `2 errors occurred:\n\t* ${PERMISSION_DENIED}\n\t* ${INVALID_TOKEN}\n\n`;
  return new VaultError("permission_denied", message, { cause });
}

/** Whether the message of a 403 adds nothing to the status. */
export function isPlainDenial(message: string): boolean {
  return message === "" || message === PERMISSION_DENIED || message.includes(INVALID_TOKEN);
}
