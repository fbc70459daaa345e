// Errors in the text of a policy, in Vault's format with the line number.
import { HclError } from "#lib/base/hcl/ast.ts";
import { VaultError } from "#lib/base/vault-error.ts";

export function rejectPolicy(reason: string, line: number): VaultError {
  return new VaultError("invalid_request", `failed to parse policy: ${reason} on line ${line}`);
}

/** Runs `read`, and turns an HCL error into a rejection that names `subject`. @throws VaultError */
export function rejecting<T>(subject: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw error instanceof HclError ? rejectPolicy(`${subject} ${error.reason}`, error.line) : error;
  }
}

/** A name or path for an error message: quoted as JSON and cut to a readable length. */
export function quoted(text: string): string {
  return JSON.stringify(text.length > 200 ? `${text.slice(0, 200)}…` : text);
}
